import TernEngine

/// EVALSHA through the engine, a thousand in one pipeline, without the network. The first two are as in Lua/calls.
enum ScriptBenchmarks {
  static let all = [
    MicroBenchmark("script: get") {
      run("return redis.call('get', KEYS[1])") { keyspace, key in [Array("1".utf8), key] }
    },
    MicroBenchmark("script: rate limiter") {
      run(
        """
        local count = redis.call('incr', KEYS[1])
        if count == 1 then redis.call('expire', KEYS[1], ARGV[1]) end
        return count <= tonumber(ARGV[2]) and 1 or 0
        """
      ) { _, _ in ["1", "limited", "60", "1000000"].map { Array($0.utf8) } }
    },
    MicroBenchmark("script: return 1") { run("return 1") { _, _ in [Array("0".utf8)] } },
  ]

  private static func run(_ script: String, _ arguments: (Keyspace, [UInt8]) -> [[UInt8]]) -> MicroRun {
    let keyspace = Keyspace()
    keyspace.fill(0..<10_000)
    let source = Array(script.utf8)
    var load: [UInt8] = []
    RESPCommand.encode([Array("SCRIPT".utf8), Array("LOAD".utf8), source], into: &load)
    let sha1 = Array(Hex.text(SHA1.digest(source)).utf8)
    var pipeline: [UInt8] = []
    for _ in 0..<1000 {
      let key = Array(keyspace.name(keyspace.next(below: 10_000)))
      RESPCommand.encode([Array("EVALSHA".utf8), sha1] + arguments(keyspace, key), into: &pipeline)
    }
    let isLoaded = keyspace.execute(load) > 0
    let requests = pipeline
    return MicroRun { isLoaded ? keyspace.execute(requests) : 0 }
  }
}
