import Foundation
import SampleSupport
import Tern
import TernWeb
import TernWire
import TestSupport
import Testing

private struct Errand: Record {
  var id: Int, owner: String, day: Int
}

extension PageTests {
  @Test func `calls are summed over the cluster, with their index and the missing members`() async throws {
    let first: Int = try FreePorts.consecutive(6)
    let members: [String] = (0..<3).map { "127.0.0.1:\(first + $0)" }
    let folders = try members.map { _ in try TemporaryDirectory() }
    let nodes: [Node] = try (0..<3).map {
      var cluster: Node.Configuration.Cluster = .discovering(by: .custom { members })
      cluster.sentinelPort = first + 3 + $0
      return try Node(
        configuration: .init(
          port: first + $0, directory: folders[$0].path, persistence: .appendOnly(.everySecond), password: "secret",
          cluster: cluster))
    }
    defer { withExtendedLifetime(folders) { for node in nodes { node.stop() } } }
    let collections = nodes.map { $0.keyspace.with(timeLimit: .seconds(60)).records(Errand.self) }
    for node in nodes { try node.start() }
    for id in 1...30 { try await collections[id % 3].insert(Errand(id: id, owner: "user \(id % 5)", day: id)) }
    for errands in collections { _ = try await errands.where(\.owner == "user 1").order(by: \.day).page(2) }
    var settings = ConsoleSite.Settings()
    settings.entry = .open
    settings.mayWrite = true
    let site = ConsoleSite(nodes[0].host, settings)
    let server: WebServer = try await site.serve(at: ServerAddress(host: "127.0.0.1", port: 0))
    let browser: Browser = try await Browser()

    try await browser.open("http://127.0.0.1:\(try #require(server.port))/#/calls")
    try await browser.shows("on 3 instances", in: "h2")
    try await browser.shows(#"index(\.owner, \.day)"#, in: ".calls .index")
    try await browser.shows("errand on owner ordered by day: scans", in: ".calls .plan")
    let cells: String =
      "[...document.querySelector('.plan').previousSibling.cells].slice(-4).map((cell) => cell.textContent)"
    #expect(try await browser.run(cells) == "90,6,0,3")
    #expect(try await browser.run("document.querySelectorAll('.missing').length") == "0")

    nodes[2].stop()
    try await browser.shows("\(members[2]) does not answer", in: ".missing")
    try await browser.shows("on 2 instances", in: "h2")
    try await browser.click(".reset")
    try await browser.shows("not every instance was reset", in: "#notice")
    try await browser.shows("No calls yet", in: ".empty")
    #expect(browser.complaints == [])
    server.stop()
    site.stop()
    await site.end()
  }
}
