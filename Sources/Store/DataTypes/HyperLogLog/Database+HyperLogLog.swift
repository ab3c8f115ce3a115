package import TernEngine

/// Operations on HyperLogLogs, which are strings.
extension Database {
  static let notHyperLogLog = CommandError("WRONGTYPE Key is not a valid HyperLogLog string value.")
  static let corruptedHyperLogLog = CommandError("INVALIDOBJ Corrupted HLL object detected")

  /// The HyperLogLog at `key`, for reading.
  func hyperLogLog(_ key: KeyView) throws(CommandError) -> Entry? {
    guard let entry = try stringEntry(key) else { return nil }
    guard HyperLogLog.isValid(entry.sketch) else { throw Self.notHyperLogLog }
    return entry
  }

  func hyperLogLogForWrite(_ key: KeyView) throws(CommandError) -> StringSlot? {
    guard let position = try stringSlot(key) else { return nil }
    guard HyperLogLog.isValid(position.entry.sketch) else { throw Self.notHyperLogLog }
    return position
  }

  private func editor(_ position: StringSlot?) -> HyperLogLogEditor {
    guard let position else { return HyperLogLogEditor(nil, sparseBytesMax: engine.limits.sparseHyperLogLogBytes) }
    return HyperLogLogEditor(position.entry.sketch, sparseBytesMax: engine.limits.sparseHyperLogLogBytes)
  }

  /// Adds `count` elements. Returns whether a register has changed or the key was created.
  package func addToHyperLogLog(_ key: KeyView, _ count: Int, _ element: (Int) -> UnsafeRawBufferPointer)
    throws(CommandError) -> Bool
  {
    let position = try hyperLogLogForWrite(key)
    var updates: Int64 = position == nil ? 1 : 0
    if let position, HyperLogLog.isDense(position.entry.sketch) {
      let bytes = editBytes(key, at: position)
      for i in 0..<count {
        let (register, value) = HyperLogLog.registerUpdate(for: element(i))
        if HyperLogLog.raiseDense(bytes, register, to: value) { updates += 1 }
      }
      if updates > 0 { HyperLogLog.invalidateCache(bytes) }
    } else {
      var edited = editor(position)
      do {
        for i in 0..<count {
          let (register, value) = HyperLogLog.registerUpdate(for: element(i))
          if try edited.raise(register, to: value) { updates += 1 }
        }
      } catch {
        throw Self.corruptedHyperLogLog
      }
      if updates > 0 { edited.invalidateCache() }
      if updates > 0 || position?.entry.layout == .inline { replaceBytes(key, at: position, with: edited.bytes) }
    }
    guard updates > 0 else { return false }
    if effects.isRecording {
      effects.begin(index, 2 + count, "PFADD")
      effects.argument(key)
      for i in 0..<count { effects.argument(element(i)) }
    }
    if position == nil { added(key) }
    engine.dirty &+= updates - 1
    changed(key, .string, "pfadd")
    return true
  }

  /// Returns the estimate for a key, and caches it in the value. This is logged, since replicas must have the same
  /// bytes. A replica itself only computes the estimate.
  package func hyperLogLogCount(_ key: KeyView) throws(CommandError) -> UInt64 {
    guard let entry = try hyperLogLog(key) else { return 0 }
    if let cached = HyperLogLog.cachedCardinality(entry.sketch) { return cached }
    let cardinality: UInt64
    do {
      cardinality = try HyperLogLog.cardinality(entry.sketch)
    } catch {
      throw Self.corruptedHyperLogLog
    }
    guard mayCacheResults, let position = try stringSlot(key) else { return cardinality }
    let bytes = editBytes(key, at: position)
    HyperLogLog.setCachedCardinality(bytes, cardinality)
    if effects.isRecording {
      effects.begin(index, 2, "PFCOUNT")
      effects.argument(key)
    }
    changedQuietly(key)
    return cardinality
  }

  /// Merges the registers of several keys. `isDense` is true if any of them is dense.
  private func merged(
    _ count: Int, _ key: (Int) -> KeyView, into maxima: UnsafeMutableBufferPointer<UInt8>
  ) throws(CommandError) -> Bool {
    var isDense = false
    for i in 0..<count {
      guard let entry = try hyperLogLog(key(i)) else { continue }
      if HyperLogLog.isDense(entry.sketch) { isDense = true }
      do {
        try HyperLogLog.merge(entry.sketch, into: maxima)
      } catch {
        throw Self.corruptedHyperLogLog
      }
    }
    return isDense
  }

  private func withRegisters<R>(_ body: (UnsafeMutableBufferPointer<UInt8>) throws(CommandError) -> R)
    throws(CommandError) -> R
  {
    let maxima = UnsafeMutableBufferPointer<UInt8>.allocate(capacity: HyperLogLog.registers)
    defer { maxima.deallocate() }
    maxima.initialize(repeating: 0)
    return try body(maxima)
  }

  /// Returns the estimate for the union of several keys.
  package func hyperLogLogUnionCount(_ count: Int, _ key: (Int) -> KeyView) throws(CommandError) -> UInt64 {
    try withRegisters { maxima throws(CommandError) in
      _ = try merged(count, key, into: maxima)
      return HyperLogLog.cardinality(ofRegisters: maxima)
    }
  }

  /// Merges the values at `count` keys into the first one, which is created if necessary.
  package func mergeHyperLogLogs(_ count: Int, _ key: (Int) -> KeyView) throws(CommandError) {
    let destination = key(0)
    try withRegisters { maxima throws(CommandError) in
      let isDense = try merged(count, key, into: maxima)
      let position = try hyperLogLogForWrite(destination)
      var edited = editor(position)
      do {
        if isDense { try edited.makeDense() }
        try edited.raise(to: maxima)
      } catch {
        throw Self.corruptedHyperLogLog
      }
      edited.invalidateCache()
      replaceBytes(destination, at: position, with: edited.bytes)
      if position == nil { added(destination) }
    }
    if effects.isRecording {
      effects.begin(index, 1 + count, "PFMERGE")
      for i in 0..<count { effects.argument(key(i)) }
    }
    changed(destination, .string, "pfadd")
  }

  /// Converts a sparse value to the dense encoding. Returns whether it was sparse; nil if the key does not exist.
  package func makeHyperLogLogDense(_ key: KeyView) throws(CommandError) -> Bool? {
    guard let position = try hyperLogLogForWrite(key) else { return nil }
    guard !HyperLogLog.isDense(position.entry.sketch) else { return false }
    var edited = editor(position)
    do { try edited.makeDense() } catch { throw Self.corruptedHyperLogLog }
    replaceBytes(key, at: position, with: edited.bytes)
    if effects.isRecording {
      effects.begin(index, 3, "PFDEBUG")
      effects.argument("TODENSE")
      effects.argument(key)
    }
    engine.dirty &+= 1
    return true
  }
}

extension Entry {
  /// The bytes of a string. A string that is stored as an integer is too short to be a HyperLogLog, and counts as
  /// empty.
  var sketch: UnsafeRawBufferPointer {
    if case .bytes(let bytes)? = string { bytes } else { UnsafeRawBufferPointer(start: nil, count: 0) }
  }
}
