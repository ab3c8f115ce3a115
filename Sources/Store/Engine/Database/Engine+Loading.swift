/// Builds values and keys from files and payloads.
extension Engine {
  /// Returns a batch for keys that are decoded elsewhere. Small encodings follow the present settings.
  package func newLoadBatch() -> LoadBatch { LoadBatch(hash: byteHash, limits: limits) }

  /// The access field of an entry; nil if the policy uses another format, so that the key counts as new.
  package func access(_ access: LoadBatch.Access) -> UInt32? {
    let countsFrequency = settings.memory.policy.order == .frequency
    switch access {
    case .new: return nil
    case .idle(let seconds):
      return countsFrequency ? nil : (hot.pointee.accessClock &- UInt32(min(seconds, 0x00ff_ffff))) & 0x00ff_ffff
    case .frequency(let counter): return countsFrequency ? AccessFrequency.minutes(now) << 8 | UInt32(counter) : nil
    }
  }

  /// A small collection with a copy of these bytes. Returns nil unless they can be used as they are (`PackedValues`).
  package func collection(_ type: ValueType, listpack bytes: UnsafeRawBufferPointer) -> CollectionValue? {
    var packed = PackedValues(hash: byteHash, limits: limits)
    guard packed.accepts(listpack: bytes, as: type) else { return nil }
    return CollectionValue(type, .flat, ListpackBlock.create(heap, copying: bytes).block)
  }

  /// Frees a built value that is not needed.
  package func discard(_ value: CollectionValue) { heap.discardCollection(value.type, value.layout, value.block) }
}
