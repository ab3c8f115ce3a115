internal import CTern

// A string is never changed. Its value carries a part of its hash, so two strings that differ usually differ in their
// values already. Names and constants of scripts are interned; strings made at run time are not, because a script that
// runs for a microsecond would spend more on interning than it saves in comparisons.

/// A string's hash for comparisons. It covers all bytes up to 64, and some of a longer string. It is computed from the
/// source of the bytes where possible, since reading recently written memory in other units causes a stall.
@inline(__always)
func hash(_ bytes: UnsafeRawPointer, _ count: Int) -> UInt32 {
  let prime: UInt64 = 0x9E37_79B9_7F4A_7C15
  var hash = UInt64(truncatingIfNeeded: count) &* prime
  if count >= 8 {
    if count > 32 {
      hash = hashLong(bytes, count, hash)
    } else if count > 16 {
      hash = (hash ^ bytes.loadUnaligned(fromByteOffset: 8, as: UInt64.self)) &* prime
      hash = (hash ^ hash &>> 32 ^ bytes.loadUnaligned(fromByteOffset: count &- 16, as: UInt64.self)) &* prime
    }
    hash = (hash ^ bytes.loadUnaligned(as: UInt64.self)) &* prime
    hash = (hash ^ hash &>> 32 ^ bytes.loadUnaligned(fromByteOffset: count &- 8, as: UInt64.self)) &* prime
  } else if count >= 4 {
    let low = UInt64(bytes.loadUnaligned(as: UInt32.self))
    hash = (hash ^ low ^ UInt64(bytes.loadUnaligned(fromByteOffset: count &- 4, as: UInt32.self)) &<< 32) &* prime
  } else if count > 0 {
    let ends =
      UInt64(bytes.load(as: UInt8.self)) | UInt64(bytes.load(fromByteOffset: count &- 1, as: UInt8.self)) &<< 16
    hash = (hash ^ ends ^ UInt64(bytes.load(fromByteOffset: count / 2, as: UInt8.self)) &<< 8) &* prime
  }
  return UInt32(truncatingIfNeeded: (hash ^ hash &>> 29) &>> 24)
}

@inline(never)
private func hashLong(_ bytes: UnsafeRawPointer, _ count: Int, _ hash: UInt64) -> UInt64 {
  var hash = hash
  // 8 words at most, from all over.
  let step = max(8, (count &- 8) / 8)
  var i = 8
  while i < count &- 8 {
    hash = (hash ^ hash &>> 32 ^ bytes.loadUnaligned(fromByteOffset: i, as: UInt64.self)) &* 0x9E37_79B9_7F4A_7C15
    i &+= step
  }
  return hash
}

/// Like `copyMemory`, but faster for up to 32 bytes, which are copied in two parts that may overlap.
@inline(__always)
private func copyShort(_ from: UnsafeRawPointer, _ to: UnsafeMutableRawPointer, _ count: Int) {
  @inline(__always)
  func copyEnds<Part: BitwiseCopyable>(_ type: Part.Type) {
    let last: Int = count &- MemoryLayout<Part>.size
    to.storeBytes(of: from.loadUnaligned(as: Part.self), as: Part.self)
    to.storeBytes(of: from.loadUnaligned(fromByteOffset: last, as: Part.self), toByteOffset: last, as: Part.self)
  }
  if count >= 8 {
    if count > 32 {
      to.copyMemory(from: from, byteCount: count)
    } else if count > 16 {
      copyEnds(SIMD16<UInt8>.self)
    } else {
      copyEnds(UInt64.self)
    }
  } else if count >= 4 {
    copyEnds(UInt32.self)
  } else if count >= 2 {
    copyEnds(UInt16.self)
  } else if count == 1 {
    to.storeBytes(of: from.load(as: UInt8.self), as: UInt8.self)
  }
}

extension Array<UInt8> {
  /// `withUnsafeBytes` with a typed error.
  @inline(__always)
  func withBytes<Result, Failure: Error>(_ body: (UnsafeRawBufferPointer) throws(Failure) -> Result) throws(Failure)
    -> Result
  {
    try withUnsafeBufferPointer { (bytes) throws(Failure) in try body(UnsafeRawBufferPointer(bytes)) }
  }
}

extension Cage {
  /// Below 0, 0 or above 0, by bytes.
  func compareBytes(_ a: Value, _ b: Value) -> Int {
    let x = string(a)
    let y = string(b)
    let order = Int(tern_memcmp(x.baseAddress, y.baseAddress, min(x.count, y.count)))
    return order != 0 ? order : x.count - y.count
  }

  @inline(__always)
  func areEqual(_ a: Value, _ b: Value) -> Bool {
    if a.isNumber && b.isNumber { return a.number == b.number }
    return a.isSame(as: b) || (a.isString && a.mayEqual(b) && haveSameBytes(a, b))
  }

  @inline(never)
  func haveSameBytes(_ a: Value, _ b: Value) -> Bool {
    let x = string(a)
    let y = string(b)
    return x.count == y.count && tern_memcmp(x.baseAddress, y.baseAddress, x.count) == 0
  }
}

extension LuaInterpreter {
  /// A block for a string of `count` bytes, to be filled in and then finished.
  @inline(__always)
  mutating func beginString(_ count: Int) throws(LuaError) -> UInt32 {
    if count >= LuaSettings.shortStringBytes { try admitLongString(count) }
    let count = UInt32(truncatingIfNeeded: count)
    let at = try allocate(StringObject.bytesOffset &+ count &+ 1, .string)
    let object: UnsafeMutablePointer<StringObject> = cage.at(at)
    object.pointee.count = count
    object.pointee.tableHash = 0
    cage.store(0 as UInt8, at &+ StringObject.bytesOffset &+ count)
    return at
  }

  @inline(never)
  private mutating func admitLongString(_ count: Int) throws(LuaError) {
    guard count <= settings.textLengthMax, count < 1 << 31 - 64 else { throw tooLong() }
    // Copying takes time, which is counted in steps.
    steps &-= count &>> 6
  }

  /// Raised before anything is allocated, so pcall may catch it, as in the C implementation.
  mutating func tooLong() -> LuaError { fail("memory allocation error: block too big", at: nil) }

  @inline(__always)
  func stringBytes(_ string: UInt32) -> UnsafeMutablePointer<UInt8> { cage.at(string &+ StringObject.bytesOffset) }

  @inline(__always)
  mutating func finishString(_ string: UInt32) -> Value {
    Value(string: string, hash: hash(stringBytes(string), Int(cage.load(string &+ 4, as: UInt32.self))))
  }

  @inline(never)
  package mutating func makeString(_ bytes: UnsafeRawBufferPointer) throws(LuaError) -> LuaValue {
    try makeString(LuaBytes(start: bytes.baseAddress ?? UnsafeRawPointer(scratch), count: bytes.count))
  }

  @inline(__always)
  mutating func makeString(_ bytes: LuaBytes) throws(LuaError) -> Value {
    let string: UInt32 = try beginString(bytes.count)
    let value = Value(string: string, hash: hash(bytes.start, bytes.count))
    copyShort(bytes.start, UnsafeMutableRawPointer(stringBytes(string)), bytes.count)
    return value
  }

  package mutating func makeString(_ text: String) throws(LuaError) -> LuaValue { try makeString(Array(text.utf8)) }

  package mutating func makeString(_ bytes: [UInt8]) throws(LuaError) -> LuaValue {
    try bytes.withBytes { (bytes) throws(LuaError) in try makeString(bytes) }
  }

  mutating func makeLiteral(_ text: StaticString) throws(LuaError) -> Value {
    try makeString(UnsafeRawBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount))
  }

  mutating func makeString(_ number: Double) throws(LuaError) -> Value {
    let out = scratch.assumingMemoryBound(to: UInt8.self)
    return try makeString(UnsafeRawBufferPointer(start: out, count: format(number, out)))
  }

  // MARK: building strings

  /// An empty array for building a text. Returned arrays are reused, so short texts need no allocation.
  mutating func takeBuffer() -> [UInt8] {
    var taken: [UInt8] = []
    swap(&taken, &buffer)
    return taken
  }

  mutating func giveBack(_ taken: inout [UInt8]) {
    guard taken.capacity <= 1 << 16 else { return }
    taken.removeAll(keepingCapacity: true)
    swap(&taken, &buffer)
  }

  // MARK: interning

  /// The one string with these bytes that outlives runs. Only between runs.
  mutating func intern(_ bytes: UnsafeRawBufferPointer) throws(LuaError) -> Value {
    if let known = names.find(bytes, cage) { return known }
    let new = try makeString(bytes)
    names.enter(new, cage)
    return new
  }

  mutating func intern(_ text: StaticString) throws(LuaError) -> Value {
    try intern(UnsafeRawBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount))
  }

  // MARK: concatenation

  /// `first ... last`, strings and numbers, as one string.
  mutating func concatenate(_ first: Registers, _ last: Registers, _ site: Site) throws(LuaError) -> Value {
    if first + 1 == last, first.pointee.isString, last.pointee.isString {
      let a = cage.string(first.pointee)
      let b = cage.string(last.pointee)
      let string = try beginString(a.count + b.count)
      let out = UnsafeMutableRawPointer(stringBytes(string))
      copyShort(a.baseAddress.unsafelyUnwrapped, out, a.count)
      copyShort(b.baseAddress.unsafelyUnwrapped, out + a.count, b.count)
      return finishString(string)
    }
    var count = 0
    var slot = first
    while slot <= last {
      guard slot.pointee.isString || slot.pointee.isNumber else {
        return try concatenateByMetamethod(first, last, site)
      }
      slot += 1
    }
    slot = first
    while slot <= last {
      if slot.pointee.isNumber { slot.pointee = try makeString(slot.pointee.number) }
      count += Int(cage.load(slot.pointee.handle &+ 4, as: UInt32.self))
      slot += 1
    }
    let string = try beginString(count)
    var out = UnsafeMutableRawPointer(stringBytes(string))
    slot = first
    while slot <= last {
      let bytes = cage.string(slot.pointee)
      copyShort(bytes.baseAddress.unsafelyUnwrapped, out, bytes.count)
      out += bytes.count
      slot += 1
    }
    return finishString(string)
  }
}
