import TernEngine
import TernNode
import TernReplication
import TestSupport
import Testing

@testable import TernSimulation

/// What read leases cost the writers. All times are virtual.
@Suite(.long) struct BadHolderTests {
  @Test func `a dead holder stalls the writers once, for less than a lease`() throws {
    let cluster = try LeaseCluster()
    cluster.world.crash(cluster.holder.host)
    let stalls = cluster.stalls(within: 800)
    #expect(stalls.count == 1 && stalls.allSatisfy { $0 < LeaseHolders.millisecondsMax }, "\(stalls)")
  }

  @Test func `a holder that stops in good order stalls nobody`() throws {
    let cluster = try LeaseCluster()
    cluster.world.stop(cluster.holder)
    for _ in 0..<50 where cluster.holder.isUp { #expect(cluster.stalls(within: 100) == []) }
    #expect(!cluster.holder.isUp && cluster.stalls(within: 200) == [])
  }

  @Test func `a holder that pauses its stream stalls nobody`() throws {
    let cluster = try LeaseCluster()
    cluster.reader("CLIENT PAUSE 500 WRITE")
    #expect(cluster.stalls(within: 300) == [])
  }

  @Test func `a holder with a slow disk keeps its lease, and stalls nobody`() throws {
    let cluster = try LeaseCluster()
    cluster.holder.slowUntil = .max
    #expect(cluster.stalls(within: 600) == [])
    #expect(cluster.holder.holdsReadLease)
  }

  @Test(arguments: [
    (LeaseStanding.distant, "too far from the leader, or its processor is busy"), (.slow, "has delayed writes"),
  ])
  func `a distant or throttled holder asks the leader instead, and the doctor says why`(
    standing: LeaseStanding, cause: String
  ) throws {
    let cluster = try LeaseCluster()
    if standing == .slow { cluster.holder.throttle(for: 5000) } else { cluster.world.lags[cluster.holder.host] = 9 }
    #expect(cluster.stalls(within: 1500) != [])
    #expect(cluster.stalls(within: 2500) == [])
    #expect(cluster.reader("INFO replication").contains("tern_read_lease:\(standing)"))
    #expect(cluster.writer("TERN DOCTOR").contains(cause))
    #expect(cluster.reader("GET k") == "old" && cluster.other.holdsReadLease)
    cluster.world.lags = [:]
    #expect(cluster.world.run(for: 4000) { _ in cluster.holder.holdsReadLease })
  }

  @Test func `each silence doubles the time without a lease`() throws {
    let cluster = try LeaseCluster()
    let seconds = (0..<3).map { _ in
      cluster.world.putToSleep(cluster.holder.host)
      cluster.writer("INCR n")
      cluster.world.wakeAll()
      let start = cluster.world.now
      _ = cluster.world.run(for: 9000) { _ in cluster.holder.holdsReadLease }
      return (cluster.world.now - start + 500) / 1000
    }
    #expect(seconds == [1, 2, 4])
  }

  @Test func `a holder is not blamed for a pause of its leader`() throws {
    let cluster = try LeaseCluster()
    cluster.world.lags[cluster.holder.host] = 3
    cluster.writer.send(["INCR n"])
    // Only the holder's acknowledgement is missing then.
    cluster.world.run(for: 5)
    cluster.world.occupy(cluster.leader, for: 500)
    cluster.world.run(for: 700)
    #expect(cluster.holder.leaseStanding == .held)
  }

  @Test func `ten stand-bys that die one after the other stall the writers once`() throws {
    let cluster = try LeaseCluster(standBys: 10)
    #expect(cluster.stalls(within: 50) == [])
    let stalls = cluster.standBys.flatMap { node in
      cluster.world.crash(node.host)
      return cluster.stalls(within: 60)
    }
    #expect(stalls.count == 1 && cluster.holder.holdsReadLease, "\(stalls)")
  }

  @Test(arguments: ["handover", "stop", "crash", "hang"]) func `leases do not delay a change of the leader`(
    event: String
  ) throws {
    let durations = try [false, true].map { usesLeases in
      let cluster = try LeaseCluster(usesLeases: usesLeases)
      let (world, start) = (cluster.world, cluster.world.now)
      switch event {
      case "handover": cluster.leader.take(["TERN", "HANDOVER"])
      case "stop": world.stop(cluster.leader)
      case "crash": world.crash(cluster.leader.host)
      default: world.putToSleep(cluster.leader.host)
      }
      for _ in 0..<5000 where (world.workingLeader ?? cluster.leader) === cluster.leader { world.run(for: 1) }
      return world.now - start
    }
    // A recall takes one round trip.
    #expect(durations[0] < 5000 && durations[1] <= durations[0] + 2, "\(durations)")
  }
}
