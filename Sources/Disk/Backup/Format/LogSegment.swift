/// A transaction of the log ended at `offset`, at `time` in milliseconds since 1970.
package struct LogMark: Hashable, Sendable {
  package var offset: Int64
  package var time: Int64

  package init(offset: Int64, time: Int64) {
    self.offset = offset
    self.time = time
  }
}

/// Whose log an object of a backup contains. A node decides by it whether its own log continues the backup.
package struct BackupOrigin: Hashable, Sendable {
  package var replid: String
  /// `-` without a quorum.
  package var cluster: String

  package init(replid: String, cluster: String) {
    self.replid = replid
    self.cluster = cluster
  }
}

/// A part of the log in a backup:
///
///     <replication id> <cluster> <offset>:<time> …\n<bytes>      each mark as the distance from the one before it
///
/// The last piece of a snapshot and a heartbeat have the same form, without marks.
package struct LogSegment: Hashable, Sendable {
  package var origin: BackupOrigin
  package var marks: [LogMark]
  package var bytes: [UInt8]

  package init(origin: BackupOrigin, marks: [LogMark], bytes: [UInt8]) {
    (self.origin, self.marks, self.bytes) = (origin, marks, bytes)
  }

  package var contents: [UInt8] {
    var line: String = "\(origin.replid) \(origin.cluster)"
    var before: LogMark = LogMark(offset: 0, time: 0)
    for mark in marks {
      line += " \(mark.offset - before.offset):\(mark.time - before.time)"
      before = mark
    }
    var contents: [UInt8] = Array(line.utf8)
    contents.reserveCapacity(contents.count + 1 + bytes.count)
    contents.append(10)
    contents += bytes
    return contents
  }

  package init(_ object: BackupObject, stored: [UInt8]) throws(BackupError) {
    let contents: [UInt8] = try object.unpack(stored)
    let malformed: BackupError = BackupError("the backup's object \(object.name) is malformed", .damage)
    guard let end = contents.firstIndex(of: 10) else { throw malformed }
    let words: [Substring] = String(decoding: contents[..<end], as: UTF8.self).split(separator: " ")
    guard words.count >= 2 else { throw malformed }
    self.init(
      origin: BackupOrigin(replid: String(words[0]), cluster: String(words[1])), marks: [],
      bytes: Array(contents[(end + 1)...]))
    var mark: LogMark = LogMark(offset: 0, time: 0)
    for word in words.dropFirst(2) {
      let steps: [Int64] = word.split(separator: ":").compactMap { Int64($0) }
      guard steps.count == 2 else { throw malformed }
      mark = LogMark(offset: mark.offset &+ steps[0], time: mark.time &+ steps[1])
      guard ((marks.last?.offset ?? object.start)...object.end).contains(mark.offset) else { throw malformed }
      marks.append(mark)
    }
    guard !object.isLog || Int64(bytes.count) == object.end - object.start else { throw malformed }
  }
}
