internal import CTern

/// Where replies are written: a growable run of bytes that speaks RESP2 or RESP3.
///
/// A handle, so that handlers can pass it on for nothing; copies write into the same bytes. Made with `init`, given
/// back with `destroy`.
package struct ReplyBuffer: @unchecked Sendable {
  private struct State {
    var base: UnsafeMutableRawPointer
    var count = 0
    var capacity: Int
    var isRESP3 = false
    /// Replies are not written while this is set (CLIENT REPLY OFF and SKIP, the link from the primary).
    var isMuted = false
    var errorCount = 0
    /// Called before the buffer grows beyond `freeBytesMax`: see `cutsOff`.
    var cutsOff: ((_ bytes: Int) -> Bool)?
    var isCutOff = false
    var growths: Int = 0
  }
  private static let freeBytesMax = 64 << 10
  /// Before a buffer with a limit grows beyond this, the system is asked: a failed allocation would end the process.
  private static let certainBytesMax: Int = 2 << 20

  private let state: UnsafeMutablePointer<State>

  package init(capacity: Int = 512) {
    state = .allocate(capacity: 1)
    state.initialize(to: State(base: .allocate(byteCount: capacity, alignment: 16), capacity: capacity))
  }

  package func destroy() {
    state.pointee.base.deallocate()
    state.deinitialize(count: 1)
    state.deallocate()
  }

  @inline(__always) package var count: Int { state.pointee.count }
  @inline(__always) package var bytes: UnsafeRawBufferPointer {
    UnsafeRawBufferPointer(start: state.pointee.base, count: count)
  }
  package var capacity: Int { state.pointee.capacity }
  /// The number of error replies written so far. An increase shows that a command failed.
  @inline(__always) package var errorCount: Int { state.pointee.errorCount }

  @inline(__always) package var isRESP3: Bool {
    get { state.pointee.isRESP3 }
    nonmutating set { state.pointee.isRESP3 = newValue }
  }
  @inline(__always) package var isMuted: Bool {
    get { state.pointee.isMuted }
    nonmutating set { state.pointee.isMuted = newValue }
  }

  /// Receives the future size of the buffer, and returns whether that is too much for the client. Then the replies are
  /// dropped and the buffer is muted, so that an endless reply takes no more memory. It receives `Int.max` if the
  /// system has no memory for the reply.
  package var cutsOff: ((_ bytes: Int) -> Bool)? {
    get { state.pointee.cutsOff }
    nonmutating set { state.pointee.cutsOff = newValue }
  }

  /// Replies were dropped: see `cutsOff`.
  @inline(__always) package var isCutOff: Bool { state.pointee.isCutOff }

  /// Makes a buffer that was cut off usable again.
  package func restore() {
    removeAll()
    state.pointee.isCutOff = false
    isMuted = false
  }

  /// How often the buffer has grown since `takeGrowths`.
  var growths: Int { state.pointee.growths }
  func takeGrowths() -> Int {
    defer { state.pointee.growths = 0 }
    return state.pointee.growths
  }

  /// Writes even if the buffer is muted: push messages also reach a client that wants no replies.
  package func unmuted(_ body: () -> Void) {
    let wasMuted = isMuted
    isMuted = false
    body()
    isMuted = wasMuted
  }

  /// Forgets the bytes, and the memory too if it grew past `keeping`.
  package func removeAll(keeping: Int = 64 << 10) {
    state.pointee.count = 0
    if state.pointee.capacity > keeping {
      state.pointee.base.deallocate()
      state.pointee.base = .allocate(byteCount: 512, alignment: 16)
      state.pointee.capacity = 512
    }
  }

  package func truncate(to count: Int) { state.pointee.count = min(state.pointee.count, max(0, count)) }

  /// Drops the first `count` bytes, and moves the rest to the front.
  package func removeFirst(_ count: Int) {
    let remaining: Int = max(0, state.pointee.count - count)
    state.pointee.base.copyMemory(from: state.pointee.base + (state.pointee.count - remaining), byteCount: remaining)
    state.pointee.count = remaining
  }

  /// Exchanges the bytes, but not the protocol version, with another buffer in O(1). A driver takes the output this way
  /// while it holds the lock.
  package func exchangeBytes(with other: ReplyBuffer) {
    swap(&state.pointee.base, &other.state.pointee.base)
    swap(&state.pointee.count, &other.state.pointee.count)
    swap(&state.pointee.capacity, &other.state.pointee.capacity)
  }

  /// Appends all bytes to another buffer, in O(1) if that one is empty. Returns their number.
  package func move(to other: ReplyBuffer) -> Int {
    let count = self.count
    if count == 0 { return 0 }
    if state.pointee.isCutOff {
      removeAll()
      return 0
    }
    if other.count == 0 {
      exchangeBytes(with: other)
    } else {
      other.raw(bytes)
      removeAll()
    }
    return count
  }

  // MARK: raw bytes

  /// Whether `bytes` more may be written. If so, there is room for them.
  @inline(__always)
  private func accepts(_ bytes: Int) -> Bool {
    !state.pointee.isMuted && (state.pointee.capacity &- state.pointee.count >= bytes || grow(bytes))
  }

  @inline(never)
  private func grow(_ bytes: Int) -> Bool {
    let needed: Int = state.pointee.count + bytes
    let capacity: Int = max(state.pointee.capacity * 2, needed)
    if needed > Self.freeBytesMax, let cutsOff = state.pointee.cutsOff,
      cutsOff(capacity <= Self.certainBytesMax || tern_has_room(capacity) != 0 ? needed : .max)
    {
      removeAll()
      state.pointee.isCutOff = true
      isMuted = true
      return false
    }
    state.pointee.growths += 1
    let base = UnsafeMutableRawPointer.allocate(byteCount: capacity, alignment: 16)
    base.copyMemory(from: state.pointee.base, byteCount: state.pointee.count)
    state.pointee.base.deallocate()
    state.pointee.base = base
    state.pointee.capacity = capacity
    return true
  }

  /// The caller has ensured the room.
  @inline(__always)
  private func putBytes(_ bytes: UnsafeRawPointer, _ count: Int) {
    (state.pointee.base + state.pointee.count).copyMemory(from: bytes, byteCount: count)
    state.pointee.count &+= count
  }

  @inline(__always)
  package func raw(_ text: StaticString) {
    guard accepts(text.utf8CodeUnitCount) else { return }
    putBytes(text.utf8Start, text.utf8CodeUnitCount)
  }
  package func raw(_ bytes: UnsafeRawBufferPointer) {
    guard let base = bytes.baseAddress, accepts(bytes.count) else { return }
    putBytes(base, bytes.count)
  }
  package func raw(_ bytes: some Collection<UInt8>) {
    if bytes.withContiguousStorageIfAvailable({ raw(UnsafeRawBufferPointer($0)) }) == nil {
      Array(bytes).withUnsafeBytes { raw($0) }
    }
  }

  // MARK: replies

  /// Writes a type's letter, a number and a newline to `out`, which must have room for 32 bytes; returns the end.
  @inline(__always)
  private static func putHeader(_ type: UInt8, _ value: Int64, at out: UnsafeMutableRawPointer)
    -> UnsafeMutableRawPointer
  {
    // Up to 99, which most are, all of it is one store.
    let small = UInt64(bitPattern: value)
    if small < 10 {
      out.storeBytes(of: UInt32(type) | (48 &+ UInt32(truncatingIfNeeded: small)) &<< 8 | 0x0a0d_0000, as: UInt32.self)
      return out + 4
    }
    if small < 100 {
      let tens = small / 10
      out.storeBytes(
        of: UInt64(type) | (48 &+ tens) &<< 8 | (48 &+ small &- tens &* 10) &<< 16 | 0x0a_0d00_0000, as: UInt64.self)
      return out + 5
    }
    out.storeBytes(of: type, as: UInt8.self)
    let end = out + (1 &+ Decimal.write(value, to: out + 1))
    end.storeBytes(of: 0x0a0d, as: UInt16.self)
    return end + 2
  }

  /// Writes a bulk string to `out`, which must have room for 32 bytes more than it has; returns the end.
  @inline(__always)
  private static func putBulk(_ bytes: UnsafeRawBufferPointer, at out: UnsafeMutableRawPointer)
    -> UnsafeMutableRawPointer
  {
    let content = putHeader(UInt8(ascii: "$"), Int64(bytes.count), at: out)
    if let base = bytes.baseAddress { content.copyMemory(from: base, byteCount: bytes.count) }
    (content + bytes.count).storeBytes(of: 0x0a0d, as: UInt16.self)
    return content + bytes.count + 2
  }

  // Hundreds of call sites write replies. Inlined, these methods would make up a sixth of the engine's code and of its
  // build time.
  @inline(never)
  private func header(_ type: UInt8, _ value: Int64) { headerAtOnce(type, value) }

  @inline(__always)
  private func headerAtOnce(_ type: UInt8, _ value: Int64) {
    guard accepts(32) else { return }
    let start = state.pointee.base + state.pointee.count
    state.pointee.count &+= Self.putHeader(type, value, at: start) - start
  }

  @inline(__always)
  private func header(_ type: StaticString, _ value: Int64) { header(type.utf8Start.pointee, value) }

  @inline(__always) package func ok() { raw("+OK\r\n") }
  package func queued() { raw("+QUEUED\r\n") }

  package func simple(_ text: StaticString) {
    raw("+")
    raw(text)
    raw("\r\n")
  }
  package func simple(_ text: some StringProtocol) {
    raw("+")
    raw(Array(text.utf8))
    raw("\r\n")
  }

  /// The line of an error, code word first; line breaks in it become spaces, as they would break the protocol.
  package func error(_ line: some StringProtocol) {
    state.pointee.errorCount &+= 1
    raw("-")
    raw(line.utf8.map { $0 == 13 || $0 == 10 ? 32 : $0 })
    raw("\r\n")
  }

  /// Writes an error reply whose text, code word first, need not be UTF-8.
  package func error(bytes line: [UInt8]) {
    state.pointee.errorCount &+= 1
    raw("-")
    raw(line.map { $0 == 13 || $0 == 10 ? 32 : $0 })
    raw("\r\n")
  }

  @inline(__always) package func integer(_ value: Int64) { header(":", value) }
  @inline(__always) package func integer(_ value: Int) { header(":", Int64(value)) }
  /// As `integer`, but inlined: for INCR.
  @inline(__always) func integerAtOnce(_ value: Int64) { headerAtOnce(UInt8(ascii: ":"), value) }

  @inline(never)
  package func bulk(_ bytes: UnsafeRawPointer, _ count: Int) { bulkAtOnce(bytes, count) }

  /// As `bulk`, but inlined: for GET.
  @inline(__always)
  func bulkAtOnce(_ bytes: UnsafeRawPointer, _ count: Int) {
    guard accepts(count &+ 32) else { return }
    let start = state.pointee.base + state.pointee.count
    state.pointee.count &+= Self.putBulk(UnsafeRawBufferPointer(start: bytes, count: count), at: start) - start
  }
  package func bulk(_ bytes: UnsafeRawBufferPointer) {
    if let base = bytes.baseAddress { bulk(base, bytes.count) } else { raw("$0\r\n\r\n") }
  }
  package func bulk(_ bytes: [UInt8]) { bytes.withUnsafeBytes { bulk($0) } }
  package func bulk(_ text: some StringProtocol) {
    var text = String(text)
    text.withUTF8 { bulk(UnsafeRawBufferPointer($0)) }
  }
  package func bulk(_ text: StaticString) { bulk(UnsafeRawPointer(text.utf8Start), text.utf8CodeUnitCount) }

  /// An integer as a bulk string.
  @inline(never)
  package func bulk(integer value: Int64) {
    guard accepts(64) else { return }
    let digits = Decimal.digitCount(value.magnitude) &+ (value < 0 ? 1 : 0)
    let start = state.pointee.base + state.pointee.count
    let content = Self.putHeader(UInt8(ascii: "$"), Int64(digits), at: start)
    let end = content + Decimal.write(value, to: content)
    end.storeBytes(of: 0x0a0d, as: UInt16.self)
    state.pointee.count &+= end - start &+ 2
  }

  /// An array of three bulk strings: a command with two arguments.
  @inline(__always)
  func command(_ name: StaticString, _ first: UnsafeRawBufferPointer, _ second: UnsafeRawBufferPointer) {
    guard accepts(name.utf8CodeUnitCount &+ first.count &+ second.count &+ 128) else { return }
    let start = state.pointee.base + state.pointee.count
    var end = Self.putHeader(UInt8(ascii: "*"), 3, at: start)
    end = Self.putBulk(UnsafeRawBufferPointer(start: name.utf8Start, count: name.utf8CodeUnitCount), at: end)
    end = Self.putBulk(first, at: end)
    end = Self.putBulk(second, at: end)
    state.pointee.count &+= end - start
  }

  /// `$-1` or `_`.
  @inline(__always) package func null() { if state.pointee.isRESP3 { raw("_\r\n") } else { raw("$-1\r\n") } }
  /// `*-1` or `_`.
  package func nullArray() { if isRESP3 { raw("_\r\n") } else { raw("*-1\r\n") } }

  @inline(__always) package func array(_ count: Int) { header("*", Int64(count)) }
  /// A map of `count` pairs; in RESP2 an array of twice as many.
  package func map(_ count: Int) { if isRESP3 { header("%", Int64(count)) } else { header("*", Int64(count * 2)) } }
  package func set(_ count: Int) { if isRESP3 { header("~", Int64(count)) } else { header("*", Int64(count)) } }
  package func push(_ count: Int) { if isRESP3 { header(">", Int64(count)) } else { header("*", Int64(count)) } }
  package func boolean(_ value: Bool) {
    if isRESP3 { raw(value ? "#t\r\n" : "#f\r\n") } else { integer(value ? 1 : 0) }
  }

  /// With the fewest digits that read back as the same number; `inf` and `-inf`.
  package func double(_ value: Double) {
    if let integer = DoubleText.integer(value) {
      if isRESP3 { header(",", integer) } else { bulk(integer: integer) }
      return
    }
    DoubleText.with(value) { text in
      guard isRESP3 else { return bulk(text) }
      raw(",")
      raw(text)
      raw("\r\n")
    }
  }

  /// A number that has been written already.
  package func double(text: [UInt8]) {
    guard isRESP3 else { return bulk(text) }
    raw(",")
    raw(text)
    raw("\r\n")
  }

  package func verbatim(_ text: some StringProtocol, format: StaticString = "txt") {
    guard isRESP3 else { return bulk(text) }
    let bytes = Array(text.utf8)
    header("=", Int64(bytes.count + 4))
    raw(format)
    raw(":")
    raw(bytes)
    raw("\r\n")
  }

  /// Any value, in this buffer's protocol.
  package func value(_ value: RESPValue) {
    switch value {
    case .simpleString(let bytes): simple(String(decoding: bytes, as: UTF8.self))
    case .error(let line): error(String(decoding: line, as: UTF8.self))
    case .integer(let value): integer(value)
    case .bulkString(let bytes): bulk(bytes)
    case .null: null()
    case .array(let elements):
      array(elements.count)
      for element in elements { self.value(element) }
    case .set(let elements):
      set(elements.count)
      for element in elements { self.value(element) }
    case .push(let elements):
      push(elements.count)
      for element in elements { self.value(element) }
    case .map(let pairs):
      map(pairs.count)
      for pair in pairs {
        self.value(pair.key)
        self.value(pair.value)
      }
    case .double(let value): double(value)
    case .boolean(let value): boolean(value)
    case .bigNumber(let digits):
      if isRESP3 {
        raw("(")
        raw(digits)
        raw("\r\n")
      } else {
        bulk(digits)
      }
    case .verbatim(_, let text): verbatim(String(decoding: text, as: UTF8.self))
    }
  }
}
