import SampleSupport
import Tern
import TernWire
import TestSupport
import Testing

private protocol Delivered: Record { var deliveries: Int { get } }

extension Delivered {
  static var deliveryIndex: RecordIndex<Self> { index(\.deliveries) }
}

/// The order of NextShop, with its indexes in another order, and other code in `isUrgent`.
private struct Order: Delivered {
  static let indexes = [index(\.isUrgent), deliveryIndex, partition(\.item)]
  var id: Int, item: String, deliveries: Int
  var isUrgent: Bool { deliveries == 7 }
}

/// NextShop leads, and this program follows it.
@Suite(.long, .timeLimit(.minutes(5))) struct OtherBuildTests {
  @Test func `a leader of another build checks the ranges of the indexes that both have`() async throws {
    let (directory, ports) = (try TemporaryDirectory(), try FreePorts.find(2))
    let settings = ["TERN_PORT=\(ports[0])", "HTTP_PORT=\(ports[1])", "TERN_DIRECTORY=\(directory.file("data"))"]
    let program = try #require(ChildProcess.sibling("NextShop"))
    let shop = try ChildProcess(executable: "/usr/bin/env", arguments: settings + [program], log: directory.file("log"))
    defer { withExtendedLifetime(directory) { _ = shop.signal(9) } }
    // The port is open earlier, but writes get LOADING then.
    try await TestSupport.waitUntil("the shop") { (try? TestClient(port: ports[0]).expectOK("TERN", "READY")) != nil }
    let client = try TestClient(port: ports[0])
    try client.expectOK("CONFIG", "SET", "repl-diskless-sync-delay", "0")
    let node = try Node(configuration: .init(replicaOf: .init(host: "127.0.0.1", port: ports[0])))
    let orders = node.keyspace.records(Order.self)
    try node.start()
    defer { node.stop() }

    func put(_ id: Int, _ item: String, _ deliveries: Int) -> [String] {
      ["SET", "order:\(id)", #"{"id":\#(id),"item":"\#(item)","deliveries":\#(deliveries)}"#]
    }
    func conflicts(_ query: RecordQuery<Order>, with command: [String]) async throws -> Bool {
      for id in 1...5 { #expect(try client.command(put(id, "i\(id)", id)).text == "OK") }
      _ = try await orders.count()
      var runs = 0
      try await node.keyspace.transaction { db in
        try db.set("found", try db.first(query)?.id ?? 0)
        runs += 1
        if runs == 1 { _ = try client.command(command) }
      }
      return runs > 1
    }
    for query in [Order.where(\.item == "i1"), Order.where(\.deliveries == 1), Order.where(.all).order(by: \.id)] {
      #expect(try await !conflicts(query, with: put(5, "i5", 9)))
      #expect(try await conflicts(query, with: put(1, "i1", 1)))
      #expect(try await conflicts(query, with: ["DEL", "order:1"]))
    }
    #expect(try await !conflicts(Order.where(.all).order(by: \.id, .descending), with: put(1, "i1", 9)))
    #expect(try await conflicts(Order.where(\.deliveries == 9), with: put(5, "i5", 9)))
    #expect(try await conflicts(Order.where(\.isUrgent == true), with: put(5, "i5", 7)))
  }
}
