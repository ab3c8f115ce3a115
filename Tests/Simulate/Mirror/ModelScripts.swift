import TernEngine
import TernSharding

/// The refusals that a script meets on a Redis Cluster halfway, and that the engine of a shard does not know. Missing
/// rights and a full memory need no model, since the engine has them.
struct ModelScripts {
  /// Commands that the servers do not have.
  var lacking: Set<String> = []
  private var sources: [[UInt8]: [UInt8]] = [:]

  /// The command with a script whose `redis` refuses such calls; the command itself if there are none.
  ///
  /// - Parameters:
  ///   - isLeaving: whether a slot is on its way from this server to another
  ///   - isServed: whether this server has a slot
  mutating func refusing(_ command: [[UInt8]], isLeaving: (Int) -> Bool, isServed: (Int) -> Bool) -> [[UInt8]] {
    let name: String = String(decoding: command[0], as: UTF8.self)
    guard command.count > 3, name == "EVAL" || name == "EVALSHA" else {
      if name == "EVAL", command.count > 1 { sources[ServerScript.fingerprint(command[1])] = command[1] }
      return command
    }
    if name == "EVAL" { sources[ServerScript.fingerprint(command[1])] = command[1] }
    let hasKeys: Bool = command[2] != Array("0".utf8)
    let isMoving: Bool = hasKeys && isLeaving(HashSlot.of(command[3]))
    // A script without keys runs on any server, where its arguments may name channels of other slots.
    let foreign: [Int] =
      hasKeys ? [] : command.indices.dropFirst(3).filter { !isServed(HashSlot.of(command[$0])) }.map { $0 - 2 }
    let publishes: Bool = !foreign.isEmpty && command.contains(Array("SPUBLISH".utf8))
    guard isMoving || publishes || !lacking.isEmpty,
      let source: [UInt8] = name == "EVAL" ? command[1] : sources[command[1]]
    else {
      return command
    }
    let start: Int = source.starts(with: "#!".utf8) ? source.firstIndex(of: 10).map { $0 + 1 } ?? 0 : 0
    let wrapped: [UInt8] =
      Array(source[..<start]) + Array(prelude(isMoving: isMoving, foreign: foreign).utf8) + source[start...]
    return [Array("EVAL".utf8), wrapped] + command.dropFirst(2)
  }

  private func prelude(isMoving: Bool, foreign: [Int]) -> String {
    """
    local redis = (function(real)
      local lacking = {\(lacking.sorted().map { "\($0) = true" }.joined(separator: ", "))}
      local foreign = {\(foreign.map { "[ARGV[\($0)]] = true" }.joined(separator: ", "))}
      local keyless = {TIME = true, PUBLISH = true, SPUBLISH = true}
      local function refusal(name, ...)
        if lacking[name] then return {err = 'ERR Unknown Redis command called from script'} end
        local isElsewhere = name == 'SPUBLISH' and foreign[(...)]
        for i, key in ipairs(\(isMoving) and not keyless[name] and {...} or {}) do
          isElsewhere = isElsewhere or (i == 1 or name == 'MGET') and real.call('EXISTS', key) == 0
        end
        if isElsewhere then return {err = 'ERR Script attempted to access a non local key in a cluster node'} end
      end
      local model = {sha1hex = real.sha1hex}
      function model.pcall(...) return refusal(...) or real.pcall(...) end
      function model.call(...)
        local problem = refusal(...)
        if problem then error(problem) end
        return real.call(...)
      end
      function model.acl_check_cmd(name, ...) return real.acl_check_cmd(lacking[name] and 'no such command' or name, \
    ...) end
      return model
    end)(redis)

    """
  }
}
