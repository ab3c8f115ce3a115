import Hummingbird
import TernTesting
import Testing

@testable import Theater

@Test func `the last seat is sold once although the leader crashes`() async throws {
  let cluster = SimulatedCluster(seed: 1, instances: 3)
  let offices: [BoxOffice] = cluster.instances.map { BoxOffice(store: $0.keyspace) }
  let followerIndex: Int = try #require(cluster.instances.firstIndex { !$0.isLeader })
  let follower: BoxOffice = offices[followerIndex]
  let show: Show = try await follower.addShow("Hamlet", seats: 1)

  cluster.crashBeforeNextAcknowledgement()
  let booking: Booking = try await follower.book(show.id, for: "Ada")
  #expect(booking.guest == "Ada")
  cluster.restartAll()

  for office in offices {
    let page: ShowPage = try await office.page(of: show.id)
    #expect(page == ShowPage(title: "Hamlet", seatsLeft: 0, latestGuests: ["Ada"]))
    await #expect(throws: HTTPError.self) { try await office.book(show.id, for: "Bob") }
  }
}
