// An *insert* is a message for one replica that travels at an exact position of its stream, without being part of the
// log. The members of a quorum use inserts to take snapshots of the same data.
extension DownstreamMachine {
  /// Announced by a member that compares its data. The number is the version of the digests.
  static let comparisonCapability: String = "tern-compare-1"

  struct Insert {
    let offset: Int64
    let bytes: [UInt8]
  }

  /// Sends the bytes when the replica has been given the log up to its present end, and before anything after that.
  package mutating func insert(_ bytes: [UInt8], intoStreamOf id: Int) -> [DownstreamAction] {
    guard let index: Int = index(of: id), replicas[index].streams else { return [] }
    replicas[index].inserts.append(Insert(offset: logEnd, bytes: bytes))
    return [.logAvailable(id)]
  }

  /// The next insert, if the replica's stream has reached it.
  package mutating func takeInsert(for id: Int) -> (bytes: [UInt8], upTo: Int64)? {
    guard let index: Int = index(of: id), replicas[index].inserts.first?.offset == replicas[index].handed else {
      return nil
    }
    let insert: Insert = replicas[index].inserts.removeFirst()
    return (insert.bytes, insert.offset)
  }

  /// How far the log may be given to the replica now.
  package func streamEnd(for id: Int) -> Int64 { index(of: id).map { streamEnd(at: $0) } ?? logEnd }

  func streamEnd(at index: Int) -> Int64 { replicas[index].inserts.first?.offset ?? releasedEnd(at: index) }
}
