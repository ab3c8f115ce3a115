/// Builds a collection of any type from the elements in a file or a payload. It contains the builder for the type, and
/// the operations that all types share.
package struct CollectionBuilder {
  package let type: ValueType
  package var list: ListBuilder?
  package var set: SetBuilder?
  package var hash: HashBuilder?
  package var sortedSet: SortedSetBuilder?
  package var stream: StreamBuilder?
  package var module: (any ValueLoader)?

  package init(_ type: any DataType.Type, _ engine: Engine) {
    self.type = .module
    module = type.loader(in: ValueHeap(engine.heap))
  }

  /// `type` is one of the collections that are built in.
  package init(_ type: ValueType, _ engine: Engine) {
    self.type = type
    let (heap, hash, limits) = (engine.heap, engine.byteHash, engine.limits)
    switch type {
    case .list, .string, .module: list = ListBuilder(heap: heap, hash: hash, limits: limits)
    case .set: set = SetBuilder(heap: heap, hash: hash, limits: limits)
    case .hash: self.hash = HashBuilder(heap: heap, hash: hash, limits: limits)
    case .sortedSet: sortedSet = SortedSetBuilder(heap: heap, hash: hash, limits: limits)
    case .stream: stream = StreamBuilder(heap: heap, hash: hash, limits: limits)
    }
  }

  /// Returns nil if nothing was appended, as there are no empty collections, or if the groups of a stream contradict
  /// each other.
  package mutating func finish() -> CollectionValue? {
    switch type {
    case .list, .string: list?.finish()
    case .set: set?.finish()
    case .hash: hash?.finish()
    case .sortedSet: sortedSet?.finish()
    case .stream: stream?.finish()
    case .module: module?.finish().map { CollectionValue(.module, .tree, $0) }
    }
  }

  /// Frees the elements. Use this instead of `finish`.
  package mutating func discard() {
    list?.discard()
    set?.discard()
    hash?.discard()
    sortedSet?.discard()
    stream?.discard()
    module?.discard()
  }
}

extension Entry {
  /// The number of members, fields or entries. Expired fields count until they are removed.
  package var collectionCount: Int {
    switch type {
    case .string, .module: 0
    case .list: ListReader(self).count
    case .set: SetView(self).count
    case .sortedSet: SortedSetView(self).count
    case .hash: HashView(self).count
    case .stream: Int(clamping: streamView.count)
    }
  }

  /// The value's listpack if it equals one of Redis: a small list, set or sorted set, or a small hash without expiring
  /// fields.
  package var flatBytes: UnsafeRawBufferPointer? { layout == .flat ? ListpackBlock(valueBlock).listpack.bytes : nil }

  /// The listpack of a small hash with expiring fields: field, value, expiry.
  package var timedFlatBytes: UnsafeRawBufferPointer? {
    type == .hash && layout == HashView.timedFlat ? ListpackBlock(valueBlock).listpack.bytes : nil
  }

  /// The value's intset, if it has this encoding.
  package var intsetBytes: UnsafeRawBufferPointer? {
    type == .set && layout == .integers ? IntsetBlock(valueBlock).intset.bytes : nil
  }

  /// The listpacks of a list, from head to tail.
  package func forEachListpack(_ body: (UnsafeRawBufferPointer) -> Void) { ListReader(self).forEachListpack(body) }

  /// The time when the next field of a hash expires, or an earlier time; nil if none does.
  package var nextFieldExpiry: Int64? { type == .hash ? HashView(self).nextExpiry : nil }
}
