import TernEngine
import TernNode
import Testing

@testable import TernWeb

@Suite struct PictureTests {
  private func info(_ text: String) -> InfoText { InfoText(Array(text.utf8)) }

  @Test func `a primary shows its replicas, and how far behind they are`() {
    let text = """
      # Server\r\nrun_id:r1\r\n# Replication\r\nrole:master\r\nconnected_slaves:2\r
      slave0:ip=10.0.0.2,port=6379,state=online,offset=90,lag=1\r
      slave1:ip=10.0.0.3,port=6379,state=send_bulk,offset=0,lag=0\r\nmaster_repl_offset:100\r\n
      """
    let greeting = Cluster.Greeting(address: "10.0.0.9:26379", group: "main", epoch: 4, time: 0)
    let cluster = Cluster(node: info(text), own: "10.0.0.1:6379", greetings: [greeting], now: 60_000)
    #expect(cluster.name == "main" && cluster.epoch == 4)
    #expect(cluster.nodes.map(\.address) == ["10.0.0.1:6379", "10.0.0.2:6379", "10.0.0.3:6379"])
    #expect(cluster.nodes.map(\.lag) == [nil, 10, nil])
    #expect(cluster.nodes.map(\.condition) == [.up, .up, .syncing])
    // It has been silent for a minute.
    #expect(cluster.sentinels.map(\.isUp) == [false])
  }

  @Test func `a replica shows its primary, and why it waits`() {
    let text = """
      # Replication\r\nrole:slave\r\nmaster_host:10.0.0.1\r\nmaster_port:6379\r\nmaster_link_status:down\r\n\
      master_last_io_seconds_ago:-1\r
      master_sync_in_progress:0\r\nslave_repl_offset:7\r\ntern_refusal:no leader has been elected\r\n
      """
    let cluster = Cluster(node: info(text), own: "10.0.0.2:6379", greetings: [], now: 0)
    #expect(cluster.nodes.map(\.condition) == [.down, .connecting])
    #expect(cluster.nodes.map(\.role) == [.primary, .replica])
    #expect(cluster.waiting == "no leader has been elected")
  }

  @Test func `a sentinel's view is refined by the node in its process`() {
    let master = [
      "name": "main", "ip": "10.0.0.1", "port": "6379", "runid": "r1", "flags": "master", "config-epoch": "2",
      "tern-durability": "quorum",
    ]
    let replicas = [
      [
        "ip": "10.0.0.2", "port": "6379", "runid": "r2", "flags": "slave", "master-link-status": "ok",
        "slave-repl-offset": "50",
      ],
      [
        "ip": "10.0.0.3", "port": "6379", "runid": "r3", "flags": "s_down,slave,disconnected",
        "slave-repl-offset": "40",
      ],
    ]
    let own = info(
      """
      # Server\r\nrun_id:r1\r\n# Replication\r\nrole:master\r\n\
      slave0:ip=10.0.0.2,port=6379,state=online,offset=95,lag=0\r\nmaster_repl_offset:100\r\n
      """
    )
    let consoles = ["r2": ServerAddress(host: "0.0.0.0", port: 8080), "r3": ServerAddress.loopback(8080)]
    let cluster = Cluster(
      master: master, replicas: replicas, sentinels: [], ownSentinel: "10.0.0.1:26379", info: own, consoles: consoles)
    #expect(cluster.durability == "quorum" && cluster.epoch == 2)
    #expect(cluster.nodes.map(\.isSelf) == [true, false, false])
    #expect(cluster.nodes.map(\.lag) == [nil, 5, nil])
    #expect(cluster.nodes.map(\.condition) == [.up, .up, .down])
    #expect(cluster.nodes.map(\.page) == [nil, "http://10.0.0.2:8080/", nil])
  }

  @Test func `a replica may report any offset`() {
    let ends = [Int64.min, -1, 0, Int64.max]
    let replicas = ends.map { end in
      ["ip": "10.0.0.2", "flags": "slave", "master-link-status": "ok", "slave-repl-offset": "\(end)"]
    }
    let cluster = Cluster(
      master: ["name": "main"], replicas: replicas, sentinels: [], ownSentinel: "", info: nil, consoles: [:])
    #expect(cluster.nodes.dropFirst().map(\.lag) == [nil, nil, .max, 0])
    var history = History()
    for seconds in [0, 10] as [Int64] {
      let text = "# Replication\r\nrole:master\r\nslave0:offset=\(Int64.min)\r\nmaster_repl_offset:\(Int64.max)\r\n"
      history.add(info(text), now: seconds * 1000)
    }
    #expect(String(decoding: history.json.bytes, as: UTF8.self).contains("e+19"))
  }

  @Test func `the history has a point for ten seconds, and gaps where nothing is known`() {
    var history = History()
    func look(_ commands: Int, _ seconds: Int64) {
      let text = "# Stats\r\ntotal_commands_processed:\(commands)\r\n# Memory\r\nused_memory:1234\r\n"
      history.add(info(text), now: seconds * 1000)
    }
    for second in 0...25 { look(second * 7, Int64(second)) }
    look(25 * 7, 60)
    look(0, 70)
    let series = history.json["series"]
    // 10, 20, a gap of three, 60 with the rest, and counters that were reset.
    #expect(series?["ops"]?.text == "[7.0,7.0,null,null,null,0.88,null]")
    #expect(series?["memory"]?.text == "[1234,1234,null,null,null,1234,1234]")
    for i in 0..<1000 { look(i, 100 + Int64(i) * 10) }
    #expect(history.json["series"]?["ops"]?.array?.count == History.pointsMax)
    // The machine was asleep for a day.
    look(0, 200_000)
    #expect(history.json["series"]?["ops"]?.array?.count == History.pointsMax)
  }

  @Test func `failovers that several observers report are one`() {
    var journal = Journal()
    journal.add(.init(time: 1000, from: "a", to: "b", milliseconds: nil), group: "main")
    journal.add(.init(time: 1500, from: nil, to: "b", milliseconds: 700), group: "main")
    journal.add(.init(time: 90_000, from: "b", to: "a", milliseconds: 5), group: "main")
    #expect(journal.failovers["main"]?.map(\.milliseconds) == [700, 5])
    journal.add(.init(time: 0, kind: .role, text: "x"))
    for i in 0..<500 { journal.add(.init(time: Int64(i), kind: i % 2 == 0 ? .log : .slow, text: "x")) }
    #expect(journal.events.count == 1 + 2 * Journal.eventsOfKindMax)
    #expect(journal.events.first?.kind == .role)
  }

  @Test(
    arguments: [
      ("8080", "127.0.0.1", 8080), ("0.0.0.0:80", "0.0.0.0", 80), ("*:80", "0.0.0.0", 80), ("[::1]:80", "::1", 80),
      ("localhost:80", "localhost", 80),
    ])
  func `a console's address is a port, or a host and a port`(text: String, host: String, port: Int) {
    #expect(ServerAddress(console: text) == ServerAddress(host: host, port: port))
  }

  @Test(arguments: ["", "0", "65536", "x", "::1:80", "a b:80", ":80", "a:", "http://a:80"])
  func `anything else is none`(text: String) { #expect(ServerAddress(console: text) == nil) }
}
