/// Records that a transaction ended at the log offset `offset` at the given `time`, in milliseconds since 1970.
package struct LogMark: Hashable, Sendable {
  package var offset: Int64
  package var time: Int64

  package init(offset: Int64, time: Int64) {
    self.offset = offset
    self.time = time
  }
}

/// Identifies the replication history that an object of a backup comes from. A node compares the origin with its own
/// history to decide whether its log continues the backup.
package struct BackupOrigin: Hashable, Sendable {
  package var replid: String
  /// The ID of the writer's cluster, or `-` if the writer has no quorum.
  package var cluster: String

  package init(replid: String, cluster: String) {
    self.replid = replid
    self.cluster = cluster
  }
}

/// The contents of a backup object that holds a range of the log. A header line precedes the bytes of the log:
///
///     <replication id> <cluster> <offset>:<time> …\n<bytes>
///
/// Each `<offset>:<time>` pair is a `LogMark`, written as the difference from the previous mark. Heartbeats and the
/// last piece of a snapshot use the same format, without marks.
package struct LogSegment: Hashable, Sendable {
  package var origin: BackupOrigin
  package var marks: [LogMark]
  package var bytes: [UInt8]

  package init(origin: BackupOrigin, marks: [LogMark], bytes: [UInt8]) {
    self.origin = origin
    self.marks = marks
    self.bytes = bytes
  }

  /// The encoded segment, before compression.
  package var contents: [UInt8] {
    var header: String = "\(origin.replid) \(origin.cluster)"
    var previous: LogMark = LogMark(offset: 0, time: 0)
    for mark in marks {
      header += " \(mark.offset - previous.offset):\(mark.time - previous.time)"
      previous = mark
    }
    var contents: [UInt8] = Array(header.utf8)
    contents.reserveCapacity(contents.count + 1 + bytes.count)
    contents.append(10)
    contents += bytes
    return contents
  }

  /// Decodes the bytes that the store holds for `object`. Throws an error of the kind `damage` if they are invalid.
  package init(_ object: BackupObject, stored: [UInt8]) throws(BackupError) {
    let contents: [UInt8] = try object.unpack(stored)
    let malformed: BackupError = BackupError("the backup's object \(object.name) is malformed", kind: .damage)
    guard let end = contents.firstIndex(of: 10) else { throw malformed }
    let words: [Substring] = String(decoding: contents[..<end], as: UTF8.self).split(separator: " ")
    guard words.count >= 2 else { throw malformed }
    self.init(
      origin: BackupOrigin(replid: String(words[0]), cluster: String(words[1])), marks: [],
      bytes: Array(contents[(end + 1)...]))
    var mark: LogMark = LogMark(offset: 0, time: 0)
    for word in words.dropFirst(2) {
      let deltas: [Int64] = word.split(separator: ":").compactMap { Int64($0) }
      guard deltas.count == 2 else { throw malformed }
      mark = LogMark(offset: mark.offset &+ deltas[0], time: mark.time &+ deltas[1])
      guard ((marks.last?.offset ?? object.start)...object.end).contains(mark.offset) else { throw malformed }
      marks.append(mark)
    }
    guard !object.isLog || Int64(bytes.count) == object.end - object.start else { throw malformed }
  }
}
