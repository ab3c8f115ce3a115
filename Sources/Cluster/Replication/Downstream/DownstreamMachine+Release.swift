// A replica outside the quorum gets only the *released* part of the log: the writes that the quorum has committed, or
// that are on disk with `appendfsync always`. Otherwise its clients could read a write that a failover undoes, and
// after each crash it would be ahead of its primary. Members get the whole log, since their copies commit it.
extension DownstreamMachine {
  /// The log is released up to `offset`. That is `.max` if nothing waits, and it falls back when a leadership ends.
  package mutating func release(upTo offset: Int64, now: Int64) -> [DownstreamAction] {
    let before: Int64 = releasedEnd
    releasedEnd = offset
    guard offset > before else { return [] }
    var actions: [DownstreamAction] = []
    for index in replicas.indices where !replicas[index].isMember {
      if replicas[index].streams {
        let hasWaited: Bool = replicas[index].handed >= before && replicas[index].handed < min(offset, logEnd)
        if hasWaited { actions.append(.logAvailable(replicas[index].id)) }
      } else {
        actions += startTransferIfReady(at: index, now: now)
      }
    }
    return actions
  }

  /// The position up to which the replica may have the log, or a snapshot of it.
  func releasedEnd(at index: Int) -> Int64 { replicas[index].isMember ? logEnd : min(logEnd, releasedEnd) }
}
