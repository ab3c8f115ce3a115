/// The part of `BucketScript` that applies a `SlotCommit`, as a whole or not at all.
///
/// Redis never undoes a script, so a command that fails halfway would leave the earlier writes in place. The script
/// therefore checks all that it can before the first write: the user's rights, that the server has each command, and
/// the types of keys that it only adds to. Then it runs the closure's own commands, and restores their keys if one
/// fails anyway. The writes that cannot fail follow, and the messages, which cannot be taken back, come last. A full
/// server refuses only a script's first write, and `SlotCommit.call` keeps the script out of a slot that moves.
extension BucketScript {
  static let committing: String = observing + checking + applying

  private static let observing: String = #"""
    local function stateOf(key, field)
      if field then
        local value = redis.pcall('HGET', key, field)
        return type(value) == 'string' and 's' .. value or '', -1
      end
      local kind = call('TYPE', key).ok
      return kind == 'none' and '' or kind == 'string' and 's' .. call('GET', key) or 'd' .. call('DUMP', key),
        call('PEXPIRETIME', key)
    end

    -- A fingerprint, the number of entries, and the records unless only their number matters.
    -- BucketCopy computes the same.
    local function stateOfRange(index, prefix, command, from, to, limit)
      if limit == 'count' then
        local number = call('ZLEXCOUNT', index, from, to)
        return {tostring(number), number, {}}
      end
      local found, rows, parts = withValues(prefix, call(command, index, from, to, 'LIMIT', 0, limit)), {}, {}
      for i = 1, #found, 2 do
        local entry, state = found[i], found[i + 1] and 's' .. found[i + 1] or ''
        local expiry = call('PEXPIRETIME', prefix .. nameIn(entry))
        rows[#rows + 1], parts[#parts + 1] =
          {state, expiry, entry}, #entry .. string.format(' %d %.0f ', #state, expiry) .. entry .. state
      end
      return {redis.sha1hex(table.concat(parts)), #rows, rows}
    end

    -- Returns a reply, unless the keys, fields and ranges are as the closure has seen them.
    -- Otherwise returns the states of the keys.
    local function observe()
      local isChanged, states, keys, ranges, isReady = word() == '1', {}, {}, {}, {}
      for i = 1, tonumber(word()) do
        local place, fingerprint, seen = words(), word(), word()
        local state, expiry = stateOf(place[1], place[2])
        isChanged = isChanged or redis.sha1hex(state) ~= fingerprint or string.format('%.0f', expiry) ~= seen
        states[i] = {state, expiry}
        if not place[2] then keys[#keys + 1] = {place[1], state, expiry} end
      end
      for i = 1, tonumber(word()) do
        local index, prefix, version = word(), word(), word()
        isReady[index] = isReady[index] or isComplete(index, version) and purge(index, prefix, 200) >= 0
        if not isReady[index] then return reply('unready', i - 1) end
        ranges[i] = stateOfRange(index, prefix, word(), word(), word(), word())
        isChanged = word() ~= ranges[i][1] or isChanged
      end
      return isChanged and reply('changed', states, ranges), keys
    end

    """#

  private static let checking: String = #"""
    -- An instance of another version may still need its entries. Those of a third version replace them.
    local function keepOtherVersion(record, old)
      local versions = 0
      for _, head in ipairs(old) do if #head == 6 and sub(head, 1, 1) == 'i' then versions = versions + 1 end end
      for _, head in ipairs(old) do
        if versions < 2 or sub(head, 1, 1) ~= 'i' then record.heads[#record.heads + 1] = head end
      end
    end

    -- Completes the record's heads, and adds the claims that it lacks to `missing`.
    -- Returns a reply if it cannot be written.
    local function check(record, number, written, claims, missing)
      local index, mode, heads = record.index, record.mode, record.heads
      local exists, old, isChecked = record.exists, record.old, mode == 'new' or mode == 'put'
      if mode == 'new' and exists then return reply('taken', number) end
      local rival = isChecked and not exists and record.rival ~= '' and call('GET', record.rival)
      if rival then return reply('rival', number, rival) end
      local held = {}
      for _, head in ipairs(old) do
        held[head] = true
        if isChecked and sub(head, 1, 1) == 'p' and sub(heads[1], 1, 1) == 'p' and head ~= heads[1] then
          return reply('partition', number)
        end
      end
      for _, head in ipairs(isChecked and heads or {}) do
        if sub(head, 1, 1) == 'u' and not held[head] then
          if not isComplete(index, record.version) then return reply('incomplete', number) end
          local other = holder(index, record.prefix, head, written)
          if other then return reply('duplicate', number, head, other) end
        end
      end
      for _, claim in ipairs(record.taken) do
        if now > tonumber(sub(record.token, 4, 16)) or call('EXISTS', index .. ':' .. record.token) == 1 then
          return reply('revoked')
        end
        heads[#heads + 1] = 'c' .. claim .. record.token
      end
      for _, claim in ipairs(record.wanted) do
        if claims[claim] then heads[#heads + 1] = claims[claim] else missing[#missing + 1] = claim end
      end
      for _, claim in ipairs(record.given) do
        heads[#heads + 1] = 'c' .. claim .. sub(record.token, 1, 3) .. string.rep('0', 24)
      end
      if mode == 'index' then
        record.isOutdated = redis.sha1hex(call('MGET', record.key)[1] or '') ~= record.value
        if #heads > 0 then keepOtherVersion(record, old) end
      end
      for _, head in ipairs(heads) do stillHeld[head] = true end
    end

    -- An error if the server would refuse the command.
    local function refusalOf(name, key, ...)
      local isKnown, isAllowed = pcall(redis.acl_check_cmd, name, key, ...)
      if isKnown and isAllowed then return end
      local problem = isKnown and 'NOPERM the user may not run ' or 'ERR the server does not have the command '
      return {
        err = problem .. name .. " for '" .. string.gsub(sub(key, 1, 100), '%c', '?') .. "', and nothing was applied"
      }
    end

    local types = {HSET = 'hash', HDEL = 'hash', LPUSH = 'list', RPUSH = 'list', ZADD = 'zset'}

    local function refusalOfAll(records, effects, additions, messages)
      local refusal, indexes = nil, {}
      for _, list in ipairs({effects, additions, messages}) do
        for _, command in ipairs(list) do refusal = refusal or refusalOf(unpack(command)) end
      end
      for _, command in ipairs(additions) do
        local kind = call('TYPE', command[2]).ok
        if kind ~= 'none' and kind ~= (types[command[1]] or kind) then
          refusal = refusal or {err = 'WRONGTYPE a key of a job queue holds a ' .. kind .. ', and nothing was applied'}
        end
      end
      for _, record in ipairs(records) do
        local index, key = record.index, record.key
        if not indexes[index] then
          indexes[index] = members(index, 'e', 1)
          refusal = refusal or refusalOf('ZADD', index, '0', 'z') or refusalOf('ZREM', index, 'z')
            or refusalOf('PEXPIRETIME', key)
        end
        if record.mode == 'delete' then refusal = refusal or refusalOf('DEL', key) end
        if record.mode ~= 'delete' and record.mode ~= 'index' then refusal = refusal or refusalOf('SET', key, '') end
      end
      return refusal
    end

    """#

  private static let applying: String = #"""
    local function commands()
      local list = {}
      for i = 1, tonumber(word()) do list[i] = words() end
      return list
    end

    local function restore(keys)
      for _, before in ipairs(keys) do
        local key, state, expiry = unpack(before)
        local present, time = stateOf(key)
        if present ~= state or time ~= expiry then
          if state == '' then call('DEL', key) end
          if sub(state, 1, 1) == 's' then call('SET', key, sub(state, 2)) end
          if sub(state, 1, 1) == 'd' then call('RESTORE', key, 0, sub(state, 2), 'REPLACE') end
          if expiry >= 0 then call('PEXPIREAT', key, string.format('%.0f', expiry)) end
        end
      end
    end

    local function commit()
      local answer, keys = observe()
      if answer then return answer end
      local records, written, claims, missing, existed = {}, {}, {}, {}, {}
      for i = 1, tonumber(word()) do
        local record = {}
        for _, part in ipairs({'index', 'prefix', 'version', 'id', 'name', 'mode', 'value', 'rival', 'token'}) do
          record[part] = word()
        end
        for _, part in ipairs({'options', 'heads', 'taken', 'wanted', 'given'}) do record[part] = words() end
        record.key = record.prefix .. record.name
        record.exists = call('EXISTS', record.key) == 1
        record.old = record.exists and listed(record.index, record.id) or {}
        -- A claim may pass from one of these records to another.
        for _, head in ipairs(record.old) do if sub(head, 1, 1) == 'c' then claims[sub(head, 2, -28)] = head end end
        records[i], written[record.key] = record, true
      end
      local effects, additions, messages = commands(), commands(), commands()
      answer = refusalOfAll(records, effects, additions, messages)
      for i, record in ipairs(records) do
        answer = answer or check(record, i - 1, written, claims, missing)
        existed[i] = record.exists and 1 or 0
      end
      if answer or #missing > 0 then return answer or reply('claims', missing) end

      local hasWritten, canRestore = false, true
      local function write(...) call(...) hasWritten = true end
      local isDone, problem = pcall(function()
        for _, command in ipairs(effects) do write(unpack(command)) end
        canRestore = false
        for _, command in ipairs(additions) do write(unpack(command)) end
        for _, record in ipairs(records) do
          if record.mode == 'delete' then
            write('DEL', record.key)
          elseif record.mode ~= 'index' then
            write('SET', record.key, record.value, unpack(record.options))
          end
          if not record.isOutdated then
            setEntries(record.index, record.prefix, record.id, record.name, record.heads)
          end
          -- A mirror writes all records of its target, and compares them before a switch.
          if record.mode == 'copy' and #record.heads > 0 then call('ZADD', record.index, 0, 'z') end
        end
        for _, record in ipairs(records) do
          if record.mode ~= 'index' then announce(record.index) end
          purge(record.index, record.prefix, 3)
        end
        for _, command in ipairs(messages) do write(unpack(command)) end
      end)
      if isDone then return reply('done', existed) end
      problem = type(problem) == 'table' and problem.err or problem
      if hasWritten and not (canRestore and pcall(restore, keys)) then return reply('failed', problem) end
      return {err = problem}
    end

    """#
}
