import Foundation
import Tern
import TernTesting
import Testing

/// Its decoder takes the first type that fits.
private enum Cell: Codable, Equatable {
  case empty
  case bool(Bool)
  case date(Date)
  case int(Int)
  case real(Double)
  case string(String)
  case list([Cell])
  case table([String: Cell])

  init(from decoder: any Decoder) throws {
    let container = try decoder.singleValueContainer()
    func read<Value: Decodable>(_ make: (Value) -> Cell) -> Cell? { (try? container.decode(Value.self)).map(make) }
    let fitting = [
      read(Cell.bool), read(Cell.date), read(Cell.int), read(Cell.real), read(Cell.string), read(Cell.list),
      read(Cell.table),
    ]
    self = fitting.compactMap { $0 }.first ?? .empty
  }

  func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    guard let content = Mirror(reflecting: self).children.first?.value as? any Encodable else {
      return try container.encodeNil()
    }
    try container.encode(content)
  }
}

private struct Repeat<Value: Codable & Sendable>: CustomCommand {
  static var name: String { "TEST.REPEAT" }
  var value: Value
  func run(_ db: borrowing Writer) -> Value { value }
}

@Suite struct ExactFormTests {
  private func expectUnchanged<Value: Codable & Sendable>(_ values: [Value]) async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    cluster.register(Repeat<Value>.self)
    for (number, value) in values.enumerated() {
      for instance in cluster.instances {
        let store = instance.keyspace
        let results: [Value] = [
          try await store.transaction(once: "closure \(number)") { _ in value },
          try await store.run(Repeat(value: value)),
          try await store.run(Repeat(value: value), once: "command \(number)"),
        ]
        #expect("\(results)" == "\([value, value, value])")
      }
    }
  }

  @Test func `a type that tries several forms is the same on every instance and in a repeated call`() async throws {
    let cells: [Cell] = [
      .empty, .bool(true), .int(0), .int(7), .real(1), .real(2.5), .string(""), .string("7"), .string("true"),
      .string("[]"),
      .date(Date(timeIntervalSince1970: 86400)), .table(["a": .int(7)]),
    ]
    try await expectUnchanged(cells + [.list(cells)])
  }

  @Test func `nil in a generic argument is not an empty text`() async throws {
    try await expectUnchanged([nil, "", "a"] as [String?])
  }

  @Test func `unusual numbers stay as they are`() async throws {
    try await expectUnchanged([-0.0, .infinity, .nan, .leastNonzeroMagnitude, 1e17, 0.1 + 0.2] as [Double])
  }

  @Test func `a result that was never misread keeps the form that older releases store`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    try await node.keyspace.transaction(once: "a") { _ in [Cell.bool(true), .string("x")] }
    #expect(try node.standalone().get("__tern:once:a", as: String.self)?.contains(":*2\r\n:1\r\n$1\r\nx\r\n") == true)
  }
}
