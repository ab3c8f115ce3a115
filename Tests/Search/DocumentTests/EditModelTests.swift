import TestSupport
import Testing

@testable import TernDocuments
@testable import TernEngine

/// A plain JSON value. The names of an array are empty.
private struct Model {
  /// `[`, `{`, or the whole text of a scalar.
  var head: String
  var children: [(name: String, value: Model)] = []

  var isContainer: Bool { head == "[" || head == "{" }

  func text(blank: String = "") -> String {
    guard isContainer else { return head }
    let parts: [String] = children.map {
      (head == "{" ? "\"\($0.name)\"\(blank):" : "") + blank + $0.value.text(blank: blank)
    }
    return head + parts.joined(separator: blank + ",") + (head == "{" ? "}" : "]")
  }

  /// With about `size` values; a few strings and names are long.
  static func random(_ random: inout SplitMix64, size: Int) -> Model {
    guard size > 1 else {
      if random.upTo(60) == 0 { return Model(head: "\"" + repeated(#"é\"]"#, random.upTo(900)) + "\"") }
      return Model(
        head: ["null", "true", "-12", "0.25", #""a,}\\""#, "\"\(repeated("x", 90))\"", "[", "{"][random.upTo(8)])
    }
    var (model, left): (Model, Int) = (Model(head: random.upTo(2) == 0 ? "[" : "{"), size - 1)
    while left > 0 {
      let part: Int = random.upTo(40) == 0 ? 1 + random.upTo(left) / 2 : 1
      model.children.append(
        ("k\(left)" + (random.upTo(300) == 0 ? repeated("n", 3500) : ""), .random(&random, size: part)))
      left -= part
    }
    return model
  }

  mutating func merge(_ patch: Model) {
    guard patch.head == "{" else {
      self = patch
      return
    }
    if head != "{" { self = Model(head: "{") }
    for (name, value) in patch.children {
      if !children.contains(where: { $0.name == name }) { children.append((name, Model(head: "null"))) }
      guard let index: Int = children.firstIndex(where: { $0.name == name }) else { continue }
      if value.head == "null" { children.remove(at: index) } else { children[index].value.merge(value) }
    }
  }

  /// Makes a random change here or below, and returns its command without the key.
  mutating func change(_ random: inout SplitMix64, path: String) -> [String] {
    let index: Int = random.upTo(max(1, children.count))
    func step(_ index: Int) -> String { path + (head == "[" ? "[\(index)]" : ".\(children[index].name)") }
    if random.upTo(2) == 0,
      let inner: Int = children.indices.dropFirst(index).first(where: {
        children[$0].value.head.utf8.count > 99 || !children[$0].value.children.isEmpty
      })
    {
      let path: String = step(inner)
      return children[inner].value.change(&random, path: path)
    }
    guard isContainer else {
      head = String(head.dropLast()) + repeated(#"\n"#, 300) + "\""
      return ["JSON.STRAPPEND", path, "\"" + repeated(#"\n"#, 300) + "\""]
    }
    let new: Model = .random(&random, size: random.upTo(8) == 0 ? random.upTo(150) : 1)
    switch children.isEmpty ? 0 : random.upTo(6) {
    case 0 where head == "{", 1 where head == "{":
      children.append(("n\(random.next())", new))
      return [random.upTo(2) == 0 ? "JSON.SET" : "JSON.MSET", step(children.count - 1), new.text(blank: " ")]
    case 0, 1:
      let count: Int = 1 + random.upTo(new.children.isEmpty ? 70 : 2)
      children.insert(contentsOf: Array(repeating: ("", new), count: count), at: index)
      return ["JSON.ARRINSERT", path, "\(index)"] + Array(repeating: new.text(), count: count)
    case 2:
      children[index].value = new
      return [random.upTo(2) == 0 ? "JSON.SET" : "JSON.MSET", step(index), new.text(blank: "\n")]
    case 3:
      children[index].value.merge(new)
      return ["JSON.MERGE", step(index), new.text()]
    case 4 where head == "[":
      let (first, last): (Int, Int) = (index / 4, children.count - 1 - random.upTo(children.count) / 4)
      children = Array(children[first...last])
      return ["JSON.ARRTRIM", path, "\(first)", "\(last)"]
    default:
      let range: Range<Int> = index..<min(children.count, index + 1 + random.upTo(12))
      defer { children.removeSubrange(range) }
      return [
        "JSON.DEL",
        path + "[" + range.map { head == "[" ? "\($0)" : "'\(children[$0].name)'" }.joined(separator: ",") + "]",
      ]
    }
  }
}

struct EditModelTests {
  private func text(of items: [ValueItem]) -> String {
    String(
      decoding: items.flatMap { item -> [UInt8] in if case .piece(let bytes) = item { bytes } else { [] } },
      as: UTF8.self)
  }

  /// A random path must find the same in the stored trees as in one long text.
  private func compareLayouts(_ test: DocumentEngine, _ model: Model, _ random: inout SplitMix64) {
    let segments: [String] = [
      ".*", "..k3", "[-2]", "[70:1:-9]", "[1::33]", "[?length(@)>90]", "[?@==$[0]]", "[?@<'b']", "..[?@.k1]", ".k40",
    ]
    let path: String = "$" + (0...random.upTo(2)).map { _ in segments[random.upTo(segments.count)] }.joined()
    var matches: [String] = []
    _ = Array(model.text().utf8).withUnsafeBytes {
      JSONView.with(text: $0) { document in
        try? Array(path.utf8).withUnsafeBytes { try JSONPath($0) }.forEachMatch(in: document) {
          matches.append(String(decoding: $0.text, as: UTF8.self))
          return true
        }
      }
    }
    #expect(test.ask("JSON.GET d \(path)") == "[" + matches.joined(separator: ",") + "]", "\(path)")
  }

  @Test(arguments: testSeeds(1...4))
  func `random edits agree with a plain model, under snapshots and rollbacks, and leak nothing`(seed: UInt64) {
    var random: SplitMix64 = SplitMix64(seed: seed)
    let test: DocumentEngine = DocumentEngine()
    test.expect(["JSON.SET d $ 1": "OK", "DEL d": "1"])
    let empty: Int = test.settledBytes
    var model: Model = .random(&random, size: [5, 60, 400, 900][Int(seed % 4)])
    test.send(["JSON.SET", "d", "$", model.text(blank: "\t")])
    for _ in 0..<8 {
      let (snapshot, saved): (Snapshot?, String) = (random.upTo(3) > 0 ? test.engine.takeSnapshot() : nil, model.text())
      for _ in 0..<15 {
        let before: Model = model
        var command: [String] = model.change(&random, path: "$")
        command.insert("d", at: 1)
        if random.upTo(8) == 0 {
          let script: String =
            "#!lua flags=tern-undo-on-error\nredis.call(unpack(ARGV)) redis.call('JSON.DEL', 'd') error('no')"
          test.send(["EVAL", script, "0"] + command)
          model = before
        } else {
          #expect(!test.send(command).hasPrefix("E"))
        }
      }
      guard test.ask("JSON.GET d") == model.text() else {
        _ = Issue.record("the texts differ")
        return
      }
      guard let snapshot else { continue }
      let items: [ValueItem] = DocumentEngine.items(in: snapshot)
      #expect(items.first == .string(count: saved.utf8.count) && text(of: items) == saved)
      test.engine.release(snapshot)
    }
    for _ in 0..<6 { compareLayouts(test, model, &random) }
    test.expect(["COPY d c": "1", "DEL d": "1"])
    _ = test.settledBytes
    #expect(test.ask("JSON.GET c") == model.text())
    test.ask("DEL c")
    #expect(test.settledBytes == empty)
  }

  @Test func `a tree of three levels shrinks and loads again`() throws {
    let test: DocumentEngine = DocumentEngine()
    func object(_ numbers: some Sequence<Int>) -> String {
      "{" + numbers.map { "\"k\($0)\":\($0)" }.joined(separator: ",") + "}"
    }
    test.expect([
      "JSON.SET d $ \(object(0..<4500))": "OK", "JSON.DEL d $[?@>9&&@<4490]": "4480", "JSON.GET d k4495": "4495",
    ])
    #expect(test.settledBytes < 12_000)
    let snapshot: Snapshot = test.engine.takeSnapshot()
    var loader: any ValueLoader = JSONDocument.loader(in: ValueHeap(test.engine.heap))
    for item in DocumentEngine.items(in: snapshot) { #expect(loader.append(item) == true) }
    #expect(loader.append(.piece([32])) == false)
    let root: ValueBlock? = loader.finish()
    #expect(JSONDocument.view(try #require(root)).text == Array(object(Array(0...9) + Array(4490..<4500)).utf8))
  }
}
