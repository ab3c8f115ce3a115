package import Tern
package import TernSharding

/// The commands of locks, for a Redis Cluster.
private let script: ServerScript = ServerScript(
  ScriptWords.allowsFullMemory + ScriptWords.prelude + """
    local operation, owner, rest = word(), word(), number()
    local token, beat, lease, holder = string.match(call('GET', KEYS[1]) or '', '^(%-?%d+) (%-?%d+) (%-?%d+) (.*)$')
    local function hold()
      call('SET', KEYS[1], token .. ' ' .. beat .. ' ' .. lease .. ' ' .. owner, 'PX', text(lease + rest))
      return {1, token, beat, lease}
    end
    if holder == owner then
      if operation == 'free' then return {call('DEL', KEYS[1])} end
      beat = text(beat + 1)
      return hold()
    end
    if operation ~= 'take' then return {0} end
    local wanted, abandoned = word(), word()
    if holder and abandoned ~= token .. ' ' .. beat then return {0, token, beat, lease} end
    token, beat, lease = text(call('INCR', KEYS[2])), '0', wanted
    return hold()
    """)

private func start(_ operation: String, _ owner: Bytes) -> ScriptWords {
  ScriptWords(operation, owner, LockRecord.expiryMargin.wholeMilliseconds)
}

extension TakeLock: ScriptedCommand {
  package var scriptCall: ServerScript.Call {
    var words: ScriptWords = start("take", owner)
    words.add(lease, abandoned.map { "\($0.token) \($0.beat)" } ?? "")
    return ServerScript.Call(script, keys: keys.map(\.array), words.all)
  }

  package func output(of reply: Reply) -> LockState {
    LockState(
      isYours: reply[0].integer == 1, mark: LeaseMark(token: reply[1].integer ?? 0, beat: reply[2].integer ?? 0),
      lease: reply[3].integer ?? 0)
  }
}

extension KeepLock: ScriptedCommand {
  package var scriptCall: ServerScript.Call {
    ServerScript.Call(script, keys: keys.map(\.array), start("keep", owner).all)
  }
  package func output(of reply: Reply) -> Bool { reply[0].integer == 1 }
}

extension FreeLock: ScriptedCommand {
  package var scriptCall: ServerScript.Call {
    ServerScript.Call(script, keys: keys.map(\.array), start("free", owner).all)
  }
  package func output(of reply: Reply) -> Bool { reply[0].integer == 1 }
}
