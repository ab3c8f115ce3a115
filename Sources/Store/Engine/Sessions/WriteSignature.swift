/// What a leader adds to its log about the writes of a forwarded client, so that the client's own member recognizes
/// them.
package final class WriteSignature {
  /// A receipt is the message `label database reply` on this channel. It is the last effect of its unit, so a log has
  /// both or neither.
  package static let receiptChannel: String = "__tern:reply"
  /// Longer replies are left out of their receipts. An element has been in the log before, while a transaction may read
  /// much and write little.
  private static let replyBytesMax: (blocking: Int, other: Int) = (64 << 10, 4 << 10)

  /// For CLIENT TRACKING NOLOOP: a command that precedes each unit.
  private let prefix: [UInt8]?
  /// nil unless a receipt is wanted for the command or the transaction that comes next.
  private let label: [UInt8]?
  private var start: (reply: Int, log: Int64) = (0, 0)

  package init(prefix: [UInt8]?, receiptLabel: [UInt8]?) { (self.prefix, label) = (prefix, receiptLabel) }

  /// Precedes a command outside of a transaction, and each further attempt of a blocked one.
  func begin(_ call: Call) {
    call.engine.effects.sign(with: prefix)
    start = (call.reply.count, call.engine.log.endOffset)
  }

  func end(_ call: Call) {
    if let label { appendReceipt(label, call) }
    call.engine.effects.commit()
    call.engine.effects.sign(with: nil)
  }

  private func appendReceipt(_ label: [UInt8], _ call: Call) {
    let effects: Effects = call.engine.effects
    guard effects.isPending || call.engine.log.endOffset != start.log else { return }
    let reply: Slice<UnsafeRawBufferPointer> = call.reply.bytes.dropFirst(start.reply)
    let blocks: Bool = call.command.pointee.flags.contains(.blocking)
    // A command that goes on waiting has at most created its consumer or removed expired keys, which may happen twice.
    if blocks, reply.isEmpty { return }
    var message: [UInt8] = label + " \(call.session.databaseIndex) ".utf8
    if reply.count <= (blocks ? Self.replyBytesMax.blocking : Self.replyBytesMax.other) { message += reply }
    effects.begin(effects.selectedDatabase, 3, "PUBLISH")
    effects.argument(Array(Self.receiptChannel.utf8))
    effects.argument(message)
  }
}
