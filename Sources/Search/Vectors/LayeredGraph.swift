internal import TernEngine
internal import TernIndex

/// The links of an HNSW index (Malkov and Yashunin, 2018). Every node is on level 0, and about one in M of a level's
/// nodes is also on the next. A search descends from the top level, and on each follows links towards what it seeks.
/// Two additions make removal possible:
///
/// **Stale links.** Links are directed, and any number of them can lead to one node, so a removal cannot visit them
/// all. It repairs those that a search around the node finds (as Xu et al., 2025, do for DiskANN). The others are
/// recognized by time: a list notes when its links were last known to be valid, and a link is stale if its target is
/// gone or was born later. So a node can be reused at once.
///
/// **Rings.** Pruning and removal can take the last link to a node. So the nodes of each level also form a ring, which
/// searches follow like a link, and which a node enters after its nearest neighbor. Thus every node is reachable from
/// every other.
struct LayeredGraph: BitwiseCopyable {
  /// The `LinkList`s of level 0.
  var lists: RowArray = RowArray()
  /// For a node that is on higher levels, a block with their lists.
  var upperLists: PagedArray<ValueBlock?> = PagedArray()
  var upperBytes: Int = 0
  /// For each node, the `clock` of its insertion; 0 after its removal.
  var births: PagedArray<UInt64> = PagedArray()
  /// Counts insertions and removals.
  var clock: UInt64 = 0
  var lastRemoval: UInt64 = 0
  /// A node of the top level.
  var entry: UInt32 = 0
  /// 0 without nodes.
  var levelCount: Int = 0

  var byteCount: Int { lists.byteCount + upperLists.byteCount + upperBytes + births.byteCount }

  /// The number of levels of the node that is born at `time`, by SplitMix64's hash.
  static func levelCount(bornAt time: UInt64, degree: Int) -> Int {
    var hash: UInt64 = time &* 0x9E37_79B9_7F4A_7C15
    hash = (hash ^ hash >> 30) &* 0xBF58_476D_1CE4_E5B9
    hash = (hash ^ hash >> 27) &* 0x94D0_49BB_1331_11EB
    var (count, threshold): (Int, UInt64) = (1, .max / UInt64(degree))
    while hash < threshold { (count, threshold) = (count + 1, threshold / UInt64(degree)) }
    return count
  }

  @inline(__always)
  func birth(_ node: UInt32) -> UInt64 { births.address(Int(node))?.pointee ?? 0 }

  /// Whether a link of `list` still leads to the node that it was made for.
  @inline(__always)
  func isValid(_ link: UInt32, in list: LinkList) -> Bool {
    list.validAt >= lastRemoval || birth(link) &- 1 < list.validAt
  }

  /// The node is on that level.
  func list(_ node: UInt32, _ level: Int, degree: Int) -> LinkList {
    if level == 0 { return LinkList(start: lists[node]) }
    return LinkList(upperLists.address(Int(node)).unsafelyUnwrapped.pointee.unsafelyUnwrapped, level, degree: degree)
  }

  func links(_ node: UInt32, _ level: Int, degree: Int) -> [UInt32] {
    let list: LinkList = list(node, level, degree: degree)
    return list.links.filter { isValid($0, in: list) }
  }

  /// The list, without stale links, for changing it during this command.
  mutating func editableList(_ node: UInt32, _ level: Int, degree: Int, _ heap: ValueHeap) -> LinkList {
    if level == 0 {
      _ = lists.editable(node, heap)
    } else {
      let place: UnsafeMutablePointer<ValueBlock?> = upperLists.editable(Int(node), heap)
      place.pointee = place.pointee.map(heap.editable)
    }
    let list: LinkList = list(node, level, degree: degree)
    if list.validAt < lastRemoval {
      let links: UnsafeMutableBufferPointer<UInt32> = list.links
      list.count = 0
      for link in links where isValid(link, in: list) { list.append(link) }
    }
    list.validAt = clock
    return list
  }

  /// Adds a node with empty lists, which is in no ring.
  mutating func allocate(_ node: UInt32, degree: Int, _ heap: ValueHeap) {
    clock += 1
    births.editable(Int(node), heap).pointee = clock
    let bytes: Int = LinkList.byteCount(capacity: 2 * degree)
    lists.add(node, bytes: bytes, blockBytesMax: 2048, heap).initializeMemory(
      as: UInt8.self, repeating: 0, count: bytes)
    let upperCount: Int = Self.levelCount(bornAt: clock, degree: degree) - 1
    guard upperCount > 0 else { return }
    let block: ValueBlock = heap.allocate(upperCount * LinkList.byteCount(capacity: degree))
    upperLists.editable(Int(node), heap).pointee = block
    upperBytes += ValueHeap.byteCount(block)
  }

  /// Frees a node that is in no ring. All links to it become stale.
  mutating func free(_ node: UInt32, _ heap: ValueHeap) {
    clock += 1
    lastRemoval = clock
    births.editable(Int(node), heap).pointee = 0
    lists.remove(node, heap)
    guard let block: ValueBlock = upperLists.address(Int(node))?.pointee else { return }
    upperBytes -= ValueHeap.byteCount(block)
    heap.discard(block)
    upperLists.editable(Int(node), heap).pointee = nil
  }
}

/// The links of one node on one level: at most 2 M on level 0, and M above.
///
/// ```
/// validAt (UInt64) | count | previous | next | link | link | …
/// ```
struct LinkList {
  let start: UnsafeMutableRawPointer

  static func byteCount(capacity: Int) -> Int { (20 &+ 4 &* capacity &+ 7) & ~7 }

  private var words: UnsafeMutablePointer<UInt32> { (start + 8).assumingMemoryBound(to: UInt32.self) }

  /// The graph's clock when no link was stale.
  var validAt: UInt64 {
    get { start.load(as: UInt64.self) }
    nonmutating set { start.storeBytes(of: newValue, as: UInt64.self) }
  }

  var count: Int {
    get { Int(words[0]) }
    nonmutating set { words[0] = UInt32(truncatingIfNeeded: newValue) }
  }

  /// The neighbors in the ring, which are never stale.
  var previous: UInt32 {
    get { words[1] }
    nonmutating set { words[1] = newValue }
  }

  var next: UInt32 {
    get { words[2] }
    nonmutating set { words[2] = newValue }
  }

  var links: UnsafeMutableBufferPointer<UInt32> { UnsafeMutableBufferPointer(start: words + 3, count: count) }

  /// The list is not full.
  func append(_ link: UInt32) {
    words[3 &+ count] = link
    count &+= 1
  }
}

extension LinkList {
  fileprivate init(_ upperLists: ValueBlock, _ level: Int, degree: Int) {
    start = upperLists + ValueHeap.headerBytes + (level &- 1) &* Self.byteCount(capacity: degree)
  }
}
