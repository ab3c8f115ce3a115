/// A blocking command that moves to another leader keeps its deadline. Libraries such as RQ give up a connection whose
/// reply is overdue.
extension Deferral {
  /// Rewrites the timeout of the blocking command in `run`, unless it has none or an invalid one.
  ///
  /// - Parameter change: takes and returns milliseconds
  package func changeTimeout(_ change: (Int64) -> Int64) {
    var words: [[UInt8]] = run.withUnsafeBytes { bytes in
      var scan: CommandScan = CommandScan()
      return scan.read(bytes, at: 0) == bytes.count ? scan.arguments.map { Array($0.buffer) } : []
    }
    guard let (index, isInSeconds) = Self.timeoutArgument(in: words), words[index].count <= 255 else { return }
    let old: Int64? =
      isInSeconds ? words[index].withUnsafeBytes { ExtendedFloat($0)?.milliseconds } : Decimal.parse(words[index])
    guard let old, old > 0 else { return }
    // 0 would wait for ever.
    let new: Int64 = max(1, change(old))
    words[index] = Array((isInSeconds ? "\(new / 1000).\(String(1000 + new % 1000).dropFirst())" : "\(new)").utf8)
    run = RESPCommand.encode(words)
  }

  private static func timeoutArgument(in words: [[UInt8]]) -> (index: Int, isInSeconds: Bool)? {
    func word(_ index: Int) -> String { String(decoding: words[index].prefix(16), as: UTF8.self).uppercased() }
    guard words.count > 2 else { return nil }
    switch word(0) {
    case "BLPOP", "BRPOP", "BLMOVE", "BRPOPLPUSH", "BZPOPMIN", "BZPOPMAX": return (words.count - 1, true)
    case "BLMPOP", "BZMPOP": return (1, true)
    case "WAIT", "WAITAOF": return (words.count - 1, false)
    case "XREADGROUP":
      var index: Int = 1
      while index + 1 < words.count, word(index) != "STREAMS" {
        if word(index) == "BLOCK" { return (index + 1, false) }
        index += word(index) == "GROUP" ? 3 : 1
      }
      return nil
    default: return nil
    }
  }
}
