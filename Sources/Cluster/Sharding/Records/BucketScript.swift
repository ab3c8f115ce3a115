/// The script that reads and changes one slot: the records of a bucket with their index entries, and other keys beside
/// them.
///
/// All entries of a bucket are members of one sorted set, in the order of their bytes. Each is a *head*, then the
/// record's id, the part of its key after the prefix, and the length of that part:
///
/// ```
/// i VERSION TREE VALUES   an index entry, as on a node. Each version of the declarations has its own entries;
///                         tree 0 has all records.
/// u SIGNATURE VALUES      values in a unique index that is checked within the bucket
/// c CLAIM TOKEN           a claim that the record holds
/// e TIME                  when it expires
/// ```
///
/// The member `z` *seals* the index: every record of the bucket has a listing. An index that was evicted or deleted
/// lacks the seal, even after later writes have created the key again. `y` and a token mark an index that a client is
/// comparing with the bucket's keys.
///
/// A *listing* (`r`, the id, the heads with their lengths, the end of the key) names a record's entries, so that a
/// write can remove them without the old value. It also has a head `p` with a hash of the partition key. A bucket is
/// complete for a version if it is sealed, and its tree 0 has as many entries as there are listings.
///
/// A reply has a status, the server's time, the claims that records have given up, and what belongs to the status.
/// `BucketCalls.swift` and `SlotCommit.swift` make the arguments.
package enum BucketScript {
  package static let script: ServerScript = ServerScript(entries + reading + committing + operations)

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
    local function isSealed(index) return count(index, 'z') > 0 end
    local function isComplete(index, version)
      return isSealed(index) and count(index, 'r') == count(index, version .. '\0')
    end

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

    -- Removes the entries of expired records.
    -- Returns when the next one expires: 0 for never, -1 if the limit was too low.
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
        for j, value in ipairs(call('MGET', unpack(keys))) do
          found[#found + 1] = list[i + j - 1]
          found[#found + 1] = value
        end
      end
      return found
    end

    -- Some of the records without entries of this version.
    -- Listings and tree 0 have the same order, so a bisection finds the first.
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
      for i, listing in ipairs(
        low < total and call('ZRANGE', index, listings + low, listings + math.min(low + 199, total - 1)) or {}
      ) do
        if i == 1 or not string.find(listing, '\0\6' .. mark, 1, true) then found[#found + 1] = listing end
      end
      return withValues(prefix, found)
    end

    -- While the slot moves, the records may be on another server than their index.
    -- The reply then has entries instead of records.
    local function read(isMoving)
      local index, prefix, version, wanted, limit = word(), word(), word(), word(), word()
      local expiry
      if isMoving then
        if not isComplete(index, version) then return reply('moving') end
        local first = members(index, 'e', 1)[1]
        expiry = first and tonumber(sub(first, 2, 20)) or 0
        if wanted == 'records' or first and expiry <= now then wanted = 'entries' end
      else
        if not isSealed(index) then return reply('unsealed') end
        expiry = purge(index, prefix, 200)
        if expiry < 0 then return reply('busy') end
        if not isComplete(index, version) then return reply('lacking', lacking(index, prefix, version)) end
      end
      local results = {}
      while at < #ARGV do
        local command, from, to = word(), word(), word()
        local found = wanted == 'count' and call('ZLEXCOUNT', index, from, to)
          or call(command, index, from, to, 'LIMIT', 0, limit)
        results[#results + 1] = wanted == 'records' and withValues(prefix, found) or found
      end
      local unreadable = count(index, version .. '\3')
      local first = unreadable > 0 and members(index, version .. '\3', 1) or {}
      return reply('done', results, expiry, unreadable, isMoving and first or withValues(prefix, first))
    end

    """#

  private static let operations: String = #"""
    local operation = word()
    if operation == 'read' or operation == 'peek' then return read(operation == 'peek') end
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
      local claim, token, needsSeal = word(), word(), word() == '1'
      local name = holder(index, prefix, 'c' .. claim, {})
      if name then return reply('held', name) end
      if needsSeal and not isSealed(index) then return reply('unsealed') end
      -- The hour allows for a clock that is set back.
      local limit = (tonumber(sub(token, 4, 16)) or 0) + 3600000
      if limit > now then call('SET', index .. ':' .. token, '', 'PXAT', string.format('%.0f', limit)) end
      return reply('done')
    end

    if operation == 'open' then
      if isSealed(index) then return reply('sealed') end
      call('ZADD', index, 0, 'y' .. word())
      return reply('done')
    end

    if operation == 'unlisted' then
      local found = {}
      while at < #ARGV do
        local id, name = word(), word()
        if #members(index, 'r' .. id, 1) == 0 then found[#found + 1] = name .. char(#name) end
      end
      return reply('done', withValues(prefix, found))
    end

    -- Without its mark, the index was lost again during the comparison.
    if operation == 'seal' then
      if count(index, 'y' .. word()) > 0 then
        call('ZADD', index, 0, 'z')
        inParts('ZREM', index, members(index, 'y', -1))
      end
      return reply('done')
    end

    if operation == 'inspect' then
      local id, name, present = word(), word(), {}
      for _, head in ipairs((listed(index, id))) do
        if sub(head, 1, 1) == 'p' or call('ZSCORE', index, head .. id .. name .. char(#name)) then
          present[#present + 1] = head
        end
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
