import Foundation
import Tern

/// Stands for any type: a seed decides which calls its `init(from:)` makes.
struct RandomType: Decodable {
  init(from decoder: any Decoder) throws { try DecodingScript.current?.explore(decoder) }
}

/// Makes random calls to a decoder, and records the answers. Only one thread uses it.
final class DecodingScript: @unchecked Sendable {
  private enum PlainKey: CodingKey { case a, b, id, abcdefgh, abcdefghi, abcdefghijklmnop }

  private enum PayloadKey: CodingKey {
    case named(String)

    init(stringValue: String) { self = .named(stringValue) }
    init?(intValue: Int) { nil }
    var intValue: Int? { nil }
    var stringValue: String {
      switch self {
      case .named(let name): name
      }
    }
  }

  /// As small as an enum without payloads.
  private struct ByteKey: CodingKey {
    let position: UInt8

    init?(stringValue: String) {
      guard let found = RandomJSON.names.firstIndex(of: stringValue) else { return nil }
      position = UInt8(found)
    }
    init?(intValue: Int) { nil }
    var intValue: Int? { nil }
    var stringValue: String { RandomJSON.names[Int(position)] }
  }

  @TaskLocal static var current: DecodingScript?

  private(set) var answers: [String] = []
  private var random: RandomJSON
  private var callsLeft: Int = 25
  /// Calls to decoders and containers that were kept.
  private var postponed: [() throws -> Void] = []

  init(seed: UInt64) { random = RandomJSON(seed: seed) }

  /// Records a result or an error.
  func note(_ call: () throws -> Any?) {
    do { answers.append(try call().map { "\($0)" } ?? "nil") } catch {
      let kind: String =
        switch error as? DecodingError {
        case .typeMismatch(let type, _): "mismatch of \(type)"
        case .valueNotFound(let type, _): type is any Decoder.Type ? "no decoder" : "no \(type)"
        case .keyNotFound: "no key"
        default: "other"
        }
      answers.append("error, \(kind): \(RecordJSON.explain(error))")
    }
  }

  func makePostponedCalls() {
    callsLeft = 10
    while let call = postponed.popLast() { note(call) }
  }

  func explore(_ decoder: any Decoder) throws {
    answers.append(decoder.codingPath.map(\.stringValue).joined(separator: "/"))
    postponeSometimes { try self.explore(decoder) }
    if var elements = try? decoder.unkeyedContainer() { return explore(&elements) }
    let single: any SingleValueDecodingContainer = try decoder.singleValueContainer()
    answers += [
      (try? single.decode(String.self)) ?? "-", (try? single.decode(Int.self).description) ?? "-",
      (try? single.decode(Double.self).description) ?? "-",
    ]
    for _ in 0...random.below(2) {
      switch random.below(4) {
      case 0: explore(try decoder.container(keyedBy: PlainKey.self))
      case 1: explore(try decoder.container(keyedBy: ByteKey.self))
      default: explore(try decoder.container(keyedBy: PayloadKey.self))
      }
    }
  }

  private func explore<Key>(_ fields: KeyedDecodingContainer<Key>) {
    postponeSometimes { self.explore(fields) }
    let present: [Key] = fields.allKeys
    answers += present.map(\.stringValue)
    for _ in 0...present.count + 1 where takeCall() {
      let key: Key? =
        present.isEmpty || random.below(3) == 0 ? Key(stringValue: random.pick(RandomJSON.names)) : random.pick(present)
      guard let key else { continue }
      note {
        switch random.below(14) {
        case 0: fields.contains(key)
        case 1: try fields.decodeNil(forKey: key)
        case 2: try fields.decode(String.self, forKey: key)
        case 3: try fields.decodeIfPresent(Int.self, forKey: key)
        case 4, 5: try fields.decode(anyType(), forKey: key) as any Decodable
        case 6: explore(try fields.nestedContainer(keyedBy: Key.self, forKey: key))
        case 7: try fields.nestedUnkeyedContainer(forKey: key).count
        case 8: try explore(random.below(2) == 0 ? fields.superDecoder() : fields.superDecoder(forKey: key))
        default: try fields.decodeIfPresent(RandomType.self, forKey: key) != nil
        }
      }
    }
  }

  private func explore(_ elements: inout any UnkeyedDecodingContainer) {
    for _ in 0...(elements.count ?? 0) where takeCall() {
      note {
        switch random.below(5) {
        case 0: try elements.decodeNil()
        case 1: try elements.decode(anyType()) as any Decodable
        case 2: explore(try elements.nestedContainer(keyedBy: PayloadKey.self))
        default: try explore(elements.superDecoder())
        }
      }
      answers.append("\(elements.currentIndex) \(elements.isAtEnd)")
    }
  }

  private func anyType() -> any Decodable.Type {
    random.pick([
      Bool.self, Int16.self, UInt64.self, Int128.self, Float.self, Date.self, Double?.self, [Int].self, [String].self,
      [RandomType?].self,
    ])
  }

  private func takeCall() -> Bool {
    callsLeft -= 1
    return callsLeft >= 0
  }

  private func postponeSometimes(_ call: @escaping () throws -> Void) {
    if random.below(25) == 0 { postponed.append(call) }
  }
}
