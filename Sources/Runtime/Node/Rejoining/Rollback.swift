internal import TernEngine
internal import TernFormats

/// Takes the data back to an earlier offset of the log: restores a checkpoint, and repeats the log from there.
struct Rollback {
  private static let pieceBytes: Int = 256 << 10

  private let engine: Engine
  private let checkpoint: Checkpoint
  private let offset: Int64

  /// nil if the checkpoint cannot be used.
  init?(to offset: Int64, from checkpoint: Checkpoint, in engine: Engine) {
    guard engine.log.startOffset <= checkpoint.offset, checkpoint.point.isUsable(in: engine) else { return nil }
    self.engine = engine
    self.checkpoint = checkpoint
    self.offset = offset
  }

  /// Whether cutting the log at `offset` may discard writes. False only if the remainder is short, and has nothing but
  /// pub/sub messages and control commands.
  static func mayUndoWrites(after offset: Int64, in engine: Engine) -> Bool {
    let tail: Range<Int64> = offset..<engine.log.endOffset
    let messages: Set<String> = ["PUBLISH", "SPUBLISH", "PING", "REPLCONF", "SELECT"]
    return tail.count > pieceBytes || !allCommands(in: tail, of: engine) { messages.contains(name(of: $0)) }
  }

  /// Restores the checkpoint and replays the log up to `offset`. Returns the reason for a failure, or nil on success.
  /// `execute` runs a command, and returns its error.
  func run(_ execute: ([[UInt8]]) -> String?) -> String? {
    guard checkpoint.point.restore(in: engine) else { return "its checkpoint is gone" }
    var failure: String? = execute([Array("SELECT".utf8), Array("\(checkpoint.database)".utf8)])
    let isComplete: Bool = Self.allCommands(in: checkpoint.offset..<offset, of: engine) { command in
      failure = failure ?? execute(command)
      return failure == nil
    }
    return failure ?? (isComplete ? nil : "no command of its log ends at offset \(offset)")
  }

  private static func name(of command: [[UInt8]]) -> String {
    String(decoding: command.first ?? [], as: UTF8.self).uppercased()
  }

  /// Whether the range consists of whole commands, and `body` returns true for all but MULTI and EXEC.
  private static func allCommands(in range: Range<Int64>, of engine: Engine, _ body: ([[UInt8]]) -> Bool) -> Bool {
    var parser: RESPReplyParser = RESPReplyParser(limits: .trusted)
    for start in stride(from: range.lowerBound, to: range.upperBound, by: Self.pieceBytes) {
      let count: Int = min(Self.pieceBytes, Int(range.upperBound - start))
      guard let bytes: [UInt8] = engine.log.bytes(from: start, limit: count) else { return false }
      parser.append(bytes)
      while let words: [RESPValue] = (try? parser.next())?.elements {
        let command: [[UInt8]] = words.map { $0.bytes ?? [] }
        guard ["MULTI", "EXEC"].contains(Self.name(of: command)) || body(command) else { return false }
      }
    }
    return parser.bufferedByteCount == 0
  }
}
