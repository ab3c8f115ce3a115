import Foundation
import Testing

@testable import Tern

private enum Color: String, Codable { case red, green }

private enum Payment: Codable {
  case cash
  case card(number: String, fee: Double?)
}

private struct BuyerV1: Codable { var name: String }

private struct Buyer: Versioned {
  static let version: Int = 2
  var names: [String]
  init(migrating old: BuyerV1) { names = [old.name] }
}

private struct Purchase: Codable {
  var id: Int
  var placed: Date
  var color: Color?
  var payment: Payment
  @Default var deliveryInstructions: String = "none"
  var buyer: Buyer?
  var prices: [String: Double]
  var parts: [Purchase]

  static func text(_ random: inout RandomJSON, depth: Int) -> String {
    let card: String = random.record(["number": random.string(), "fee": random.real()])
    let current: String = random.record([
      "names": random.array { $0.string() }, "tern:version": random.pick(["2", "2", "2", "3"]),
    ])
    return random.record([
      "id": random.digits(max: 19), "placed": "\"2025-03-\(10 + random.below(20))T12:00:00.\(random.below(999))Z\"",
      "color": random.pick(["null", #""red""#, #""gr\u0065en""#]),
      "payment": random.pick([#"{"cash":{}}"#, #"{"card":\#(card)}"#]),
      "deliveryInstructions": random.string(), "buyer": random.pick(["null", #"{"name":"Ada"}"#, current]),
      "prices": random.object(random.list(max: 3) { ($0.pick(RandomJSON.names), $0.real()) }),
      "parts": depth > 0 ? random.array { text(&$0, depth: depth - 1) } : "[]",
    ])
  }
}

/// Reads its own field after the nested one, with the same type of keys.
private struct Chain: Codable, Equatable {
  var rest: [Chain]
  var number: Int

  init(from first: Int, length: Int) {
    rest = length > 1 ? [Chain(from: first + 1, length: length - 1)] : []
    number = first
  }
}

/// Holds JSON in a string, and so calls the decoder from within the decoder.
private struct Envelope: Decodable {
  var levels: [Int]

  init(from decoder: any Decoder) throws {
    let fields: KeyedDecodingContainer<JSONKey> = try decoder.container(keyedBy: JSONKey.self)
    let inner: String? = try fields.decodeIfPresent(String.self, forKey: JSONKey(stringValue: "inner"))
    levels = try inner.map { try read(Envelope.self, json: $0).levels } ?? []
    levels.append(try fields.decode(Int.self, forKey: JSONKey(stringValue: "level")))
  }
}

private struct Keeper: Decodable {
  var fields: KeyedDecodingContainer<JSONKey>?
  weak var document: JSONDocument?

  init(from decoder: any Decoder) throws {
    fields = try decoder.container(keyedBy: JSONKey.self)
    document = (decoder as? JSONReader)?.document
  }
}

/// Decodes each element on another thread.
private struct Parallel: Decodable {
  init(from decoder: any Decoder) throws {
    var elements: any UnkeyedDecodingContainer = try decoder.unkeyedContainer()
    nonisolated(unsafe) let parts: [any Decoder] = try (0..<elements.count!).map { _ in try elements.superDecoder() }
    DispatchQueue.concurrentPerform(iterations: parts.count) { index in
      #expect((try? Chain(from: parts[index])) == Chain(from: index, length: 3))
    }
  }
}

@Suite struct PooledDecoderTests {
  /// All that a caller or the type can observe.
  private func answers<Value: Decodable>(_ type: Value.Type, _ bytes: [UInt8], seed: UInt64, isReference: Bool)
    -> [String]
  {
    let script = DecodingScript(seed: ~seed)
    func decode(_ text: UnsafeRawBufferPointer) throws -> String {
      let value: Value
      var hasUnknownFields: Bool = false
      if isReference {
        let document = try ReferenceDocument(text)
        value = try document.root(type)
        hasUnknownFields = document.hasUnknownFields(in: 0)
      } else {
        value = try RecordJSON.decode(type, from: text, hasUnknownFields: &hasUnknownFields)
      }
      return "accepted \(hasUnknownFields) \(try (value as? any Encodable).map { try json($0) } ?? "")"
    }
    DecodingScript.$current.withValue(script) {
      script.note { try bytes.withUnsafeBytes(decode) }
      // This would overwrite a document that has gone back to the pool too early.
      _ = try? read([String: Int].self, json: #"{"x":1,"y":2}"#)
      script.makePostponedCalls()
    }
    return script.answers
  }

  private func compare(_ type: (some Decodable).Type, seeds: UInt64, text: (inout RandomJSON) -> String) throws {
    var accepted: UInt64 = 0
    for seed in 0..<seeds {
      var random = RandomJSON(seed: seed)
      let bytes: [UInt8] = random.bytes(of: text(&random))
      let expected: [String] = answers(type, bytes, seed: seed, isReference: true)
      try #require(
        answers(type, bytes, seed: seed, isReference: false) == expected,
        "seed \(seed): \(String(decoding: bytes, as: UTF8.self))")
      if expected.contains(where: { $0.hasPrefix("accepted") }) { accepted += 1 }
    }
    #expect((seeds / 4..<seeds).contains(accepted))
  }

  @Test func `random types get the answers and errors of the reference`() throws {
    try compare(RandomType.self, seeds: 1500) { $0.value(depth: 3) }
  }

  @Test func `synthesized types get the values and errors of the reference`() throws {
    try compare(Purchase.self, seeds: 400) { Purchase.text(&$0, depth: 1) }
    try compare([Double].self, seeds: 1000) { $0.array { $0.real() } }
    try compare([String].self, seeds: 1000) { $0.array { $0.string() } }
  }

  @Test(arguments: ["", #","\u00e9":0"#]) func `a plan tells keys with the same beginning apart`(extra: String) throws {
    struct Similar: Decodable, Equatable {
      var a: Int, ab: Int, shipping: Int, shippingFee: Int, shippingTax: Int, shippingDay: Int?
    }
    let json = Array(#"{"shippingTax":5,"shippingFee":4,"shipping":3,"ab":2,"a":1,"":9\#(extra)}"#.utf8)
    for _ in 0..<2 {
      let found = try json.withUnsafeBytes { try RecordJSON.decode(Similar.self, from: $0) }
      #expect(found == Similar(a: 1, ab: 2, shipping: 3, shippingFee: 4, shippingTax: 5, shippingDay: nil))
    }
  }

  @Test func `a document stays in the pool if the type keeps nothing`() throws {
    struct Observer: Decodable {
      weak var document: JSONDocument?
      init(from decoder: any Decoder) throws { document = try Keeper(from: decoder).document }
    }
    // A test on another thread may share the slot, and take the document away.
    #expect(try (0..<100).contains { _ in try read(Observer.self, json: "{}").document != nil })
  }

  @Test func `types that share their keys have their own defaults`() throws {
    enum Keys: CodingKey { case size }
    struct Small: Decodable {
      typealias CodingKeys = Keys
      @Default var size: Int = 1
    }
    struct Large: Decodable {
      typealias CodingKeys = Keys
      @Default var size: Int = 2
    }
    #expect(try read(Small.self, json: "{}").size == 1)
    #expect(try read(Large.self, json: "{}").size == 2)
  }

  @Test func `a kept container reads its own text, and frees it in the end`() throws {
    var keepers: [Keeper] = try (0..<3).map { try read(Keeper.self, json: #"{"a":\#($0)}"#) }
    for index in keepers.indices {
      #expect(try keepers[index].fields?.decode(Int.self, forKey: JSONKey(stringValue: "a")) == index)
      #expect(keepers[index].document != nil)
      keepers[index].fields = nil
      #expect(keepers[index].document == nil)
    }
  }

  @Test func `a type can call the decoder while it is being decoded`() throws {
    var text: String = #"{"level":0}"#
    for level in 1..<8 { text = #"{"inner":\#(try json(text)),"level":\#(level)}"# }
    #expect(try read(Envelope.self, json: text).levels == Array(0..<8))
  }

  @Test func `a type can decode its parts on several threads`() throws {
    _ = try read(Parallel.self, json: json((0..<2000).map { Chain(from: $0, length: 3) }))
  }

  @Test func `threads with small stacks code shallow and deep values at once`() async {
    let results = AsyncStream<Bool> { results in
      for number in 0..<32 {
        let chains: [Chain] = ([250] + (0..<24).map { 1 + $0 % 12 }).map { Chain(from: number * 1000, length: $0) }
        let thread = Thread {
          results.yield(
            chains.allSatisfy { chain in (try? json(read(Chain.self, json: json(chain))) == json(chain)) ?? false })
        }
        thread.stackSize = 128 << 10
        thread.start()
      }
    }
    for await isEqual in results.prefix(32) { #expect(isEqual) }
  }
}
