/// The script that reads and changes one slot: the records of a bucket with their index entries, and other keys beside them.
///
/// All entries of a bucket are members of one sorted set, in the order of their bytes. Each is a *head*, then the record's id, the part
/// of its key after the prefix, and the length of that part:
///
/// ```
/// i VERSION TREE VALUES   an index entry, as on a node. Each version of the declarations has its own; tree 0 has all records.
/// u SIGNATURE VALUES      values in a unique index that is checked within the bucket
/// c CLAIM TOKEN           a claim that the record holds
/// e TIME                  when it expires
/// ```
///
/// A *listing* (`r`, the id, the heads with their lengths, the end of the key) names a record's entries, so that a write can remove them
/// without the old value. It also has a head `p` with a hash of the partition key. A bucket is complete for a version if its tree 0 has
/// as many entries as there are listings.
///
/// A reply has a status, the server's time, the claims that records have given up, and what belongs to the status. `BucketCalls.swift`
/// makes the arguments.
package enum BucketScript {
  package static let script: ServerScript = ServerScript(entries + reading + writing + operations)

  /// Makes a server keep the script, without the right to `SCRIPT LOAD`.
  package static var loading: [[UInt8]] { ServerScript.Call(script, keys: [], []).words(withSource: true) }

  private static let entries: String = #"""
    if #ARGV == 0 then return 0 end
    local call, sub, byte, char = redis.call, string.sub, string.byte, string.char
    local at = 0
    local function word() at = at + 1 return ARGV[at] end
    local function words()
      local list = {}
      for i = 1, tonumber(word()) do list[i] = word() end
      return list
    end
    local time = call('TIME')
    local now = time[1] * 1000 + math.floor(time[2] / 1000)
    local released, stillHeld = {}, {}
    local function reply(status, ...) return {status, now, released, ...} end

    local function members(index, prefix, limit)
      return call('ZRANGEBYLEX', index, '[' .. prefix, '(' .. prefix .. '\255', 'LIMIT', 0, limit)
    end
    local function count(index, prefix) return call('ZLEXCOUNT', index, '[' .. prefix, '(' .. prefix .. '\255') end
    local function nameIn(member) return sub(member, -1 - byte(member, -1), -2) end
    local function isComplete(index, version) return count(index, 'r') == count(index, version .. '\0') end

    local function listed(index, id)
      local listing, heads = members(index, 'r' .. id, 1)[1], {}
      local place, last = #id + 2, listing and #listing - 1 - byte(listing, -1) or 0
      while place < last do
        local size = byte(listing, place) * 256 + byte(listing, place + 1)
        heads[#heads + 1] = sub(listing, place + 2, place + 1 + size)
        place = place + 2 + size
      end
      return heads, listing
    end

    local function inParts(command, index, list)
      for i = 1, #list, 1000 do call(command, index, unpack(list, i, math.min(i + 999, #list))) end
    end

    -- Gives a record these entries, and one for the expiry of its key; none if the key is gone.
    local function setEntries(index, prefix, id, name, heads)
      local expiry, tail = call('PEXPIRETIME', prefix .. name), id .. name .. char(#name)
      local old, listing = listed(index, id)
      local kept, parts, added, removed = {}, {}, {}, {}
      local function add(head)
        if kept[head] then return end
        kept[head], parts[#parts + 1] = true, char(math.floor(#head / 256), #head % 256) .. head
        if sub(head, 1, 1) ~= 'p' then added[#added + 1] = '0' added[#added + 1] = head .. tail end
      end
      if expiry ~= -2 then for _, head in ipairs(heads) do if sub(head, 1, 1) ~= 'e' then add(head) end end end
      local new
      if #parts > 0 then
        if expiry >= 0 then add(string.format('e%019.0f', expiry)) end
        new = 'r' .. id .. table.concat(parts) .. name .. char(#name)
        added[#added + 1] = '0' added[#added + 1] = new
      end
      for _, head in ipairs(old) do
        if not kept[head] then
          removed[#removed + 1] = head .. tail
          if sub(head, 1, 1) == 'c' and not stillHeld[head] then released[#released + 1] = sub(head, 2) end
        end
      end
      if listing ~= new then removed[#removed + 1] = listing end
      inParts('ZADD', index, added)
      inParts('ZREM', index, removed)
    end

    -- A user without the right to the channel can still write. Live queries then see that later.
    local function announce(index) redis.pcall('SPUBLISH', index, '') end

    -- Removes the entries of expired records. Returns when the next one expires: 0 for never, -1 if the limit was too low.
    local function purge(index, prefix, limit)
      for _ = 1, limit do
        local due = members(index, 'e', 1)[1]
        local time = due and tonumber(sub(due, 2, 20)) or 0
        if not due or time > now then return time end
        local name = nameIn(due)
        if call('PEXPIRETIME', prefix .. name) == time then return time end
        local id = sub(due, 21, -2 - #name)
        setEntries(index, prefix, id, name, (listed(index, id)))
        call('ZREM', index, due)
      end
      return -1
    end

    -- The name of an existing record with this head, unless it is one of `except`.
    local function holder(index, prefix, head, except)
      for _, member in ipairs(members(index, head, -1)) do
        local key = prefix .. nameIn(member)
        if not except[key] and call('EXISTS', key) == 1 then return nameIn(member) end
      end
    end

    """#

  private static let reading: String = #"""
    local function withValues(prefix, list)
      local found = {}
      for i = 1, #list, 1000 do
        local keys = {}
        for j = i, math.min(i + 999, #list) do keys[#keys + 1] = prefix .. nameIn(list[j]) end
        for j, value in ipairs(call('MGET', unpack(keys))) do found[#found + 1] = list[i + j - 1] found[#found + 1] = value end
      end
      return found
    end

    -- Some of the records without entries of this version. Listings and tree 0 have the same order, so a bisection finds the first.
    local function lacking(index, prefix, version)
      local mark = version .. '\0'
      local listings, marks = call('ZLEXCOUNT', index, '-', '(r'), call('ZLEXCOUNT', index, '-', '(' .. mark)
      local function nameAt(rank) return nameIn(call('ZRANGE', index, rank, rank)[1]) end
      local total = count(index, 'r')
      local low, high = 0, math.min(total, count(index, mark))
      while low < high do
        local middle = math.floor((low + high) / 2)
        if nameAt(listings + middle) == nameAt(marks + middle) then low = middle + 1 else high = middle end
      end
      local found = {}
      for i, listing in ipairs(low < total and call('ZRANGE', index, listings + low, listings + math.min(low + 199, total - 1)) or {}) do
        if i == 1 or not string.find(listing, '\0\6' .. mark, 1, true) then found[#found + 1] = listing end
      end
      return withValues(prefix, found)
    end

    local function read()
      local index, prefix, version, wanted, limit = word(), word(), word(), word(), word()
      local expiry = purge(index, prefix, 200)
      if expiry < 0 then return reply('busy') end
      if not isComplete(index, version) then return reply('lacking', lacking(index, prefix, version)) end
      local results = {}
      while at < #ARGV do
        local command, from, to = word(), word(), word()
        local found = wanted == 'count' and call('ZLEXCOUNT', index, from, to) or call(command, index, from, to, 'LIMIT', 0, limit)
        results[#results + 1] = wanted == 'records' and withValues(prefix, found) or found
      end
      local unreadable = count(index, version .. '\3')
      return reply('done', results, expiry, unreadable, unreadable > 0 and withValues(prefix, members(index, version .. '\3', 1)) or {})
    end

    """#

  private static let writing: String = #"""
    local function stateOf(key, field)
      if field then
        local value = redis.pcall('HGET', key, field)
        return type(value) == 'string' and 's' .. value or '', -1
      end
      local kind = call('TYPE', key).ok
      return kind == 'none' and '' or kind == 'string' and 's' .. call('GET', key) or 'd' .. call('DUMP', key), call('PEXPIRETIME', key)
    end

    -- Returns the present states of the keys and fields that a closure has used, unless all are as it has seen them.
    local function changes()
      local states, isChanged = {}, false
      for _ = 1, tonumber(word()) do
        local place, fingerprint, seen = words(), word(), word()
        local state, expiry = stateOf(place[1], place[2])
        isChanged = isChanged or redis.sha1hex(state) ~= fingerprint or string.format('%.0f', expiry) ~= seen
        states[#states + 1] = {state, expiry}
      end
      return isChanged and states
    end

    -- An instance of another version may still need its entries. Those of a third version replace them.
    local function keepOtherVersion(record, old)
      local versions = 0
      for _, head in ipairs(old) do if #head == 6 and sub(head, 1, 1) == 'i' then versions = versions + 1 end end
      for _, head in ipairs(old) do if versions < 2 or sub(head, 1, 1) ~= 'i' then record.heads[#record.heads + 1] = head end end
    end

    -- Completes the record's heads. Returns a reply if it cannot be written.
    local function check(record, number, written, claims)
      local index, mode, heads = record.index, record.mode, record.heads
      local exists, old, isChecked = record.exists, record.old, mode == 'new' or mode == 'put'
      if mode == 'new' and exists then return reply('taken', number) end
      local rival = isChecked and not exists and record.rival ~= '' and call('GET', record.rival)
      if rival then return reply('rival', number, rival) end
      local held, missing = {}, {}
      for _, head in ipairs(old) do
        held[head] = true
        if isChecked and sub(head, 1, 1) == 'p' and sub(heads[1], 1, 1) == 'p' and head ~= heads[1] then return reply('partition', number) end
      end
      for _, head in ipairs(isChecked and heads or {}) do
        if sub(head, 1, 1) == 'u' and not held[head] then
          if not isComplete(index, record.version) then return reply('incomplete', number) end
          local other = holder(index, record.prefix, head, written)
          if other then return reply('duplicate', number, head, other) end
        end
      end
      for _, claim in ipairs(record.taken) do
        if now > tonumber(sub(record.token, 4, 16)) or call('EXISTS', index .. ':' .. record.token) == 1 then return reply('revoked') end
        heads[#heads + 1] = 'c' .. claim .. record.token
      end
      for _, claim in ipairs(record.wanted) do
        if claims[claim] then heads[#heads + 1] = claims[claim] else missing[#missing + 1] = claim end
      end
      if #missing > 0 then return reply('claims', number, missing) end
      for _, claim in ipairs(record.given) do heads[#heads + 1] = 'c' .. claim .. sub(record.token, 1, 3) .. string.rep('0', 24) end
      if mode == 'index' then
        record.isOutdated = redis.sha1hex(call('MGET', record.key)[1] or '') ~= record.value
        if #heads > 0 then keepOtherVersion(record, old) end
      end
      for _, head in ipairs(heads) do stillHeld[head] = true end
    end

    local function commit()
      local states = changes()
      if states then return reply('changed', states) end
      local records, written, claims, existed, done = {}, {}, {}, {}, 0
      for i = 1, tonumber(word()) do
        local record = {}
        for _, part in ipairs({'index', 'prefix', 'version', 'id', 'name', 'mode', 'value', 'rival', 'token'}) do record[part] = word() end
        for _, part in ipairs({'options', 'heads', 'taken', 'wanted', 'given'}) do record[part] = words() end
        record.key = record.prefix .. record.name
        record.exists = call('EXISTS', record.key) == 1
        record.old = record.exists and listed(record.index, record.id) or {}
        -- A claim may pass from one of these records to another.
        for _, head in ipairs(record.old) do if sub(head, 1, 1) == 'c' then claims[sub(head, 2, -28)] = head end end
        records[i], written[record.key] = record, true
      end
      for i, record in ipairs(records) do
        local refusal = check(record, i - 1, written, claims)
        if refusal then return refusal end
        existed[i] = record.exists and 1 or 0
      end
      local isDone, problem = pcall(function()
        while at < #ARGV do call(unpack(words())) done = done + 1 end
        for _, record in ipairs(records) do
          if record.mode == 'delete' then
            call('DEL', record.key)
          elseif record.mode ~= 'index' then
            call('SET', record.key, record.value, unpack(record.options))
          end
          if record.mode ~= 'index' then done = done + 1 announce(record.index) end
          if not record.isOutdated then setEntries(record.index, record.prefix, record.id, record.name, record.heads) end
        end
        for _, record in ipairs(records) do purge(record.index, record.prefix, 3) end
      end)
      if isDone then return reply('done', existed) end
      problem = type(problem) == 'table' and problem.err or problem
      return done == 0 and {err = problem} or reply('failed', problem)
    end

    """#

  private static let operations: String = #"""
    local operation = word()
    if operation == 'read' then return read() end
    if operation == 'commit' then return commit() end

    if operation == 'claim' then
      local claim, rival, expected, token = word(), word(), word(), word()
      if rival ~= '' and call('EXISTS', rival) == 1 then return reply('taken') end
      local present = call('GET', claim) or ''
      if present ~= expected then return reply('other', present) end
      if token == '' then call('DEL', claim) else call('SET', claim, token) end
      return reply('done')
    end

    local index, prefix = word(), word()
    if operation == 'revoke' then
      local claim, token = word(), word()
      local name = holder(index, prefix, 'c' .. claim, {})
      if name then return reply('held', name) end
      -- The hour allows for a clock that is set back.
      local limit = (tonumber(sub(token, 4, 16)) or 0) + 3600000
      if limit > now then call('SET', index .. ':' .. token, '', 'PXAT', string.format('%.0f', limit)) end
      return reply('done')
    end

    if operation == 'inspect' then
      local id, name, present = word(), word(), {}
      for _, head in ipairs((listed(index, id))) do
        if sub(head, 1, 1) == 'p' or call('ZSCORE', index, head .. id .. name .. char(#name)) then present[#present + 1] = head end
      end
      return reply('done', present)
    end

    -- 'orphans': the listings after a cursor whose records are gone, and the next cursor.
    local listings, names = call('ZRANGEBYLEX', index, '(r' .. word(), '(s', 'LIMIT', 0, 1000), {}
    for _, listing in ipairs(listings) do
      if call('EXISTS', prefix .. nameIn(listing)) == 0 then names[#names + 1] = nameIn(listing) end
    end
    return reply('done', names, #listings == 1000 and sub(listings[1000], 2) or '')
    """#
}
