extension Entry {
  /// The approximate number of allocations that Redis would free. It decides whether Redis frees a value lazily.
  var partCount: Int {
    guard layout == .tree || (type == .hash && layout == HashView.timedTree) || isLargePack else { return 1 }
    return switch type {
    case .list: layout == .tree ? ListRoot(valueBlock).treeCount + 2 : 1
    case .set: SetView(self).count
    case .hash: HashView(self).count
    case .sortedSet: sortedSetCount
    case .stream: streamView.nodeCount
    case .string, .module: 1
    }
  }
}

extension Database {
  /// Call this after each write of a key that belongs to `ExemptKeys`.
  package func exemptFromMemoryLimit(_ key: [UInt8], valueBytes: Int) {
    if engine.eviction.exempt.note(key, valueBytes: valueBytes, database: index, in: engine.databases) {
      engine.applyHeapLimit()
    }
  }

  /// The memory of a key and its value: the entry's block, the value's blocks, and its share of the key table. Large
  /// collections are sampled, and the others are exact.
  package func memoryUsage(of entry: Entry, samples: Int) -> Int {
    var bytes = entry.byteCount + tableBytesPerKey
    switch entry.layout {
    case .inlineRaw where entry.type == .hash:
      bytes += Heap.valueBytes(entry.type, entry.layout, entry.valueBlock, samples: samples)
    case .inline, .integer, .inlineRaw: break
    case .block, .flat, .flatLarge, .integers, .tree:
      bytes += Heap.valueBytes(entry.type, entry.layout, entry.valueBlock, samples: samples)
    }
    return bytes
  }

  /// The memory of segments and directories.
  package var tableBytes: Int { table.state.pointee.segmentCount * Heap.segmentBytes }

  /// A key's share of the table when it is filled as usual.
  private var tableBytesPerKey: Int { count > 0 ? min(64, max(8, tableBytes / count)) : 0 }
}
