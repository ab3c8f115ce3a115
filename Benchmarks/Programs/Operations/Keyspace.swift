import TernDataTypes
import TernEngine

/// A keyspace to measure, without a network or a node. It is identical in every run: its clock stands still (so the
/// results exclude the two clock readings per batch of up to 64 commands), and its random numbers are seeded. Names
/// have 16 bytes and values 32.
final class Keyspace {
  static let now: Int64 = 1_700_000_000_000

  let engine: Engine
  let session: Session
  let database: Database
  /// 32 bytes that look like no number.
  let value: UnsafeRawBufferPointer
  private let text: UnsafeMutableRawPointer
  private var position: UInt64 = 0

  init() {
    engine = Engine(
      databases: 1, commands: EngineCommands.all + Modules.commands, random: SplitMix64(seed: 20_261), now: Keyspace.now
    ) {
      0
    }
    session = engine.openSession(address: "benchmark", localAddress: "benchmark")
    database = engine.database(0)
    text = .allocate(byteCount: 64, alignment: 16)
    text.initializeMemory(as: UInt8.self, repeating: UInt8(ascii: "x"), count: 64)
    value = UnsafeRawBufferPointer(start: text + 32, count: 32)
  }

  deinit { text.deallocate() }

  /// The `i`th name: eight letters, and the number as eight bytes. Valid until the next call.
  @inline(__always)
  func name(_ i: Int) -> UnsafeRawBufferPointer {
    text.storeBytes(of: UInt64(truncatingIfNeeded: i), toByteOffset: 8, as: UInt64.self)
    return UnsafeRawBufferPointer(start: text, count: 16)
  }

  @inline(__always)
  func key(_ i: Int) -> KeyView { database.key(name(i)) }

  /// The next of a sequence that visits all of 0..<count about equally often, in an order that no prefetcher guesses,
  /// and costs next to nothing (multiples of the golden ratio).
  @inline(__always)
  func next(below count: Int) -> Int {
    position &+= 0x9E37_79B9_7F4A_7C15
    return Int(truncatingIfNeeded: position.multipliedFullWidth(by: UInt64(truncatingIfNeeded: count)).high)
  }

  func fill(_ range: Range<Int>) {
    for i in range { database.setString(key(i), value) }
  }

  func remove(_ range: Range<Int>) {
    for i in range { database.remove(key(i)) }
  }

  /// Executes requests as they come from a connection; the bytes of the replies, which are then forgotten.
  func execute(_ requests: [UInt8]) -> Int {
    let consumed = requests.withUnsafeBytes { engine.execute(session, $0, now: Keyspace.now) }
    defer { session.reply.removeAll() }
    return consumed == requests.count && session.reply.errorCount == 0 ? session.reply.count : 0
  }

  /// Runs later requests as a user who may run everything except administrative commands, on keys with the prefix that
  /// all names here have.
  func restrictUser() {
    for command in [["ACL", "SETUSER", "app", "on", "nopass", "~xxxx*", "+@all", "-@admin"], ["AUTH", "app", "any"]] {
      var request: [UInt8] = []
      RESPCommand.encode(command.map { Array($0.utf8) }, into: &request)
      _ = execute(request)
    }
  }

  /// The figure of a run that may fail, 0 if it does.
  @inline(__always)
  static func figure(_ body: () throws -> Int) -> Int { (try? body()) ?? 0 }

  static func bytes(_ text: StaticString) -> UnsafeRawBufferPointer {
    UnsafeRawBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount)
  }
}
