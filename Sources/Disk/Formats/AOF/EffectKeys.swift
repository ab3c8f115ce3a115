package import TernEngine

/// The keys of a logged command.
package enum EffectKeys {
  /// The index of a key's argument, and the key's database.
  package struct KeyPosition {
    package var index: Int
    package var database: Int
  }

  package struct Found {
    /// In the order of the arguments.
    package var changed: [KeyPosition] = []
    package var all: [KeyPosition] = []
    /// The command changes whole databases.
    package var isWhole = false
  }

  /// - Parameters:
  ///   - upper: the command's name, in upper case
  ///   - database: the database that the log's reader has selected
  package static func find(_ upper: String, _ words: [[UInt8]], in table: CommandTable, _ database: Int) -> Found {
    var found = Found()
    guard let spec = spec(upper, words, in: table), spec.flags.contains(.write) else { return found }
    found.isWhole = ["FLUSHDB", "FLUSHALL", "SWAPDB"].contains(upper)
    ArgumentList.withViews(of: words) { views in
      guard let first = views.baseAddress else { return }
      var seen: Set<Int> = []
      for reference in KeyReference.find(spec, first, views.count) where seen.insert(reference.index).inserted {
        found.all.append(KeyPosition(index: reference.index, database: database))
        if !reference.flags.contains(.readOnly) {
          found.changed.append(KeyPosition(index: reference.index, database: database))
        }
      }
    }
    guard let other = otherDatabase(upper, words) else { return found }
    if upper == "MOVE" {
      // The key leaves one database and appears in the other.
      found.changed += found.changed.map { KeyPosition(index: $0.index, database: other) }
    } else {
      for i in found.changed.indices { found.changed[i].database = other }
    }
    found.all += found.changed
    return found
  }

  /// A second database that the command writes to.
  private static func otherDatabase(_ upper: String, _ words: [[UInt8]]) -> Int? {
    func number(_ word: [UInt8]) -> Int? { Decimal.parse(word).map { Int($0) } }
    switch upper {
    case "MOVE": return words.count > 2 ? number(words[2]) : nil
    case "COPY":
      for i in words.indices.dropFirst(3)
      where String(decoding: words[i], as: UTF8.self).uppercased() == "DB" && i + 1 < words.count {
        return number(words[i + 1])
      }
      return nil
    default: return nil
    }
  }

  private static func spec(_ upper: String, _ words: [[UInt8]], in table: CommandTable) -> CommandSpec? {
    guard let record = table.find(declared: upper) else { return nil }
    guard record.pointee.hasSubcommands, words.count > 1 else { return record.pointee.spec }
    return words[1].withUnsafeBytes { bytes in
      bytes.baseAddress.flatMap { table.find(subcommand: $0, bytes.count, of: record.pointee.id)?.pointee.spec }
    }
  }
}

/// A command's words in one piece of memory, for those who find its keys.
package enum ArgumentList {
  package static func withViews<R>(of words: [[UInt8]], _ body: (UnsafeBufferPointer<ArgumentView>) -> R) -> R {
    // Arguments need a valid pointer even if all are empty.
    (Array(words.joined()) + [0]).withUnsafeBytes { bytes in
      withUnsafeTemporaryAllocation(of: ArgumentView.self, capacity: words.count) { views in
        var start = 0
        for (i, word) in words.enumerated() {
          guard let base = bytes.baseAddress else { break }
          views.initializeElement(at: i, to: ArgumentView(base + start, word.count))
          start += word.count
        }
        return body(UnsafeBufferPointer(rebasing: views[..<words.count]))
      }
    }
  }
}
