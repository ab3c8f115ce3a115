import Testing

@testable import Tern

/// A new type of keys for each `Tag`.
private enum Keys<Tag>: CodingKey { case number, next }

/// Reads `{"number":…,"next":{…}}` with another type of keys at each level, and keeps every third container.
private struct Ladder: Decodable {
  var numbers: [Int] = []
  var kept: [() throws -> Int] = []

  init(from decoder: any Decoder) throws { try climb(decoder, Int.self) }

  private mutating func climb<Tag>(_ decoder: any Decoder, _ tag: Tag.Type) throws {
    let fields = try decoder.container(keyedBy: Keys<Tag>.self)
    if fields.contains(.next) { try climb(fields.superDecoder(forKey: .next), [Tag].self) }
    let number = try fields.decode(Int.self, forKey: .number)
    numbers.append(number)
    if number % 3 == 0 { kept.append { try fields.decode(Int.self, forKey: .number) } }
  }

  /// The first number is the innermost.
  static func text(of numbers: [Int]) -> String {
    numbers.reduce("") { #"{"number":\#($1)"# + ($0.isEmpty ? "}" : #","next":\#($0)}"#) }
  }
}

@Suite struct ContainerCacheTests {
  @Test func `objects with the same keys share a container`() throws {
    final class Probe: Decodable {
      weak var storage: AnyObject?
      init(from decoder: any Decoder) throws {
        storage = Mirror(reflecting: try decoder.container(keyedBy: Keys<Probe>.self)).children.first.map {
          $0.value as AnyObject
        }
      }
    }
    struct Pair: Decodable {
      var isShared: Bool
      init(from decoder: any Decoder) throws {
        let probes = try [Probe](from: decoder)
        isShared = probes[0].storage != nil && probes[0].storage === probes[1].storage
      }
    }
    #expect(try read(Pair.self, json: "[{},{}]").isShared)
  }

  @Test(arguments: [2, 63, 64, 65, 80]) func `kept containers read their own objects, however many types there are`(
    depth: Int
  ) throws {
    let keepingNone = (0..<depth).map { 3 * $0 + 1 }
    var ladders: [Ladder] = []
    for numbers in [keepingNone, Array(0..<depth), keepingNone, Array(100..<100 + depth), keepingNone] {
      ladders.append(try read(Ladder.self, json: Ladder.text(of: numbers)))
      #expect(ladders.last?.numbers == numbers)
      // Other keys replace some in a full cache.
      #expect(try read([String: [String: Int]].self, json: #"{"a":{"b":1}}"#) == ["a": ["b": 1]])
    }
    for ladder in ladders { #expect(try ladder.kept.map { try $0() } == ladder.numbers.filter { $0 % 3 == 0 }) }
  }

  @Test func `an element does not take the container that an earlier one has kept`() throws {
    let ladders = try read(
      [Ladder].self, json: "[" + (1...9).map { Ladder.text(of: [$0]) }.joined(separator: ",") + "]")
    #expect(try ladders.flatMap(\.kept).map { try $0() } == [3, 6, 9])
  }
}
