import TernEngine

/// Writes EVAL calls whose scripts run random commands and return random types. The commands' words are passed as
/// arguments, so that they can contain any byte.
struct LuaWriter {
  /// Commands whose replies do not depend on chance, time or a table's order.
  static let commands: Set<String> = [
    "append", "decr", "decrby", "del", "exists", "get", "getrange", "getset", "incr", "incrby", "mget", "mset",
    "msetnx", "set", "setnx",
    "setrange", "strlen", "type", "lindex", "linsert", "llen", "lpop", "lpush", "lpushx", "lrange", "lrem", "lset",
    "ltrim", "rpop",
    "rpoplpush",
    "rpush", "rpushx", "hdel", "hexists", "hget", "hincrby", "hlen", "hmget", "hset", "hsetnx", "hstrlen", "sadd",
    "scard", "sismember",
    "smismember", "smove", "srem", "zadd", "zcard", "zcount", "zincrby", "zrangebyscore", "zrank", "zrem", "zscore",
  ]
  private static let values = [
    "1.9", "-1.9", "'text'", "''", "true", "false", "nil", "{}", "{1, {2, {'three'}}}", "{1, nil, 3}", "{ok = 'FINE'}",
    "{err = 'ERR of a script'}",
    "{double = 1.5}", "{map = {a = 1}}", "{set = {a = true}}", "redis.status_reply('FINE')",
    "redis.error_reply('MY error')",
    "redis.error_reply('word')", "1e15", "print", "tostring(1e15)", "tostring(0.1)", "redis.sha1hex('a')", "#ARGV",
    "KEYS[1]", "ARGV[1]",
  ]
  private static let failures = [
    "error('text')", "error({err = 'MY error'})", "error(5)", "nothing()", "return redis.call()",
    "return redis.call('NOTHING')",
    "return redis.call('GET')", "return redis.call('GET', {})", "return redis.call('MULTI')", "x = 1", "return x",
    "return 1 + {}",
    "return (",
  ]

  let targets: [CommandWriter.Target]
  private var writer: CommandWriter

  init(seed: UInt64, targets: [CommandWriter.Target]) {
    self.targets = targets.filter { Self.commands.contains($0.name) }
    writer = CommandWriter(random: SplitMix64(seed: seed), payloads: [])
  }

  mutating func script(steps count: Int) -> Script {
    var steps = writer.chance(2) == 0 ? [Step(1, "HELLO", "3")] : []
    while steps.count < count { steps.append(Step(1, writer.chance(4) == 0 ? command() : evaluation())) }
    return Script(steps)
  }

  private mutating func command() -> [[UInt8]] {
    while true {
      let words = writer.write(writer.pick(targets))
      if ReplyRule.reasonToLeaveOut(Step(1, words)) == nil { return words }
    }
  }

  private mutating func evaluation() -> [[UInt8]] {
    var text = writer.chance(4) == 0 ? "redis.setresp(3) " : ""
    var arguments: [[UInt8]] = []
    text += "local r = {} "
    for i in 1...1 + writer.chance(4) {
      let words = command()
      let places = words.indices.map { "ARGV[\(arguments.count + $0 + 1)]" }.joined(separator: ", ")
      arguments += words
      text += "r[\(i)] = redis.\(writer.chance(4) == 0 ? "call" : "pcall")(\(places)) "
    }
    switch writer.chance(6) {
    case 0: text += writer.pick(Self.failures)
    case 1: text += "return {\(writer.pick(Self.values)), \(writer.pick(Self.values))}"
    case 2: text += "return \(writer.pick(Self.values))"
    case 3: text += "return r[1]"
    default: text += "return r"
    }
    return ["EVAL", text, "1", "key"].map { Array($0.utf8) } + arguments
  }
}
