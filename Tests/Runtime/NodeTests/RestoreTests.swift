import TernEngine
import TernFormats
import Testing

@testable import TernNode

/// RESTORE copies listpacks where it can, and otherwise inserts each element. Both must give what the commands would
/// have built.
@Suite struct RestoreTests {
  private typealias TestNode = DumpTests.TestNode

  private static func ask(_ node: TestNode, _ words: [String]) -> RESPValue? { node.send(words.map { Array($0.utf8) }) }

  private static func texts(_ node: TestNode, _ words: String...) -> [String?]? {
    ask(node, words)?.elements?.map(\.text)
  }

  /// A payload with this body.
  private static func sealed(_ body: [UInt8]) -> [UInt8] {
    var crc = CRC64()
    crc.update(body + [10, 0])
    return body + [10, 0] + withUnsafeBytes(of: crc.value.littleEndian) { Array($0) }
  }

  /// As a string of an RDB. The elements are short strings, even if they could be integers.
  private static func listpack(_ elements: [String]) -> [UInt8] {
    let body: [UInt8] = elements.flatMap { [0x80 | UInt8($0.utf8.count)] + $0.utf8 + [UInt8($0.utf8.count + 1)] }
    let header: [UInt8] = withUnsafeBytes(
      of: (UInt32(body.count + 7).littleEndian, UInt16(elements.count).littleEndian)
    ) {
      $0.prefix(6) + []
    }
    return [0x80] + withUnsafeBytes(of: UInt32(body.count + 7).bigEndian) { Array($0) } + header + body + [0xff]
  }

  @Test(
    arguments: [("-2", "-2"), ("-1", "-2"), ("-2", "-1"), ("-2", "100"), ("500", "500"), ("3", "-2")], [5, 300, 3000])
  func `a list arrives whole, whatever the size of the chunks on both sides`(
    sizes: (source: String, target: String), count: Int
  ) throws {
    let (source, target): (TestNode, TestNode) = (try TestNode(), try TestNode())
    source.send("CONFIG", "SET", "list-max-listpack-size", sizes.source)
    target.send("CONFIG", "SET", "list-max-listpack-size", sizes.target)
    var elements: [String] = (0..<count).map { $0.isMultiple(of: 5) ? "\($0)" : "element \($0)" }
    _ = Self.ask(source, ["RPUSH", "list"] + elements)
    for element in elements { target.send("RPUSH", "built", element) }
    #expect(DumpTests.restore(target, "list", "0", try #require(Self.ask(source, ["DUMP", "list"])?.bytes)) == "OK")
    #expect(target.send("OBJECT", "ENCODING", "list") == target.send("OBJECT", "ENCODING", "built"))
    #expect(target.send("LLEN", "list") == "\(count)")
    for index in stride(from: 0, to: count, by: 97) {
      #expect(target.send("LINDEX", "list", "\(index)") == elements[index])
    }
    target.send("LINSERT", "list", "BEFORE", elements[count / 2], "middle")
    target.send("RPUSH", "list", "last")
    elements.insert("middle", at: count / 2)
    #expect(Self.texts(target, "RPOP", "list", "9999") == (elements + ["last"]).reversed())
  }

  @Test func `a list with a malformed chunk is refused, and leaves no memory behind`() throws {
    let node = try TestNode()
    let chunk: [UInt8] = [2] + Self.listpack((0..<500).map { "element \($0)" })
    var damaged: [UInt8] = chunk
    damaged[damaged.count - 2] += 1
    let before: Int = node.core.engine.usedBytes
    #expect(
      DumpTests.restore(node, "list", "0", Self.sealed([18, 4] + chunk + chunk + chunk + damaged))
        == "ERR Bad data format")
    #expect(
      DumpTests.restore(node, "list", "0", Self.sealed([18, 4] + chunk + chunk + chunk)) == "ERR Bad data format")
    node.core.engine.reclaim(steps: 10_000)
    #expect(node.core.engine.usedBytes == before)
    #expect(DumpTests.restore(node, "list", "0", Self.sealed([18, 3] + chunk + chunk + chunk)) == "OK")
    #expect(node.send("LLEN", "list") == "1500")
  }

  @Test func `small values with duplicates are refused, and unusual ones are rebuilt`() throws {
    let node = try TestNode()
    func restore(_ type: UInt8, _ elements: String...) -> String? {
      DumpTests.restore(node, "key", "0", Self.sealed([type] + Self.listpack(elements)), "REPLACE")
    }
    let (hash, sortedSet, set): (UInt8, UInt8, UInt8) = (16, 17, 20)
    for refused in [
      restore(hash, "a", "x", "a", "y"), restore(hash, "a"), restore(sortedSet, "a", "1.5", "a", "2.5"),
      restore(set, "a", "a"),
    ] {
      #expect(refused == "ERR Bad data format")
    }
    #expect(restore(sortedSet, "b", "2.5", "a", "1.5") == "OK")
    #expect(Self.texts(node, "ZRANGE", "key", "0", "-1") == ["a", "b"])
    #expect(restore(set, "2", "1") == "OK")
    #expect(node.send("OBJECT", "ENCODING", "key") == "intset")
    node.send("CONFIG", "SET", "hash-max-listpack-entries", "1")
    #expect(restore(hash, "a", "x", "b", "y") == "OK")
    #expect(node.send("OBJECT", "ENCODING", "key") == "hashtable")
  }

  @Test func `a large sorted set may come in any order, but without duplicates`() throws {
    let node = try TestNode()
    var random = SplitMix64(seed: 1)
    func restore(_ order: [Int]) -> String? {
      let members: [UInt8] = order.flatMap { number -> [UInt8] in
        [4] + "\(1000 + number)".utf8 + withUnsafeBytes(of: Double(number / 3).bitPattern.littleEndian) { Array($0) }
      }
      let count: [UInt8] = withUnsafeBytes(of: (0x4000 | UInt16(order.count)).bigEndian) { Array($0) }
      return DumpTests.restore(node, "key", "0", Self.sealed([5] + count + members), "REPLACE")
    }
    let numbers = Array(0..<2000)
    for order: [Int] in [numbers, numbers.reversed(), numbers.shuffled(using: &random)] {
      #expect(restore(order + [700]) == "ERR Bad data format")
      #expect(restore(order) == "OK")
      #expect(Self.texts(node, "ZRANGE", "key", "0", "-1") == numbers.map { "\(1000 + $0)" })
      #expect(node.send("ZRANK", "key", "2234") == "1234")
    }
  }
}
