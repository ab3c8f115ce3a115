/// The values that a type has encoded. They cannot go straight to the output: keys are sorted, and `Codable` allows
/// writing to several containers alternately. Keys and scalars are JSON text already, so rendering only copies. Nodes
/// are addressed by index; the root is 0.
final class JSONTree: PooledCoder {
  struct Node {
    /// A value that encodes nothing is an empty object, as in Foundation.
    enum Kind: UInt8 { case unset, scalar, array, object }

    var kind: Kind = .unset
    /// For an array: the number of elements that form one entry of a set or a dictionary, which are sorted.
    /// Otherwise 0.
    var entryLength: UInt8 = 0
    var depth: Int32 = 0
    var parent: Int32 = -1
    /// 0 ends the list.
    var next: Int32 = 0
    var first: Int32 = 0
    var last: Int32 = 0
    var count: Int32 = 0
    /// In `text`, with quotes. Empty in an array.
    var key: Range<Int> = 0..<0
    /// The first eight bytes of the key as a big-endian number, padded with zeros. They decide most comparisons.
    var keyOrder: UInt64 = 0
    var scalar: Range<Int> = 0..<0
  }

  static let pool: CoderPool<JSONTree> = CoderPool()
  /// Bounds the memory of an idle tree.
  private static var idleNodesMax: Int { 256 }

  // Checks for exclusive access would take a quarter of the time. No access lasts while the program's code runs.
  @exclusivity(unchecked) var dates: JSONDate.Format = .iso8601
  @exclusivity(unchecked) var reversal: Reversal = .ifLossless
  @exclusivity(unchecked) var text: JSONBuffer = JSONBuffer()
  @exclusivity(unchecked) private var nodeMemory: ScratchMemory<Node> = ScratchMemory(capacity: 16)
  @exclusivity(unchecked) private var count: Int = 1
  /// An error of a method that cannot throw.
  @exclusivity(unchecked) private var failure: (any Error)?

  var nodes: UnsafeMutablePointer<Node> { nodeMemory.start }

  init() { nodes.initialize(to: Node()) }

  func reset() {
    text.removeAll()
    nodeMemory.shrink(to: Self.idleNodesMax)
    nodes.initialize(to: Node())
    count = 1
    failure = nil
  }

  /// Adds an element to an array.
  @inline(__always)
  func add(to parent: Int) -> Int {
    nodeMemory.reserve(count &+ 1, keeping: count)
    let nodes: UnsafeMutablePointer<Node> = nodes
    let index: Int32 = Int32(truncatingIfNeeded: count)
    nodes[count] = Node(depth: nodes[parent].depth &+ 1, parent: Int32(truncatingIfNeeded: parent))
    if nodes[parent].count == 0 { nodes[parent].first = index } else { nodes[Int(nodes[parent].last)].next = index }
    nodes[parent].last = index
    nodes[parent].count &+= 1
    count &+= 1
    return Int(index)
  }

  /// Adds a member to an object. It replaces an earlier one with the same key.
  func add(_ key: String, to parent: Int) -> Int {
    let index: Int = add(to: parent)
    let start: Int = text.count
    text.append(quoted: key)
    nodes[index].key = Range(uncheckedBounds: (start, text.count))
    let length: Int = text.count &- start &- 2
    let head: UInt64 = UInt64(bigEndian: UnsafeRawPointer(text.start + start + 1).loadUnaligned(as: UInt64.self))
    nodes[index].keyOrder = length < 8 ? head & ~(UInt64.max &>> UInt64(truncatingIfNeeded: length &* 8)) : head
    return index
  }

  /// Sets a new member or element. If that fails it is removed again, since its owner may catch the error and go on.
  @inline(__always)
  func fill(_ index: Int, with value: some Encodable) throws {
    do { try set(index, to: value) } catch {
      detach(index)
      throw error
    }
  }

  @inline(never)
  private func detach(_ index: Int) {
    let parent: Int = Int(nodes[index].parent)
    var (before, member): (Int32, Int32) = (0, nodes[parent].first)
    while member != 0, member != index { (before, member) = (member, nodes[Int(member)].next) }
    if before == 0 { nodes[parent].first = nodes[index].next } else { nodes[Int(before)].next = nodes[index].next }
    if nodes[parent].last == index { nodes[parent].last = before }
    nodes[parent].count -= 1
  }

  /// The member for a nested container. A type may ask for the same one again, and add to it.
  func container(_ key: String, in parent: Int) -> Int {
    let start: Int = text.count
    text.append(quoted: key)
    let wanted: Range<Int> = start..<text.count
    var member: Int = Int(nodes[parent].first)
    var found: Int?
    while member != 0 {
      if nodes[member].key.count == wanted.count, bytes(nodes[member].key).elementsEqual(bytes(wanted)) {
        found = member
      }
      member = Int(nodes[member].next)
    }
    if let found, nodes[found].kind != .scalar { return found }
    return add(key, to: parent)
  }

  /// Makes a node an array or an object, unless it is one.
  @inline(__always)
  func begin(_ kind: Node.Kind, at index: Int) {
    guard nodes[index].kind != kind else { return }
    if nodes[index].kind != .unset {
      failure = invalid(kind, at: index, "the value is encoded into containers of different kinds")
    }
    if nodes[index].depth >= RecordJSON.depthMax { failure = tooDeep }
    nodes[index].kind = kind
  }

  @inline(__always)
  func setScalar(_ index: Int, _ write: (inout JSONBuffer) -> Void) {
    let start: Int = text.count
    write(&text)
    nodes[index].kind = .scalar
    nodes[index].scalar = Range(uncheckedBounds: (start, text.count))
  }

  @inline(__always)
  private func bytes(_ range: Range<Int>) -> UnsafeBufferPointer<UInt8> {
    UnsafeBufferPointer(start: text.start + range.lowerBound, count: range.upperBound &- range.lowerBound)
  }

  func path(to index: Int) -> [any CodingKey] {
    var path: [any CodingKey] = []
    var child: Int = index
    while child > 0 {
      let (key, parent): (Range<Int>, Int) = (nodes[child].key, Int(nodes[child].parent))
      if key.isEmpty {
        var position: Int = Int(nodes[parent].count) - 1
        for _ in sequence(first: child, next: { self.nodes[$0].next == 0 ? nil : Int(self.nodes[$0].next) }).dropFirst()
        { position -= 1 }
        path.append(JSONKey(intValue: position))
      } else {
        path.append(JSONKey(stringValue: JSONText.unescaped(bytes(key.dropFirst().dropLast())) ?? ""))
      }
      child = parent
    }
    return path.reversed()
  }

  @inline(never)
  func invalid(_ value: Any, at index: Int, _ problem: String) -> EncodingError {
    .invalidValue(value, .init(codingPath: path(to: index), debugDescription: problem))
  }

  var tooDeep: EncodingError { invalid((), at: 0, "the value has more than \(RecordJSON.depthMax) levels of nesting") }

  func rendered() throws -> [UInt8] {
    if let failure { throw failure }
    // A node adds at most a comma, a colon and two brackets.
    return [UInt8](unsafeUninitializedCapacity: text.count + 4 * count + JSONBuffer.slack) { output, length in
      guard let start = output.baseAddress else { return }
      length = render(0, at: start) - start
    }
  }

  /// Returns the end of the output.
  @inline(__always)
  private func render(_ index: Int, at start: UnsafeMutablePointer<UInt8>) -> UnsafeMutablePointer<UInt8> {
    nodes[index].kind == .scalar ? copy(nodes[index].scalar, to: start) : renderContainer(index, at: start)
  }

  @inline(__always)
  private func copy(_ range: Range<Int>, to output: UnsafeMutablePointer<UInt8>) -> UnsafeMutablePointer<UInt8> {
    let length: Int = range.upperBound &- range.lowerBound
    // A copy of a constant length needs no call.
    if length <= JSONBuffer.slack {
      let block: SIMD16<UInt8> = UnsafeRawPointer(text.start + range.lowerBound).loadUnaligned(as: SIMD16<UInt8>.self)
      UnsafeMutableRawPointer(output).storeBytes(of: block, as: SIMD16<UInt8>.self)
    } else {
      output.initialize(from: text.start + range.lowerBound, count: length)
    }
    return output + length
  }

  private func renderContainer(_ index: Int, at start: UnsafeMutablePointer<UInt8>) -> UnsafeMutablePointer<UInt8> {
    let isArray: Bool = nodes[index].kind == .array
    if !isArray { sortMembers(of: index) }
    var output: UnsafeMutablePointer<UInt8> = start + 1
    var ends: [Int] = []
    var child: Int = Int(nodes[index].first)
    while child != 0 {
      if !isArray {
        output = copy(nodes[child].key, to: output) + 1
        output[-1] = UInt8(ascii: ":")
      }
      output = render(child, at: output) + 1
      output[-1] = UInt8(ascii: ",")
      if isArray, nodes[index].entryLength > 0 { ends.append(output - start) }
      child = Int(nodes[child].next)
    }
    if ends.count > 1 { Self.sortEntries(at: start, ends: ends, length: Int(nodes[index].entryLength)) }
    if output == start + 1 { output += 1 }
    start[0] = isArray ? UInt8(ascii: "[") : UInt8(ascii: "{")
    output[-1] = start[0] &+ 2
    return output
  }

  /// - Parameter ends: the offset after the comma of each element.
  private static func sortEntries(at start: UnsafeMutablePointer<UInt8>, ends: [Int], length: Int) {
    let bounds: [Int] = [1] + stride(from: length - 1, to: ends.count, by: length).map { ends[$0] }
    let entries: [UnsafeBufferPointer<UInt8>] = zip(bounds, bounds.dropFirst()).map {
      UnsafeBufferPointer(start: start + $0, count: $1 - $0)
    }
    let sorted: [UInt8] = Array(entries.sorted { $0.lexicographicallyPrecedes($1) }.joined())
    (start + 1).update(from: sorted, count: sorted.count)
  }

  /// Negative, zero or positive, by the bytes of the keys.
  @inline(__always)
  private func compare(_ first: Int32, _ second: Int32) -> Int {
    if nodes[Int(first)].keyOrder == nodes[Int(second)].keyOrder { return compareWholeKeys(first, second) }
    return nodes[Int(first)].keyOrder < nodes[Int(second)].keyOrder ? -1 : 1
  }

  @inline(never)
  private func compareWholeKeys(_ first: Int32, _ second: Int32) -> Int {
    let (a, b) = (bytes(nodes[Int(first)].key), bytes(nodes[Int(second)].key))
    var position: Int = 1
    while position < min(a.count, b.count) &- 1 {
      if a[position] != b[position] { return Int(a[position]) &- Int(b[position]) }
      position &+= 1
    }
    return a.count &- b.count
  }

  /// Of members with the same key, the last stays.
  private func sortMembers(of object: Int) {
    guard nodes[object].count <= 24 else { return sortManyMembers(of: object) }
    // Insertion sort, since the object is as small as a struct.
    var head: Int32 = 0
    var member: Int32 = nodes[object].first
    while member != 0 {
      let following: Int32 = nodes[Int(member)].next
      var before: Int32 = 0
      var after: Int32 = head
      while after != 0, compare(after, member) < 0 {
        before = after
        after = nodes[Int(after)].next
      }
      nodes[Int(member)].next = after != 0 && compare(after, member) == 0 ? nodes[Int(after)].next : after
      if before == 0 { head = member } else { nodes[Int(before)].next = member }
      member = following
    }
    nodes[object].first = head
  }

  @inline(never)
  private func sortManyMembers(of object: Int) {
    var members: [Int32] = []
    members.reserveCapacity(Int(nodes[object].count))
    var next: Int32 = nodes[object].first
    while next != 0 {
      members.append(next)
      next = nodes[Int(next)].next
    }
    members.sort { (compare($0, $1), $0) < (0, $1) }
    var head: Int32 = 0
    for member in members.reversed() where head == 0 || compare(member, head) != 0 {
      nodes[Int(member)].next = head
      head = member
    }
    nodes[object].first = head
  }
}
