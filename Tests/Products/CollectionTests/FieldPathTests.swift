import TestSupport
import Testing

@testable import Tern

private struct Place: Codable { var floor = 0, city = "Oslo" }

// Swift takes the key paths of `sender`, `subject` and `id` for equal, as each is the first getter of its protocol.
private protocol Sent: Record {
  var sender: String { get }
  var place: Place { get set }
  var length: Int { get }
}

private protocol Titled: Record { var subject: String { get } }

extension Sent {
  var rank: Int { 0 }
  static var senderPath: KeyPath<Self, String> { \.sender }
  static var foldedCityPath: KeyPath<Self, FoldedText> { \.place.city.folded }
  static var lengthPath: KeyPath<Self, Int> { \.length }
  static var rankPath: KeyPath<Self, Int> { \.rank }
  static var idPath: KeyPath<Self, ID> { \.id }
}

extension Titled {
  static var subjectPath: KeyPath<Self, String> { \.subject }
}

private struct Postcard: Sent, Titled {
  var code: String, sender: String, subject: String, place = Place(), rank = 1
  var id: String { code }
  var length: Int { subject.count }
  static let indexes = [
    index(senderPath, \.id), index(subjectPath), index(\.place.city.folded), index(\.length), index(\.rank),
    unique(\.sender, \.rank),
  ]
}

@Suite(.timeLimit(.minutes(5))) struct FieldPathTests {
  private func cards(on node: Node) async throws -> TernRecords<Postcard> {
    let cards = node.keyspace.records(Postcard.self)
    try await cards.insert(Postcard(code: "1", sender: "ada", subject: "bob"))
    try await cards.insert(Postcard(code: "2", sender: "bob", subject: "hello", place: Place(city: "Rome")))
    return cards
  }

  @Test func `an index serves its property under every key path, and no other property`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let cards = try await cards(on: node)
    func check(
      _ condition: RecordCondition<Postcard>, finds id: String, sourceLocation: SourceLocation = #_sourceLocation
    ) async throws {
      let query = cards.where(condition)
      #expect(try await query.all().map(\.id) == [id], sourceLocation: sourceLocation)
      if Build.namesGetters { #expect(try await !query.explain().scans, sourceLocation: sourceLocation) }
    }
    for path in [Postcard.senderPath, \.sender] { try await check(path == "bob", finds: "2") }
    for path in [Postcard.subjectPath, \.subject] { try await check(path == "bob", finds: "1") }
    for path in [Postcard.idPath, \.id] { try await check(path == "2", finds: "2") }
    try await check(Postcard.foldedCityPath == "ROME", finds: "2")
    try await check(Postcard.lengthPath == 3, finds: "1")
    try await check(Postcard.senderPath == "ada" && Postcard.subjectPath == "bob", finds: "1")
    guard Build.namesGetters else { return }
    #expect(try await !cards.where(\.sender == "ada").order(by: \.id).explain(limit: 1).sorts)
    #expect(try await !cards.where(Postcard.senderPath == "ada").order(by: \.rank).explain(limit: 1).sorts)
    let cursor = try await cards.order(by: \.subject).page(1).next
    #expect(try await cards.where(\.rank > 0).order(by: Postcard.subjectPath).page(1, after: cursor).map(\.id) == ["2"])
  }

  @Test func `a property of an extension is not taken for the stored one with its name`() async throws {
    let log = LogLines()
    let node = try runningNode(log: log)
    defer { node.stop() }
    #expect(try await cards(on: node).where(Postcard.rankPath == 0).count() == 2)
    guard Build.namesGetters else { return }
    try await waitUntil("the warning") { !log.containing("its 'rank' may be another property").isEmpty }
  }

  @Test(.enabled(if: Build.namesGetters))
  func `only the entries of a computed property depend on the build`() {
    #expect(FieldIdentity.of(Postcard.senderPath).entries == "sender: String")
    #expect(FieldIdentity.of(Postcard.foldedCityPath).entries == "place.city.folded: FoldedText")
    #expect(
      FieldIdentity.of(Postcard.lengthPath).entries != "length: Int"
        && FieldIdentity.of(Postcard.rankPath).entries != "rank: Int")
  }

  @Test func `only structs are searched for stored properties`() {
    let owners: [Any.Type] = [Place.self, Place?.self, (any Error).self, LogLines.self]
    let found = owners.map { Reflection.type(ofStoredProperty: "city", in: $0) != nil }
    #expect(found == [true, false, false, false])
  }

  @Test(.enabled(if: RuntimeImitation.current != .otherLayout))
  func `the getters in a key path are found, whatever precedes them`() {
    let paths: [(path: AnyKeyPath, getters: Int, requirements: Int)] = [
      (\Postcard.self, 0, 0), (\Postcard.place.city, 0, 0), (\Postcard.length, 1, 0), (Postcard.foldedCityPath, 2, 1),
      ((\[Postcard].[0]).appending(path: Postcard.senderPath), 2, 1),
      ((\[Int8: Postcard].[1]!).appending(path: Postcard.foldedCityPath), 3, 1),
    ]
    for (path, getters, requirements) in paths {
      #expect(KeyPathLayout.getters(in: path)?.count == getters, "\(path)")
      #expect(KeyPathLayout.getters(in: path)?.count(where: \.isRequirement) == requirements, "\(path)")
    }
  }
}
