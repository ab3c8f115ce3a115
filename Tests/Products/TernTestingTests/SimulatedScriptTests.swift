import Tern
import TernTesting
import Testing

@Suite struct SimulatedScriptTests {
  /// Counts with a function before and after a failover; returns all that can be seen of it.
  private func run(seed: UInt64) throws -> (answers: [String], transcript: [String]) {
    let cluster = SimulatedCluster(seed: seed, clients: 0, durability: .quorum, storage: .always)
    try #require(cluster.run(for: .seconds(20), untilSettled: true))
    try cluster.redisClient.functionLoad(
      functionCode: """
        #!lua name=dice
        redis.register_function('throw', function(keys)
          local time = redis.call('TIME')
          redis.call('RPUSH', keys[1], math.random(6) .. ' at ' .. time[1] .. '.' .. time[2])
          return redis.call('LRANGE', keys[1], 0, -1)
        end)
        """)
    try cluster.redisClient.call(function: "throw", keys: ["thrown"])
    try cluster.writeUncommitted { db in try db.call(function: "throw", keys: ["thrown"]) }
    #expect(cluster.crashPrimary())
    let answers = try cluster.redisClient.call(function: "throw", keys: ["thrown"], as: [String].self)
    #expect(answers.count == 3)
    let order = try cluster.redisClient.eval(
      "local t = {} for k in pairs({a = 1, b = 2, c = 3}) do t[#t + 1] = k end return t", as: [String].self)
    return (answers + order, cluster.transcript)
  }

  @Test func `functions survive a failover in virtual time, and a seed gives the same run again`() throws {
    let first = try run(seed: 7)
    let second = try run(seed: 7)
    #expect(first.answers == second.answers)
    #expect(first.transcript == second.transcript)
  }
}
