/// The part of the log that a simulated node's files have for replicas. It stands in for the drivers' index of those
/// files.
struct DiskBacklog {
  private(set) var start: Int64
  /// Where the files that the manifest lists begin. Older ones are kept only while a replica reads them.
  var listedStart: Int64
  var bytes: [UInt8] = []

  init(start: Int64) {
    self.start = start
    listedStart = start
  }

  var end: Int64 { start + Int64(bytes.count) }

  func read(from offset: Int64, limit: Int) -> [UInt8]? {
    (start..<end).contains(offset) ? Array(bytes.dropFirst(Int(offset - start)).prefix(limit)) : nil
  }

  /// - Parameter cursor: the position of the slowest replica
  mutating func dropUnlisted(before cursor: Int64?) {
    let first: Int64 = min(listedStart, cursor ?? .max, end)
    guard first > start else { return }
    bytes.removeFirst(Int(first - start))
    start = first
  }
}
