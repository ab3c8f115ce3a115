package import Tern
package import TernSharding

/// The commands of jobs, for a Redis Cluster. They follow those in Swift step by step, and `ServiceScriptTests`
/// compares both.
private let script: ServerScript = ServerScript(ScriptWords.prelude + helpers + syncing + operations)
/// For the requests that control or empty the queue of a full server.
private let workerScript: ServerScript = ServerScript(
  ScriptWords.allowsFullMemory + ScriptWords.prelude + helpers + syncing + operations)

private let helpers: String = """
  local operation, prefix, queue = word(), word(), word()
  local function key(kind) return prefix .. kind .. ':' .. queue end
  local function running(worker)
    return key('running:' .. string.gsub(worker, '[^!-$&-9;-~]', function(c)
      return string.format('%%%02X', string.byte(c))
    end))
  end
  local data, priorities, delayed, workers, dead =
    key('data'), key('priorities'), key('delayed'), key('workers'), key('dead')
  local noted, unique, errors = key('notes'), key('unique'), key('errors')
  local suspects, cancelled, paused = key('suspects'), key('cancelled'), key('paused')

  -- Redis never undoes a script, so a missing right must show before the first write.
  -- Each command has the number of its arguments.
  local function refusalOf(commands)
    for name, count in string.gmatch(commands, '(%u+)(%d)') do
      if not redis.acl_check_cmd(name, unpack({data, '0', '0'}, 1, tonumber(count))) then
        return {err = 'NOPERM the user may not run ' .. name .. ', which jobs need, and nothing was applied'}
      end
    end
  end
  local function notesOf(id)
    local attempts, priority, space, name = string.match(call('HGET', noted, id) or '', '^([^ ]*) ([^ ]*)( ?)(.*)$')
    return {
      attempts = tonumber(attempts or '') or 0,
      priority = tonumber(priority or '') and priority or '0',
      unique = space == ' ' and name
    }
  end
  local function setNotes(id, notes)
    call('HSET', noted, id,
      text(notes.attempts) .. ' ' .. notes.priority .. (notes.unique and ' ' .. notes.unique or ''))
  end
  local function lineUp(id, priority, command)
    if call(command or 'RPUSH', key('waiting:' .. priority), id) == 1 then
      call('ZADD', priorities, text(0 - priority), priority)
    end
  end
  local function freeName(id, notes)
    if notes.unique and call('HGET', unique, notes.unique) == id then call('HDEL', unique, notes.unique) end
  end
  local function forget(id)
    freeName(id, notesOf(id))
    for _, hash in ipairs({data, noted, key('progress'), errors}) do call('HDEL', hash, id) end
  end
  local function markFailed(id, notes, problem)
    freeName(id, notes)
    notes.unique = nil
    setNotes(id, notes)
    call('HSET', errors, id, problem)
    call('ZADD', dead, text(now), id)
  end
  local function workerOf(id)
    for _, worker in ipairs(call('HKEYS', workers)) do
      if call('HEXISTS', running(worker), id) == 1 then return worker end
    end
  end
  local function countRunning()
    local count = 0
    for _, worker in ipairs(call('HKEYS', workers)) do count = count + call('HLEN', running(worker)) end
    return count
  end

  """

private let syncing: String = """
  local function markOf(worker)
    local beat, lease = string.match(call('HGET', workers, worker) or '', '^(%-?%d+) ?(%-?%d*)')
    return tonumber(beat or ''), tonumber(lease or '') or 0
  end
  local function assigned(worker)
    local ids = call('HKEYS', running(worker))
    table.sort(ids, function(a, b) return tonumber(a) < tonumber(b) end)
    return ids
  end

  local function postpone(id, notes, problem, waitMax)
    local since = math.min(now,
      tonumber(string.match(call('HGET', errors, id) or '', '^unreadable since (%d+):') or '') or now)
    if now - since >= waitMax then
      return markFailed(id, notes, 'no instance could read it for 24 hours: ' .. problem)
    end
    call('HSET', errors, id, 'unreadable since ' .. text(since) .. ': ' .. problem)
    call('ZADD', delayed, text(now + math.min(math.max(250, math.floor((now - since) / 4)), 60000)), id)
  end

  local function historyField(id) return '\(SuspectHistory.fieldPrefix)' .. id end
  local function historyOf(id)
    local points, start, ran = string.match(call('HGET', suspects, historyField(id)) or '', '^(%d+) (%d+) (%d+)$')
    points = math.min(tonumber(points or '') or \(Suspicion.pointsOfEarlyDeath), \(Suspicion.pointsMax))
    return points, tonumber(start or '') or 0, tonumber(ran or '') or 0
  end
  local function setHistory(id, points, start, ran)
    call('HSET', suspects, historyField(id), text(points) .. ' ' .. text(start) .. ' ' .. text(ran))
  end

  local function settle(worker, waitMax)
    local id, attempt, ending, pause, hasProblem, problem = word(), word(), word(), number(), word() == '1', word()
    if call('HGET', cancelled, id) == worker then call('HDEL', cancelled, id) end
    local isSuspect = call('HGET', suspects, id) == worker
    if ending ~= 'returned' and ending ~= 'unreadable' then
      call('HDEL', suspects, 'all', isSuspect and id or 'all', isSuspect and historyField(id) or 'all')
    end
    if call('HGET', running(worker), id) ~= attempt then return end
    call('HDEL', running(worker), id)
    if ending == 'done' then return forget(id) end
    local notes = notesOf(id)
    if ending == 'returned' and isSuspect then return call('ZADD', delayed, text(now), id) end
    if ending == 'returned' then return lineUp(id, notes.priority, 'LPUSH') end
    if ending == 'unreadable' then return postpone(id, notes, problem, waitMax) end
    notes.attempts = tonumber(attempt)
    if ending == 'dead' then return markFailed(id, notes, problem) end
    setNotes(id, notes)
    if hasProblem then call('HSET', errors, id, problem) end
    call('ZADD', delayed, text(now + pause), id)
  end

  local suspected, givenUp, hasPaused = {}, {}, 0
  local function suspectAllSlots(deathsMax)
    local deaths = math.min(tonumber(call('HGET', suspects, 'all') or '') or 0, deathsMax - 1) + 1
    call('HSET', suspects, 'all', text(deaths))
    if deaths == deathsMax and call('EXISTS', paused) == 0 then
      hasPaused = call('HSET', paused, 'deaths', text(deaths))
    end
  end

  local function takeAway(attempts, first, longest, isRecurring)
    local other, beat, lease = word(), number(), number()
    local lastBeat, lastLease = markOf(other)
    if lastBeat ~= beat or lastLease ~= lease then return end
    for _, id in ipairs(assigned(other)) do
      local notes, attempt = notesOf(id), tonumber(call('HGET', running(other), id))
      notes.attempts = attempt
      if isRecurring then suspectAllSlots(\(SyncJobs.deathsMax)) end
      local points, start, ran = historyOf(id)
      if call('HGET', suspects, id) == other then
        if ran >= \(Suspicion.probation.wholeMilliseconds) then points = 0 end
        points = points + (ran < \(Suspicion.trial.wholeMilliseconds) and \(Suspicion.pointsOfEarlyDeath) or 1)
        if ran < \(SuspectHistory.startPeriod.wholeMilliseconds) then points = \(Suspicion.pointsMax) end
        setHistory(id, points, start, 0)
      end
      if attempt >= attempts or points >= \(Suspicion.pointsMax) then
        givenUp[#givenUp + 1] = id
        call('HDEL', suspects, id, historyField(id))
        markFailed(id, notes, 'the process ended while the job was running, in attempt ' .. attempt)
      else
        suspected[#suspected + 1] = id
        call('HSET', suspects, id, '')
        setNotes(id, notes)
        local share = (id % 1009 * 619 + attempt * 257) % 1009 / 1009
        local pause = attempt == 1 and 0
          or math.min(longest, first * 2 ^ math.min(attempt - 2, 60)) * (0.75 + share / 2)
        call('ZADD', delayed, text(now + math.floor(pause)), id)
      end
    end
    call('DEL', running(other))
    call('HDEL', workers, other)
  end

  local function reviewMarks(worker)
    for _, field in ipairs(call('HKEYS', suspects)) do
      local id = string.match(field, '^\(SuspectHistory.fieldPrefix)(%d+)$')
      if field ~= 'all' and not call('HGET', data, id or field) then
        call('HDEL', suspects, field)
      elseif id and call('HGET', running(worker), id) then
        local points, start = historyOf(id)
        setHistory(id, points, start, math.max(0, now - start))
      end
    end
    for _, id in ipairs(call('HKEYS', cancelled)) do
      if not markOf(call('HGET', cancelled, id)) then call('HDEL', cancelled, id) end
    end
  end

  local function assign(worker, id, jobs)
    local payload = call('HGET', data, id)
    if not payload then return 0 end
    local attempt = notesOf(id).attempts + 1
    call('HSET', running(worker), id, text(attempt))
    jobs[#jobs + 1] = {id, attempt, payload}
    return 1
  end

  local function claim(worker, room, batchMax, jobs)
    local looks = 0
    while room > 0 and looks < 2 * batchMax do
      local priority = call('ZRANGE', priorities, 0, 0)[1]
      if not priority then return end
      local list = key('waiting:' .. priority)
      local ids = call('LPOP', list, room) or {}
      if call('EXISTS', list) == 0 then call('ZREM', priorities, priority) end
      looks = looks + math.max(1, #ids)
      for _, id in ipairs(ids) do room = room - assign(worker, id, jobs) end
    end
  end

  local function deliver(worker, room, batchMax, takesSuspect, jobs)
    if room <= 0 then return false end
    local names, marked, due = takesSuspect ~= '' and call('HKEYS', suspects) or {}, {}, {}
    for _, id in ipairs(names) do marked[id] = true end
    for _, id in ipairs(call('ZRANGEBYSCORE', delayed, 0, text(now), 'LIMIT', 0, batchMax + #names)) do
      if marked[id] then
        due[#due + 1] = id
      else
        lineUp(id, notesOf(id).priority)
        call('ZREM', delayed, id)
      end
    end
    if takesSuspect == '1' then
      local place, id = #jobs + 1, table.remove(due, 1)
      if id then
        call('ZREM', delayed, id)
        assign(worker, id, jobs)
      elseif marked.all then
        claim(worker, 1, batchMax, jobs)
      end
      if jobs[place] then
        call('HSET', suspects, jobs[place][1], worker)
        setHistory(jobs[place][1], historyOf(jobs[place][1]), now, 0)
        jobs[place][4] = 1
      end
    elseif not marked.all then
      claim(worker, room, batchMax, jobs)
    end
    return #due > 0 or marked.all and call('EXISTS', priorities) == 1
  end

  local function sync()
    local worker, lease, joins, leaves, asks = word(), word(), word() == '1', word() == '1', word() == '1'
    local takesSuspect, isRecurring = word(), word() == '1'
    local wanted, limit, batchMax, waitMax = number(), number(), number(), number()
    local attempts, first, longest = number(), number(), number()
    local beat, jobs, others = markOf(worker), {}, {}
    if not beat and not joins then return {1} end
    for _ = 1, number() do settle(worker, waitMax) end
    for _ = 1, number() do takeAway(attempts, first, longest, isRecurring) end
    if asks then reviewMarks(worker) end
    if not leaves and word() == '1' then
      local known = {}
      while at < #ARGV do known[word()] = true end
      for _, id in ipairs(assigned(worker)) do
        local payload = not known[id] and call('HGET', data, id)
        if payload then
          local isSuspect = call('HGET', suspects, id) == worker
          if isSuspect then setHistory(id, historyOf(id), now, 0) end
          jobs[#jobs + 1] = {id, call('HGET', running(worker), id), payload, isSuspect}
        end
      end
    end
    local hasSuspect, ended = false, {}
    if not leaves and wanted > #jobs and call('EXISTS', paused) == 0 then
      local allowed = limit and limit - countRunning() - call('HLEN', cancelled) or batchMax
      hasSuspect = deliver(worker, math.min(math.min(wanted, batchMax) - #jobs, allowed), batchMax, takesSuspect, jobs)
    end
    for _, id in ipairs(leaves and {} or call('HKEYS', cancelled)) do
      if call('HGET', cancelled, id) == worker then ended[#ended + 1] = id end
    end
    local isListed = not leaves and (takesSuspect == '' or #ended > 0 or call('EXISTS', running(worker)) == 1)
    if isListed then
      call('HSET', workers, worker, text((beat or now) + 1) .. ' ' .. lease)
    elseif beat then
      call('HDEL', workers, worker)
    end
    for _, name in ipairs(asks and call('HKEYS', workers) or {}) do
      if name ~= worker then others[#others + 1] = {name, markOf(name)} end
    end
    return {0, jobs, others, isListed and 1 or 0, hasSuspect and 1 or 0, ended, suspected, givenUp, hasPaused}
  end

  """

private let operations: String = """
  local needs = {
    add = 'HSET3 RPUSH2 ZADD3',
    revive = 'HGET2 HSET3 RPUSH2 ZADD3',
    cancel = 'HGET2 HDEL2',
    abort = 'HGET2 HDEL2 HSET3 ZREM2',
    sync = 'HGET2 HSET3 HDEL2 HKEYS1 HLEN1 LPUSH2 RPUSH2 LPOP1 ZADD3 ZREM2 ZRANGE3 ZRANGEBYSCORE3 EXISTS1 DEL1'}
  local refusal = refusalOf(needs[operation] or '')
  if refusal then return refusal end
  if operation == 'sync' then return sync() end
  if operation == 'pause' then return call('SET', paused, '1', 'NX') and 1 or 0 end
  if operation == 'resume' then return call('DEL', paused) end
  if operation == 'paused' then return call('EXISTS', paused) end
  if operation == 'add' then
    local payload, delay, priority, first, step, name = word(), number(), word(), number(), number(), word()
    local id = name and call('HGET', unique, name)
    if id then return id end
    id = text(first + call('INCR', key('number')) * step)
    call('HSET', data, id, payload)
    if priority ~= '0' or name then setNotes(id, {attempts = 0, priority = priority, unique = name}) end
    if name then call('HSET', unique, name, id) end
    if delay > 0 then call('ZADD', delayed, text(now + delay), id) else lineUp(id, priority) end
    return id
  end
  if operation == 'count' then
    local waiting = 0
    for _, priority in ipairs(call('ZRANGE', priorities, 0, -1)) do
      waiting = waiting + call('LLEN', key('waiting:' .. priority))
    end
    return {waiting, call('ZCARD', delayed), countRunning(), call('ZCARD', dead)}
  end
  if operation == 'dead' then
    local count, letters = number(), {}
    for _, id in ipairs(count > 0 and call('ZRANGE', dead, 0, count - 1) or {}) do
      local payload = call('HGET', data, id)
      if payload then
        letters[#letters + 1] = {
          id, payload, notesOf(id).attempts, call('HGET', errors, id) or '', tonumber(call('ZSCORE', dead, id))
        }
      end
    end
    return letters
  end

  local id = word()
  if operation == 'report' then
    if call('HGET', running(word()), id) ~= word() then return 0 end
    call('HSET', key('progress'), id, word())
    return 1
  end
  if operation == 'revive' then
    if call('ZREM', dead, id) == 0 then return 0 end
    local notes = notesOf(id)
    notes.attempts = 0
    setNotes(id, notes)
    lineUp(id, notes.priority)
    return 1
  end
  if call('HEXISTS', data, id) == 0 then return 0 end
  if operation == 'cancel' or operation == 'abort' then
    local worker = workerOf(id)
    if worker then
      if operation == 'cancel' then return 0 end
      call('HDEL', running(worker), id)
      call('HSET', cancelled, id, worker)
    end
    call('ZREM', delayed, id)
    call('ZREM', dead, id)
    forget(id)
    return 1
  end
  if call('ZSCORE', dead, id) then return {'dead', call('HGET', errors, id)} end
  if call('ZSCORE', delayed, id) then return {'delayed'} end
  return workerOf(id) and {'running', call('HGET', key('progress'), id)} or {'waiting'}
  """

private func call(_ operation: String, _ queue: Bytes, _ words: ScriptWords = ScriptWords()) -> ServerScript.Call {
  let keys: JobKeys = JobKeys(queue)
  let arguments: [[UInt8]] = ScriptWords(operation, keys.prefix, queue).all + words.all
  let isUrgent: Bool = ["sync", "report", "pause", "abort"].contains(operation)
  return ServerScript.Call(isUrgent ? workerScript : script, inSlotOf: keys.data.array, arguments)
}

extension AddJob: ScriptedCommand {
  package var scriptCall: ServerScript.Call {
    let numbering: (first: Int, step: Int) = JobKeys(queue).numbering
    var words: ScriptWords = ScriptWords(job, delay ?? 0, priority ?? 0, numbering.first, numbering.step)
    if let unique { words.add(unique) }
    return call("add", queue, words)
  }

  package func output(of reply: Reply) -> Int { reply.integer ?? 0 }
}

extension SyncJobs: ScriptedCommand {
  package var scriptCall: ServerScript.Call {
    var words: ScriptWords = ScriptWords(worker, lease, joins ? 1 : 0, leaves ? 1 : 0, asksForWorkers ? 1 : 0)
    words.add(takesSuspect.map { $0 ? "1" : "0" } ?? "", JobKeys(queue).isRecurring ? 1 : 0)
    words.add(wanted, limit.map { "\($0)" } ?? "", Self.batchMax, UnreadableJobs.waitMax)
    words.add(retries.attempts, retries.first, retries.longest, results.count)
    for result in results {
      let ending: String =
        result.ending == .failed && result.isUnreadable == true ? "unreadable" : result.ending.rawValue
      words.add(result.id, result.attempt, ending, result.pause, result.error == nil ? 0 : 1, result.error ?? "")
    }
    words.add(abandoned.count)
    for other in abandoned { words.add(other.name, other.mark.beat, other.mark.token) }
    words.add(known == nil ? 0 : 1)
    for id in known ?? [] { words.add(id) }
    return call("sync", queue, words)
  }

  package func output(of reply: Reply) -> Answer {
    var answer: Answer = Answer(isForgotten: reply[0].integer == 1)
    guard !answer.isForgotten else { return answer }
    func ids(_ position: Int) -> [Int] { reply[position].elements?.compactMap(\.integer) ?? [] }
    answer.news = News(
      isListed: reply[3].integer == 1, hasSuspect: reply[4].integer == 1, cancelled: ids(5).sorted(), suspected: ids(6),
      givenUp: ids(7))
    if reply[8].integer == 1 { answer.news?.hasPaused = true }
    for job in reply[1].elements ?? [] {
      let isSuspect: Bool? = job[3].integer == 1 ? true : nil
      answer.jobs.append(
        JobDelivery(
          id: job[0].integer ?? 0, attempt: job[1].integer ?? 1, payload: job[2].bytes ?? "", isSuspect: isSuspect))
    }
    for other in reply[2].elements ?? [] {
      answer.workers.append(
        OtherWorker(
          name: other[0].bytes ?? "", mark: LeaseMark(token: other[2].integer ?? 0, beat: other[1].integer ?? 0)))
    }
    return answer
  }
}

extension ReportJob: ScriptedCommand {
  package var scriptCall: ServerScript.Call {
    call("report", job.queue, ScriptWords(job.id, job.worker, job.attempt, progress))
  }
  package func output(of reply: Reply) -> Bool { reply.integer == 1 }
}

extension CountJobs: ScriptedCommand {
  package var scriptCall: ServerScript.Call { call("count", queue) }

  package func output(of reply: Reply) -> JobCounts {
    JobCounts(
      waiting: reply[0].integer ?? 0, delayed: reply[1].integer ?? 0, running: reply[2].integer ?? 0,
      dead: reply[3].integer ?? 0)
  }
}

extension FindJob: ScriptedCommand {
  package var scriptCall: ServerScript.Call { call("find", queue, ScriptWords(id)) }

  package func output(of reply: Reply) -> JobState? {
    switch reply[0].string {
    case "dead": .dead(error: reply[1].string ?? "")
    case "delayed": .delayed
    case "running": .running(progress: reply[1].string)
    case "waiting": .waiting
    default: nil
    }
  }
}

extension CancelJob: ScriptedCommand {
  package var scriptCall: ServerScript.Call { call("cancel", queue, ScriptWords(id)) }
  package func output(of reply: Reply) -> Bool { reply.integer == 1 }
}

extension AbortJob: ScriptedCommand {
  package var scriptCall: ServerScript.Call { call("abort", lane, ScriptWords(id)) }
  package func output(of reply: Reply) -> Bool { reply.integer == 1 }
}

extension PauseJobs: ScriptedCommand {
  package var scriptCall: ServerScript.Call { call("pause", queue) }
  package func output(of reply: Reply) -> Bool { reply.integer == 1 }
}

extension ResumeJobs: ScriptedCommand {
  package var scriptCall: ServerScript.Call { call("resume", queue) }
  package func output(of reply: Reply) -> Bool { reply.integer == 1 }
}

extension FindPause: ScriptedCommand {
  package var scriptCall: ServerScript.Call { call("paused", queue) }
  package func output(of reply: Reply) -> Bool { reply.integer == 1 }
}

extension ReviveJob: ScriptedCommand {
  package var scriptCall: ServerScript.Call { call("revive", queue, ScriptWords(id)) }
  package func output(of reply: Reply) -> Bool { reply.integer == 1 }
}

extension ListDeadJobs: ScriptedCommand {
  package var scriptCall: ServerScript.Call { call("dead", queue, ScriptWords(min(count, SyncJobs.batchMax))) }

  package func output(of reply: Reply) -> [Entry] {
    (reply.elements ?? []).map {
      Entry(
        id: $0[0].integer ?? 0, job: $0[1].bytes ?? "", attempts: $0[2].integer ?? 0, error: $0[3].bytes ?? "",
        time: $0[4].integer ?? 0)
    }
  }
}
