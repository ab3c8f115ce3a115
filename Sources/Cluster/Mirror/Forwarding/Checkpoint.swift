internal import TernEngine
internal import TernNode
internal import TernSharding

/// The mirror's own key in the target, which tells a later mirror where to continue. Its value is one of
///
///     0                           the keys are those of a mirror, which cannot be continued
///     1 REPLID OFFSET DATABASE    the target has everything up to this position of the log;
///                                 `TargetKeys.signature` may follow
///     2 REPLID OFFSET             clients were sent here (`NodeCore.switchMark`)
final class Checkpoint: @unchecked Sendable {
  static let key: [UInt8] = Array("__tern:mirror".utf8)
  static let slot: Int = HashSlot.of(key)
  static let none: String = "0"

  static func text(_ position: LogPosition, _ context: MirrorContext) -> String {
    let signature: String = context.targetKeys.signature
    return "1 \(position.replid) \(position.offset) \(position.database)" + (signature.isEmpty ? "" : " \(signature)")
  }

  /// nil also if the records were stored for other declarations.
  static func position(_ text: String, _ context: MirrorContext) -> LogPosition? {
    let parts: [Substring] = text.split(separator: " ")
    guard parts.count >= 4, parts[0] == "1", let offset = Int64(parts[2]), let database = Int(parts[3]), database >= 0,
      parts.dropFirst(4).joined() == context.targetKeys.signature
    else { return nil }
    return LogPosition(replid: String(parts[1]), offset: offset, database: database)
  }

  static func command(_ text: String) -> [String] { ["SET", String(decoding: key, as: UTF8.self), text] }

  private let ledger: MirrorLedger
  private let servers: TargetServers
  /// The value in the target; nil if it is not known.
  var stored: String?
  private var nextWrite: Int64 = 0

  init(_ ledger: MirrorLedger, _ servers: TargetServers, stored: String?) {
    self.ledger = ledger
    self.servers = servers
    self.stored = stored
  }

  /// Once a second, stores the position up to which no write is pending.
  func tick(_ context: MirrorContext, _ log: borrowing LogCursor) {
    guard context.now >= nextWrite else { return }
    nextWrite = context.now + 1_000_000_000
    if log.reader.bufferedByteCount == 0 { ledger.begin(log.generation) }
    let oldest: MirrorLedger.Generation = ledger.oldestGeneration
    let position: LogPosition = LogPosition(replid: log.replid, offset: oldest.offset, database: oldest.database)
    let text: String = oldest == .fullCopy ? Self.none : Self.text(position, context)
    if text != stored { write(text) { _ in } }
  }

  func write(_ text: String, _ completion: @escaping @Sendable (_ isStored: Bool) -> Void) {
    guard let pipeline = servers.pipeline(for: Self.slot) else { return completion(false) }
    pipeline.ask(Self.command(text).map { Array($0.utf8) }, in: 0) { [self] in
      stored = $0?.text == "OK" ? text : nil
      completion(stored != nil)
    }
  }
}
