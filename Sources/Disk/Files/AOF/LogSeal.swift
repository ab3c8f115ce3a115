import TernWire

/// The durable end of the log, recorded apart from it: what each file contained at the last fsync.
///
/// After each fsync one line is appended to the seal's file. The last intact line counts:
///
///     <history epoch> <offset> <type><sequence>:<size>:<digest>:<head> … <checksum of the line>
///
/// The file is not synced itself. After a power failure it may be older than the log, but never newer.
package struct LogSeal: Hashable, Sendable {
  struct File: Hashable, Sendable {
    var type: AOFManifest.FileType
    var sequence: Int64
    var byteCount: Int
    var digest: UInt32
    var head: UInt32
  }

  package var historyEpoch: UInt64
  package var offset: Int64
  var files: [File]

  /// A longer file is replaced by its last line.
  static let bytesMax: Int = 256 << 10

  var line: [UInt8] {
    // One follows each fsync, where building a string would take as long as writing it.
    [UInt8](unsafeUninitializedCapacity: 64 + 72 * files.count) { room, count in
      guard let start: UnsafeMutablePointer<UInt8> = room.baseAddress else { return }
      func add(_ byte: UInt8) {
        start[count] = byte
        count += 1
      }
      func add(_ number: Int64, after separator: UInt8) {
        add(separator)
        count += Decimal.write(number, to: start + count)
      }
      if let epoch = Int64(exactly: historyEpoch) {
        count = Decimal.write(epoch, to: start)
      } else {
        "\(historyEpoch)".utf8.forEach(add)
      }
      add(offset, after: UInt8(ascii: " "))
      for file in files {
        add(UInt8(ascii: " "))
        add(file.sequence, after: file.type.rawValue.utf8.first ?? 0)
        add(Int64(file.byteCount), after: UInt8(ascii: ":"))
        add(Int64(file.digest), after: UInt8(ascii: ":"))
        add(Int64(file.head), after: UInt8(ascii: ":"))
      }
      add(Int64(XXHash32.hash(UnsafeRawBufferPointer(start: start, count: count))), after: UInt8(ascii: " "))
      add(UInt8(ascii: "\n"))
    }
  }

  static func read(_ fileSystem: any FileSystem, _ path: String) throws(FileSystemError) -> LogSeal? {
    let lines: [ArraySlice<UInt8>] =
      try fileSystem.contents(of: path, byteCountMax: 4 * bytesMax)?.split(separator: 10) ?? []
    return lines.reversed().lazy.compactMap { LogSeal(line: String(decoding: $0, as: UTF8.self)) }.first
  }
}

extension LogSeal {
  private init?(line: String) {
    let words: [Substring] = line.split(separator: " ")
    guard words.count >= 3,
      words.last.flatMap({ UInt32($0) }) == XXHash32.hash(words.dropLast().joined(separator: " ")),
      let epoch = UInt64(words[0]), let offset = Int64(words[1])
    else { return nil }
    self.init(historyEpoch: epoch, offset: offset, files: [])
    for word in words.dropFirst(2).dropLast() {
      let numbers: [Int64] = word.dropFirst().split(separator: ":").compactMap { Int64($0) }
      guard let type = word.first.flatMap(AOFManifest.FileType.init), numbers.count == 4, numbers[1] >= 0 else {
        return nil
      }
      files.append(
        File(
          type: type, sequence: numbers[0], byteCount: Int(numbers[1]), digest: UInt32(truncatingIfNeeded: numbers[2]),
          head: UInt32(truncatingIfNeeded: numbers[3])))
    }
  }
}

extension LogSeal.File {
  init(_ file: AOFManifest.File, _ digest: FileDigest) {
    self.init(
      type: file.type, sequence: file.sequence, byteCount: digest.byteCount, digest: digest.value, head: digest.head)
  }

  func names(_ file: AOFManifest.File) -> Bool { file.type == type && file.sequence == sequence }
}
