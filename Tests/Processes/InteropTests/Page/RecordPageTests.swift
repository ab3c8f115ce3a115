import Foundation
import SampleSupport
import Tern
import TernWeb
import TernWire
import TestSupport
import Testing

private struct Team: Record {
  var id: Int, name: String
}

private struct Memo: Record {
  var id: Int, title: String, body: String, written: Date, team: Int
  static let indexes: [RecordIndex<Self>] = [unique(\.title), reference(\.team, to: Team.self, onDelete: .cascade)]
}

private struct Chore: Record {
  var id: Int, owner: String, title: String, team: Int
  static let indexes: [RecordIndex<Self>] = [index(\.owner), reference(\.team, to: Team.self)]
}

extension PageTests {
  @Test func `records are paged, filtered, followed, edited and repaired`() async throws {
    let node = try Node(configuration: Node.Configuration(port: 0))
    try node.start()
    defer { node.stop() }
    let client = try TestClient(port: try #require(node.port))
    try await node.keyspace.set("chore:99", #"{"id":99}"#)
    let (chores, teams) = (node.keyspace.records(Chore.self), node.keyspace.records(Team.self))
    _ = try await (chores.skippingUnreadable().count(), teams.count())
    let memos = node.keyspace.records(Memo.self)
    // JavaScript's numbers cannot hold it.
    let large: Int = 9_007_199_254_740_993
    try await teams.insert(Team(id: large, name: "Printers"))
    for id in 1...30 {
      try await chores.upsert(
        Chore(id: id, owner: id == 7 ? "a&b =c" : "ada", title: "<b>x</b>", team: large), expiresIn: .seconds(3600))
    }
    var settings = ConsoleSite.Settings()
    settings.mayWrite = true
    let site = ConsoleSite(node.host, settings)
    let server: WebServer = try await site.serve(at: ServerAddress(host: "127.0.0.1", port: 0))
    let browser: Browser = try await Browser()
    func enter(_ expression: String, in selector: String) async throws {
      try await browser.shows("", in: selector)
      let element: String = "document.querySelector(\(Browser.quote(selector)))"
      try await browser.run(
        "\(element).value = ((old) => \(expression))(\(element).value), \(element).dispatchEvent(new Event('input'))")
    }

    try await browser.open(site.link(to: "http://127.0.0.1:\(try #require(server.port))/") + "#/records")
    try await browser.shows("1 to 25 of 30", in: ".pager span")
    #expect(
      try await browser.run("[...document.querySelectorAll('thead th')].map((th) => th.textContent)")
        == "Key,id,owner,title,team")
    try await browser.shows("<b>x</b>", in: ".records td")
    #expect(try await browser.run("document.querySelectorAll('main b').length") == "0")
    try await browser.click(".pager .next")
    try await browser.shows("26 to 30 of 30", in: ".pager span")
    try await enter("'a&b =c'", in: ".query input")
    try await browser.click(".query button")
    try await browser.shows("1 to 1 of 1", in: ".pager span")

    try await browser.click(".records tbody button")
    try await enter("old.replace('<b>x</b>', 'mine')", in: ".editor textarea")
    try await chores.update(7) { $0.title = "theirs" }
    try await browser.click(".editor .save:enabled")
    try await browser.shows("has been changed", in: ".editor [role=alert]")
    try await browser.shows("theirs", in: ".editor pre")
    #expect(try await chores.get(7)?.title == "theirs")
    try await browser.click(".editor .overwrite:enabled")
    try await browser.shows("mine", in: ".records td")
    #expect(try await chores.get(7)?.team == large)
    #expect(try client.command("TTL", "chore:7").integerValue ?? 0 > 0)

    try await browser.shows("1 unreadable key left out", in: ".pager .bad")
    try await browser.click(".pager .bad")
    try await browser.shows("owner", in: ".problems td")
    try await browser.click(".problems button")
    // The node's refusal appears in the editor.
    try await enter(Browser.quote(#"{"id": 99, "owner": "bob"}"#), in: ".editor textarea")
    try await browser.click(".editor .save:enabled")
    try await browser.shows("cannot be read as Chore: title", in: ".editor [role=alert]")
    try await enter(
      Browser.quote(#"{"id": 99, "owner": "bob", "title": "", "team": \#(large)}"#), in: ".editor textarea")
    try await browser.click(".editor .save:enabled")
    try await browser.shows("0 problems", in: ".problems h2")

    try await browser.click(".records td a")
    for text in ["Printers", "\(large)"] { try await browser.shows(text, in: ".records td") }
    try await browser.click(".records tbody button")
    try await browser.click(".editor .delete:enabled")
    try await browser.shows("First delete or change 31 records of chore", in: ".editor [role=alert]")
    try await browser.shows("chore.team (31)", in: ".referrers a")
    try await browser.click(".referrers a")
    try await browser.shows("1 to 25 of 31", in: ".pager span")
    _ = try await chores.where(.all).delete()

    try await node.keyspace.transaction { db in
      for id in 1...1100 {
        try db.insert(
          Memo(
            id: id, title: "Memo \(id)", body: "Dear all,\nit jams.", written: Date(timeIntervalSince1970: 1e9),
            team: large))
      }
    }
    try await browser.click(".collections button:nth-child(2)")
    for text in ["Dear all,\nit jams.", "2001, 01:46:40 UTC"] { try await browser.shows(text, in: ".records td") }
    try await browser.click(".about .add")
    try await enter(
      #"old.replace('""', '"Memo 1"').replace('""', '"New toner"').replace(': 0', ': \#(large)')"#,
      in: ".editor textarea")
    try await browser.click(".editor .save:enabled")
    try await browser.shows("DUPLICATE", in: ".editor [role=alert]")
    try await enter("old.replace('Memo 1', 'Supplies')", in: ".editor textarea")
    try await browser.click(".editor .save:enabled")
    try await browser.shows("of 1,101", in: ".pager span")
    for (name, value) in [("field", "body"), ("operator", "contains"), ("value", "TONER")] {
      try await enter(Browser.quote(value), in: ".query [name=\(name)]")
    }
    try await browser.click(".query button")
    for text in ["1,101 records searched", "1 to 1 of 1"] { try await browser.shows(text, in: ".pager span") }

    try await browser.click(".records td a")
    try await browser.shows("Printers", in: ".records td")
    try await browser.click(".records tbody button")
    try await browser.click(".editor .delete:enabled")
    try await browser.shows("Deletes 1,101 records of memo", in: "dialog[open] li")
    #expect(try await browser.run("document.activeElement.textContent") == "Cancel")
    try await browser.click("dialog[open] button[value=yes]")
    try await browser.shows("Nothing matches", in: ".pager span")
    #expect(try await memos.count() == 0)
    #expect(browser.complaints == [])
    server.stop()
    site.stop()
    await site.end()
  }
}
