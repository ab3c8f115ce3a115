import Foundation
import Synchronization
import TernSharding
import TestSupport
import Testing

@testable import Tern

/// `Tests/Scripts/Platforms/builds.sh` also runs the tests of collections stripped, and on imitated runtimes.
enum Build {
  /// False in a stripped program, and with an unknown layout of key paths. Only plans and names may then differ.
  static let namesGetters = ProcessInfo.processInfo.environment["GETTERS_HAVE_NO_NAMES"] == nil
}

private protocol Handled: Record { var handle: String { get } }
private protocol Mailed: Record { var mail: String { get } }

extension Handled {
  static var handlePath: KeyPath<Self, String> { \.handle }
}

extension Mailed {
  static var mailPath: KeyPath<Self, String> { \.mail }
}

private struct Person: Handled, Mailed {
  var group: Int, seat: Int, handle: String, mail: String, login: String, page: String
  var id: PairID<Int, Int> { PairID(group, seat) }
  var slug: String { page.lowercased() }
  var shout: String { page.uppercased() }
  static let indexes = [unique(handlePath), unique(\.mail), unique(\.login.folded), unique(\.slug)]

  init(_ number: Int) {
    group = 1
    seat = number
    handle = "h\(number)"
    mail = "m\(number)"
    login = "l\(number)"
    page = "p\(number)"
  }
}

private struct Marked: Record {
  enum Only: Codable, Indexable, CaseIterable {
    case only
    func encode(forIndex encoder: inout IndexEncoder) { encoder.append(0) }
  }

  enum Sole: Codable, Indexable {
    case sole
    func encode(forIndex encoder: inout IndexEncoder) { encoder.append(0) }
  }

  var mark = Only.only, id: Int, other = Sole.sole, code: String, last = Only.only, name: String
  static let indexes = [unique(\.code), unique(\.name.folded), index(\.other)]
}

private let today = Atomic(0)

private struct Bill: Record {
  var id: Int, due: Int
  var isOverdue: Bool { due < today.load(ordering: .relaxed) }
  static let indexes = [index(\.isOverdue)]
}

private struct Labelled: Handled {
  var id: Int, handle: String, mail: String, tags: [String: String]
  var slug: String { handle.lowercased() }
  static let indexes = [
    index(handlePath).named("handle"), unique(\.slug).named("slug"),
    index(\.tags["color"], \.slug).named("color", "slug"),
    index(\.mail, \.slug),
  ]
}

private struct Unlabelled: Record {
  var id: Int, tags: [String: String]
  static let indexes = [index(\.tags["color"])]
}

private struct Mislabelled: Record {
  var id: Int, title: String, owner: String
  static let indexes = [index(\.title).named("owner")]
}

private struct TooFewNames: Record {
  var id: Int, a: Int, b: Int
  static let indexes = [index(\.a, \.b).named("a")]
}

private struct OneNameTwice: Record {
  var id: Int, a: Int, b: Int
  static let indexes = [index(\.a).named("a"), index(\.b).named("a")]
}

private struct NameWithComma: Record {
  var id: Int, a: Int
  static let indexes = [index(\.a).named("a, b")]
}

@Suite(.timeLimit(.minutes(5))) struct EveryBuildTests {
  @Test func `a duplicate is told apart under every key path to its field`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let people = node.keyspace.records(Person.self)
    try await people.insert(Person(1))
    func causes(_ change: (inout Person) -> Void) async throws -> [String] {
      var person = Person(2)
      change(&person)
      let error = try await #require(throws: TernError.self) { try await people.insert(person) }
      let answers = [
        ("id", error.isDuplicate(of: \Person.id)), ("handle", error.isDuplicate(of: \Person.handle)),
        ("generic handle", error.isDuplicate(of: Person.handlePath)), ("mail", error.isDuplicate(of: \Person.mail)),
        ("generic mail", error.isDuplicate(of: Person.mailPath)), ("login", error.isDuplicate(of: \Person.login)),
        ("folded", error.isDuplicate(of: \Person.login.folded)), ("slug", error.isDuplicate(of: \Person.slug)),
        ("shout", error.isDuplicate(of: \Person.shout)),
      ]
      return answers.filter(\.1).map(\.0)
    }
    #expect(try await causes { $0.seat = 1 } == ["id"])
    #expect(try await causes { $0.handle = "h1" } == ["handle", "generic handle"])
    #expect(try await causes { $0.mail = "m1" } == ["mail", "generic mail"])
    #expect(try await causes { $0.login = "L1" } == ["login", "folded"])
    #expect(try await causes { $0.page = "P1" } == ["slug"])
  }

  @Test func `properties at one offset are different fields`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let marked = node.keyspace.records(Marked.self)
    try await marked.insert(Marked(id: 1, code: "a", name: "b"))
    #expect(RecordSchema<Marked>.shared.labels.first == "code")
    if RuntimeImitation.current != .otherLayout {
      #expect(RecordSchema<Marked>.shared.labels == ["code", "name.folded", "other"])
    }
    let takenID = try await #require(throws: TernError.self) {
      try await marked.insert(Marked(id: 1, code: "c", name: "d"))
    }
    #expect(takenID.isDuplicate(of: \Marked.id))
    let takenCode = try await #require(throws: TernError.self) {
      try await marked.insert(Marked(id: 2, code: "a", name: "d"))
    }
    #expect(takenCode.isDuplicate(of: \Marked.code))
    #expect(!takenCode.isDuplicate(of: \Marked.other))
    #expect(try await !marked.where(\.id == 1).explain().scans)
  }

  @Test func `an index whose getter reads other state throws instead of answering wrongly`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let bills = node.keyspace.records(Bill.self)
    try await bills.insert(Bill(id: 1, due: 5))
    today.store(10, ordering: .relaxed)
    let path = try #require(Bill.indexes[0].fields[0].path as? KeyPath<Bill, Bool>)
    let error = await #expect(throws: TernError.self) { try await bills.where(path == false).all() }
    #expect(error?.code == .staleIndex)
  }

  @Test func `a declared name does not depend on the build`() async throws {
    let log = LogLines()
    let node = try runningNode(log: log)
    defer { node.stop() }
    let labelled = node.keyspace.records(Labelled.self)
    try await labelled.insert(Labelled(id: 1, handle: "Ada", mail: "m", tags: ["color": "red"]))
    let schema = RecordSchema<Labelled>.shared
    #expect(schema.labels.starts(with: ["handle", "slug", "color", "mail"]))
    let entries = schema.fields.map { FieldIdentity.of($0).stored.entries }
    #expect(entries.starts(with: ["handle: String", "slug: String", "color: Optional<String>", "mail: String"]))
    #expect(schema.uniqueIndexes == "(slug)")
    #expect(try await labelled.where(\.handle == "Ada").count() == 1)
    if RuntimeImitation.current != .otherLayout { #expect(schema.warnings.isEmpty) }
  }

  @Test func `an index without a name is reported once, with the remedy`() async throws {
    let log = LogLines()
    let node = try runningNode(log: log)
    defer { node.stop() }
    _ = node.keyspace.records(Unlabelled.self)
    _ = node.keyspace.records(Unlabelled.self)
    try await waitUntil("the warning") { !log.containing("'tags.computed1'").isEmpty }
    #expect(log.containing(".named(").count == 1)
  }

  @Test func `a wrong name does not lead a query to another property`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let records = node.keyspace.records(Mislabelled.self)
    try await records.insert(Mislabelled(id: 1, title: "ada", owner: "bob"))
    #expect(try await records.where(\.owner == "ada").all().isEmpty)
    #expect(RecordSchema<Mislabelled>.shared.warnings.first?.contains("'owner' to the property 'title'") == true)
  }

  @Test func `names that do not fit their fields are refused`() throws {
    func problem<Value: Record>(_ type: Value.Type) -> String? where Value.ID == Int {
      #expect(throws: TernError.self) { try RecordSchema<Value>.shared.key(1) }?.message
    }
    #expect(problem(TooFewNames.self)?.contains("2 fields and 1 names") == true)
    #expect(problem(OneNameTwice.self)?.contains("two fields with the name 'a'") == true)
    #expect(problem(NameWithComma.self)?.contains("'a, b'") == true)
  }

  @Test func `the layout of key paths is recognized, unless another is imitated`() {
    #expect(KeyPathLayout.isKnown == (RuntimeImitation.current != .otherLayout))
  }
}
