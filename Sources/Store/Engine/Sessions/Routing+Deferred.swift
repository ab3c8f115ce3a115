/// Looks at commands that are queued or set aside.
extension Routing {
  /// Visits the commands that go to the leader next. It parses them again, so it is too slow for every command.
  package func forEachForwarded(of session: Session, _ body: (Call) -> Void) {
    guard let deferral: Deferral = session.deferral else { return }
    guard deferral.kind != .transaction else { return forEachQueued(of: session, body) }
    var parser: RESPReplyParser = RESPReplyParser(limits: .trusted)
    deferral.run.withUnsafeBytes { parser.append($0) }
    while let words: [[UInt8]] = (try? parser.next())?.elements?.compactMap(\.bytes) {
      guard let command: UnsafeMutablePointer<CommandRecord> = record(for: words) else { continue }
      let item: Transaction.Queued = Array(words.joined()).withUnsafeBytes { bytes in
        var end: UnsafeRawPointer = bytes.baseAddress ?? emptyBytes
        let views: [ArgumentView] = words.map { word in
          end += word.count
          return ArgumentView(end - word.count, word.count)
        }
        return views.withUnsafeBufferPointer { Transaction.Queued(command, $0) }
      }
      item.withCall(of: engine, session, body)
    }
  }

  package func forEachQueued(of session: Session, _ body: (Call) -> Void) {
    for item in session.transaction.queued { item.withCall(of: engine, session, body) }
  }

  private func record(for words: [[UInt8]]) -> UnsafeMutablePointer<CommandRecord>? {
    guard let name: [UInt8] = words.first, let parent = engine.table.find(name, name.count) else { return nil }
    guard parent.pointee.hasSubcommands, words.count > 1 else { return parent }
    return engine.table.find(subcommand: words[1], words[1].count, of: parent.pointee.id)
  }
}
