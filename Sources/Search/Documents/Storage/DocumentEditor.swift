internal import TernEngine

/// Changes stored values. A stored value is short canonical text, or a reference to a `LargeValue`; each method leaves
/// it as one of these. Nothing here fails, so callers check their limits first.
struct DocumentEditor {
  typealias Stored = [UInt8]

  let heap: DocumentHeap
  private var tree: ItemTree { ItemTree(heap: heap) }

  init(_ heap: ValueHeap, draft: DocumentHeap.Draft? = nil) { self.heap = DocumentHeap(base: heap, draft: draft) }

  // MARK: from text

  func stored(_ text: JSONView) -> Stored {
    text.count <= LargeValue.inlineBytesMax ? Array(text.bytes) : build(text.start, text.end).reference
  }

  /// Makes a tree of the array, object or string at `start`.
  private func build(_ start: Bytes, _ limit: Bytes) -> LargeValue {
    let large: LargeValue = LargeValue(block: heap.allocate(MemoryLayout<LargeValue.Fields>.size))
    large.fields = LargeValue.Fields(opener: start.pointee)
    var slots: [UInt8] = []
    guard start.pointee != .quote else {
      let string: JSONView = JSONView(start, to: Scan.string(start, limit))
      for part in parts(of: string, for: large) { slots += part }
      large.fields.items = tree.build(slots)
      return large
    }
    var next: Bytes = start + 1
    while !next.pointee.isCloser {
      if next.pointee == .comma { next += 1 }
      let label: JSONView = JSONView(next, to: large.isObject ? Scan.string(next, limit) + 1 : next)
      // The scan is bounded, or each level of a deep document would scan all below it.
      var value: JSONView = JSONView(
        label.end, to: Scan.value(label.end, min(limit, label.end + LargeValue.inlineBytesMax + 1)))
      if value.count <= LargeValue.inlineBytesMax {
        appendSlot(label, value, for: large, to: &slots)
      } else {
        let child: LargeValue = build(value.start, limit)
        child.reference.withView { appendSlot(label, $0, for: large, to: &slots) }
        value = JSONView(value.start, child.textByteCount)
      }
      next = value.end
    }
    large.fields.items = tree.build(slots)
    indexIfNeeded(large)
    return large
  }

  /// Makes the slot of a new child, and counts it. `label` is `"name":`, or empty in an array.
  private func appendSlot(_ label: JSONView, _ value: JSONView, for large: LargeValue, to slots: inout [UInt8]) {
    ItemNode.beginSlot((large.isObject ? LargeValue.nameOffset : 0) + label.count + value.count, in: &slots)
    if large.isObject {
      slots.append(word: UInt64(large.fields.nextNumber))
      withUnsafeBytes(of: UInt32(label.count - 1)) { slots += $0 }
      slots += label.bytes
      large.fields.nextNumber += 1
    }
    slots += value.bytes
    large.fields.count += 1
    large.fields.contentBytes += label.count + value.textByteCount
  }

  /// Makes the slots for the content of a string, and counts them.
  private func parts(of string: JSONView, for large: LargeValue) -> [[UInt8]] {
    var parts: [[UInt8]] = []
    for offset in stride(from: 1, to: string.count - 1, by: 3000) {
      let part: JSONView = JSONView(string.start + offset, min(3000, string.count - 1 - offset))
      var slot: [UInt8] = []
      ItemNode.beginSlot(part.count, in: &slot)
      slot += part.bytes
      parts.append(slot)
    }
    large.fields.count += parts.count
    large.fields.contentBytes += string.count - 2
    large.fields.stringBytes += string.stringByteCount
    return parts
  }

  private func indexIfNeeded(_ large: LargeValue) {
    guard large.isObject, large.fields.index == nil, large.fields.count > LargeValue.unindexedMembersMax else { return }
    var (names, slots, children): ([JSONView], [UInt8], Children) = ([], [], Children(large))
    while children.next() != nil { names.append(children.name) }
    for key in NameOrder.sorted(names) {
      appendIndexSlot(key.hash, Scan.word(names[key.number].start - LargeValue.nameOffset), to: &slots)
    }
    large.fields.index = tree.build(slots)
  }

  private func appendIndexSlot(_ hash: UInt64, _ number: UInt64, to slots: inout [UInt8]) {
    slots.append(16)
    slots.append(word: hash)
    slots.append(word: number)
  }

  // MARK: changes

  /// The large value, ready to be changed; nil for text.
  private func editable(_ value: inout Stored) -> LargeValue? {
    guard let old: LargeValue = value.withView({ $0.large }) else { return nil }
    let large: LargeValue = LargeValue(block: heap.editable(old.block))
    if large.block != old.block { value = large.reference }
    return large
  }

  private func spliceText(_ value: inout Stored, _ range: Range<Int>, _ text: [UInt8]) {
    value.replaceSubrange(range, with: text)
    if value.count > LargeValue.inlineBytesMax { value = value.withView(stored) }
  }

  func replace(_ value: inout Stored, with text: JSONView) {
    value.withView { heap.discard($0) }
    value = stored(text)
  }

  /// Changes the descendant that these positions lead to. They must exist.
  func edit(_ value: inout Stored, at location: ArraySlice<Int32>, _ body: (inout Stored) -> Void) {
    guard let first: Int32 = location.first else { return body(&value) }
    let position: Int = Int(first)
    guard let large: LargeValue = editable(&value) else {
      guard
        let range: Range<Int> = value.withView({ all in
          all.child(at: position).map { $0.start - all.start..<$0.end - all.start }
        })
      else { return }
      var child: Stored = Array(value[range])
      edit(&child, at: location.dropFirst(), body)
      guard child.first == LargeValue.mark else { return spliceText(&value, range, child) }
      value = value.withView { build($0.start, $0.end) }.reference
      return edit(&value, at: [first]) { $0 = child }
    }
    guard let item: JSONView = large.fields.items?.item(at: position) else { return }
    let old: JSONView = large.value(of: item)
    var child: Stored = Array(old.bytes)
    large.fields.contentBytes -= old.textByteCount
    edit(&child, at: location.dropFirst(), body)
    large.fields.contentBytes += child.withView { $0.textByteCount }
    // A large child that was changed in place has the same reference.
    guard !child.withView({ $0.hasSameText(old) }) else { return }
    var slot: [UInt8] = []
    ItemNode.beginSlot(old.start - item.start + child.count, in: &slot)
    slot += JSONView(item.start, to: old.start).bytes
    slot += child
    tree.replace(&large.fields.items, at: position, count: 1, with: slot)
  }

  /// Inserts an element, or appends a member whose name the object does not have.
  ///
  /// - Parameter position: nil for the end
  func insert(_ text: JSONView, named name: JSONView? = nil, into value: inout Stored, at position: Int? = nil) {
    let label: [UInt8] = name.map { Array($0.bytes) + [.colon] } ?? []
    guard let large: LargeValue = editable(&value) else {
      var new: [UInt8] = label
      new += text.bytes
      let offset: Int? = value.withView { all in position.flatMap { all.child(at: $0) }.map { $0.start - all.start } }
      if value.count > 2 { new.insert(.comma, at: offset == nil ? 0 : new.count) }
      return spliceText(&value, (offset ?? value.count - 1)..<(offset ?? value.count - 1), new)
    }
    var slot: [UInt8] = []
    if let name, large.fields.index != nil {
      appendIndexSlot(NameOrder.hash(name), UInt64(large.fields.nextNumber), to: &slot)
      let place: Int = large.indexPosition(of: name)
      tree.replace(&large.fields.index, at: place, count: 0, with: slot)
      slot.removeAll(keepingCapacity: true)
    }
    let position: Int = position ?? large.fields.count
    label.withView { label in stored(text).withView { appendSlot(label, $0, for: large, to: &slot) } }
    tree.replace(&large.fields.items, at: position, count: 0, with: slot)
    indexIfNeeded(large)
  }

  /// Removes elements or members, which must exist.
  func remove(_ positions: Range<Int>, from value: inout Stored) {
    guard !positions.isEmpty else { return }
    guard let large: LargeValue = editable(&value) else {
      let range: Range<Int> = value.withView { all in
        // From the comma before the first child; without one, up to the comma after the last.
        let from: Int =
          positions.lowerBound == 0 ? 1 : (all.child(at: positions.lowerBound - 1)?.end ?? all.end) - all.start
        let to: Int = (all.child(at: positions.upperBound - 1)?.end ?? all.end) - all.start
        return from..<(from == 1 && to < all.count - 1 ? to + 1 : to)
      }
      return spliceText(&value, range, [])
    }
    var children: Children = Children(large, from: positions.lowerBound)
    for _ in positions {
      guard let child: JSONView = children.next() else { break }
      large.fields.contentBytes -= child.textByteCount + (large.isObject ? children.name.count + 1 : 0)
      heap.discard(child)
      guard large.fields.index != nil else { continue }
      let place: Int = large.indexPosition(of: children.name)
      tree.replace(&large.fields.index, at: place, count: 1)
    }
    large.fields.count -= positions.count
    tree.replace(&large.fields.items, at: positions.lowerBound, count: positions.count)
  }

  func append(string: JSONView, to value: inout Stored) {
    guard let large: LargeValue = editable(&value) else {
      return spliceText(&value, value.count - 1..<value.count, Array(JSONView(string.start + 1, to: string.end).bytes))
    }
    let count: Int = large.fields.count
    for (i, slot) in parts(of: string, for: large).enumerated() {
      tree.replace(&large.fields.items, at: count + i, count: 0, with: slot)
    }
  }

  /// RFC 7396, section 2.
  func merge(_ patch: JSONView, into value: inout Stored) {
    guard patch.kind == .object else { return replace(&value, with: patch) }
    let empty: Stored = [.openBrace, .closeBrace]
    if value.withView({ $0.kind != .object }) { empty.withView { replace(&value, with: $0) } }
    var members: Children = Children(patch)
    while let member: JSONView = members.next() {
      if let position: Int = value.withView({ $0.member(members.name)?.position }) {
        if member.kind == .null {
          remove(position..<position + 1, from: &value)
        } else {
          edit(&value, at: [Int32(position)]) { merge(member, into: &$0) }
        }
      } else if member.kind == .object {
        empty.withView { insert($0, named: members.name, into: &value) }
        edit(&value, at: [Int32(value.withView { $0.childCount } - 1)]) { merge(member, into: &$0) }
      } else if member.kind != .null {
        insert(member, named: members.name, into: &value)
      }
    }
  }
}
