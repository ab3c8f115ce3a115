import Foundation
import Tern
import Testing

private struct Options: Codable, Equatable {
  @Default var size = 1
  @Default var depth = 2
}

/// Its keys are renamed and reordered, and its initial values create fields of other types.
private struct Tangled<Extra: Codable & Equatable & Sendable>: Codable, Equatable {
  @Default var first = 10
  var plain: Options? = Options(size: 5, depth: 6)
  @Default var skipped = 15
  @Default var options = Options(size: 7, depth: 8)
  @Default var second = 20
  @Default var extras: [Extra] = []
  @Default var note: String? = "none"
  var children: [Tangled]?

  enum CodingKeys: String, CodingKey {
    case second = "first"
    case children, note, extras, options, plain
    case first = "1st"
  }
}

private class Base: Codable { @Default var kind = "base" }

private final class Derived: Base {
  @Default var name = "derived"
  enum CodingKeys: CodingKey { case name }
  required init(from decoder: any Decoder) throws {
    _name = try decoder.container(keyedBy: CodingKeys.self).decode(Default<String>.self, forKey: .name)
    try super.init(from: decoder)
  }
}

private struct Line: Codable, Equatable {
  var id: Int?
  var count: Int
}

private struct Order: Codable, Equatable {
  var note: String?
  var main: Line?
  var lines: [Line]?
  var byName: [String: Line]?
  var total: Int?
}

private struct UserV1: Codable, Equatable { var name: String }

private struct UserV2: Versioned, Equatable {
  static let version = 2
  var names: [String]
  @Default var age = "0"
  init(migrating old: UserV1) { names = [old.name] }
}

private struct UserV3: Versioned, Equatable {
  static let version = 3
  var names: [String]
  var age: Int?
  init(migrating old: UserV2) { (names, age) = (old.names, Int(old.age)) }
}

@Suite struct EvolvingTests {
  private func updated<Value: Codable>(_ type: Value.Type, _ old: String, _ change: (inout Value) -> Void) throws
    -> String
  {
    var value: Value = try read(type, json: old)
    change(&value)
    return String(
      decoding: try Array(old.utf8).withUnsafeBytes { try RecordJSON.encode(value, replacing: $0) }, as: UTF8.self)
  }

  @Test func `a missing field gets its own initial value`() throws {
    let value: Tangled<Int> = try read(
      Tangled<Int>.self, json: #"{"children":[{"first":1,"options":{"size":3}}],"1st":2,"note":null}"#)
    let child: Tangled<Int> = Tangled(plain: nil, options: Options(size: 3), second: 1)
    #expect(value == Tangled(first: 2, plain: nil, note: nil, children: [child]))
    #expect(try read(Tangled<String>.self, json: "{}") == Tangled(plain: nil))
    #expect(try json(Options()) == #"{"depth":2,"size":1}"#)
    let derived: Derived = try read(Derived.self, json: "{}")
    #expect(derived.name == "derived" && derived.kind == "base")
  }

  @Test func `threads that learn defaults at once get the same ones`() async throws {
    struct Local: Codable, Equatable {
      @Default var a = 1
      @Default var b = 2
    }
    try await withThrowingTaskGroup(of: Local.self) { group in
      for number in 0..<32 {
        group.addTask {
          _ = Local(a: number, b: number)
          return try read(Local.self, json: "{}")
        }
      }
      for try await value in group { #expect(value == Local()) }
    }
  }

  @Test func `a missing field without a usable default is an error that says what to write`() {
    struct Plain: Codable { var priority = 3 }
    struct Random: Codable { @Default var id = UUID() }
    struct Bare: Codable {
      @Default var a: Int
      @Default var b = 2
    }
    #expect(
      problem([Plain].self, json: "[{}]")
        == "[0].priority: the field is missing. If it is new, make it optional or write `@Default var priority = …`")
    struct Identified: Codable { var id: Int }
    #expect(problem(Identified.self, json: "{}") == "id: the field is missing")
    #expect(problem(Random.self, json: "{}")?.contains("not a constant") == true)
    #expect(problem(Bare.self, json: #"{"b":1}"#)?.contains("Give each @Default an initial value") == true)
  }

  @Test func `unknown fields survive an update, and known ones can be removed`() throws {
    let old: String =
      #"""
      {"byName":{"a":{"count":1,"x":1},"b":{"count":1,"x":2}}, \#
      "main":{"count":1,"id":1,"x":[3]},"new":{"a":null},"note":"n"}
      """#
    let new: String = try updated(Order.self, old) { order in
      (order.note, order.total, order.main) = (nil, 5, Line(count: 2))
      order.byName?["a"] = nil
    }
    #expect(new == #"{"byName":{"b":{"count":1,"x":2}},"main":{"count":2,"x":[3]},"new":{"a":null},"total":5}"#)
    #expect(try updated(Order.self, old) { $0 = Order() } == #"{"new":{"a":null}}"#)
  }

  @Test func `unknown fields stay with their element of an array`() throws {
    let plain: String = #"[{"count":1,"x":"a"},{"count":2,"x":"b"}]"#
    #expect(try updated([Line].self, plain) { $0.reverse() } == #"[{"count":2,"x":"b"},{"count":1,"x":"a"}]"#)
    #expect(try updated([Line].self, plain) { $0[1].count = 7 } == #"[{"count":1,"x":"a"},{"count":7,"x":"b"}]"#)
    #expect(try updated([Line].self, plain) { $0 = [$0[1], Line(count: 9)] } == #"[{"count":2,"x":"b"},{"count":9}]"#)
    let identified: String = #"[{"count":1,"id":1,"x":"a"},{"count":1,"id":2,"x":"b"}]"#
    let changed: [Line] = [Line(id: 3, count: 1), Line(id: 1, count: 5)]
    #expect(
      try updated([Line].self, identified) { $0 = changed } == #"[{"count":1,"id":3},{"count":5,"id":1,"x":"a"}]"#)
  }

  @Test func `migrations run one after the other, and the next write stores the new version`() throws {
    #expect(try json(read([UserV3].self, json: #"[{"name":"a"}]"#)) == #"[{"age":0,"names":["a"],"tern:version":3}]"#)
    #expect(try read(UserV3.self, json: #"{"age":"7","names":[],"tern:version":2}"#).age == 7)
    #expect(
      try updated(UserV3.self, #"{"age":"?","name":"a"}"#) { $0.age = nil } == #"{"names":["a"],"tern:version":3}"#)
    #expect(
      try updated(UserV3.self, #"{"names":[],"tern:version":3,"x":1}"#) { _ in }
        == #"{"names":[],"tern:version":3,"x":1}"#)
    struct Late: Versioned {
      static let version = 4
      init(migrating old: UserV1) {}
    }
    #expect(
      problem(Late.self, json: #"{"name":"a"}"#) == "it has version 1, and the migrations of Late begin at version 3")
    #expect(try read([String: Int].self, json: #"{"tern:version":9}"#) == ["tern:version": 9])
  }

  @Test func `a newer version is refused, even if the type catches the error`() throws {
    struct Lenient: Codable {
      var user: UserV1?
      init(from decoder: any Decoder) throws {
        user = try? decoder.container(keyedBy: CodingKeys.self).decode(UserV1.self, forKey: .user)
      }
    }
    let newer: String = #"{"name":"a","names":[],"tern:version":3}"#
    #expect(code { _ = try read(UserV1.self, json: newer) } == .newerVersion)
    #expect(code { _ = try read(UserV2.self, json: newer) } == .newerVersion)
    #expect(
      problem(Lenient.self, json: #"{"user":\#(newer)}"#)
        == "user has version 3, and this program knows only version 1 and older")
    #expect(
      code { _ = try Array(newer.utf8).withUnsafeBytes { try RecordJSON.encode(UserV1(name: "b"), replacing: $0) } }
        == .newerVersion)
  }

  @Test(arguments: [false, true]) func `updates of a key keep unknown fields and newer versions`(isPlain: Bool)
    async throws
  {
    var configuration: Node.Configuration = Node.Configuration()
    if isPlain { configuration.coder = .plain }
    let node: Node = try started(configuration)
    defer { node.stop() }
    let db = try node.standalone()
    let key: Key<UserV1> = "user"
    try db.set("user", #"{"name":"a","vip":true}"#)
    try db.update(key) { $0?.name += "b" }
    try await node.keyspace.update(key) { $0?.name += "c" }
    #expect(try db.get("user", as: String.self) == #"{"name":"abc","vip":true}"#)
    try db.update(Key<UserV2>("user")) { _ in }
    let error: TernError? = await failure { try await node.keyspace.update(key) { $0 = nil } }
    #expect(error?.code == .newerVersion && error?.message.contains("'user'") == true)
    #expect(try db.get(Key<UserV2>("user"))?.names == ["abc"])
  }

  @Test func `the arguments of a command have defaults and versions`() throws {
    struct Greet: CustomCommand {
      static let name = "TEST.GREET"
      var user: UserV2
      @Default var options = Options(size: 4)
      @Default var mark: String? = "!"
      func run(_ db: borrowing Writer) -> String { "\(user.names) \(options.size) \(mark ?? "nil")" }
    }
    let node: Node = try started()
    defer { node.stop() }
    let data = try node.standalone()
    node.keyspace.register(Greet.self)
    #expect(try data.command("TEST.GREET", #"{"name":"a"}"#).string == #"["a"] 4 !"#)
    #expect(try data.command("TEST.GREET", #"{"name":"a"}"#, "{}").string == #"["a"] 1 !"#)
    let user: UserV2 = UserV2(migrating: UserV1(name: "b"))
    #expect(try Greet(user: user).words().count == 2)
    for mark in [nil, "", "\\", "?"] {
      let words: [Bytes] = try Greet(user: user, mark: mark).words()
      try #require(words.count == 4)
      #expect(try data.command("TEST.GREET", words[1], words[2], words[3]).string == #"["b"] 4 \#(mark ?? "nil")"#)
    }
  }
}
