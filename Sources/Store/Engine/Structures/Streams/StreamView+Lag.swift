/// How far a group has read, as far as the counters show it.
extension StreamView {
  /// Whether some entry from `start` on may have been deleted by XDEL.
  func mayHaveGaps(from start: StreamID) -> Bool {
    count > 0 && maxDeletedID != .zero && start <= maxDeletedID
  }

  /// The number of entries that were added up to and including `id`; nil if the counters do not show it.
  func distance(to id: StreamID) -> Int64? {
    if entriesAdded == 0 { return 0 }
    if count == 0, id <= lastID { return Int64(clamping: entriesAdded) }
    if id != .zero, id < maxDeletedID { return nil }
    if id == lastID { return Int64(clamping: entriesAdded) }
    if id > lastID { return nil }
    guard maxDeletedID == .zero || maxDeletedID < firstID else { return nil }
    if id < firstID { return Int64(bitPattern: entriesAdded &- count) }
    if id == firstID { return Int64(bitPattern: entriesAdded &- count &+ 1) }
    return nil
  }

  /// The number of entries that the group has not received yet; nil if the counters do not show it.
  func lag(of group: StreamGroupView) -> Int64? {
    if entriesAdded == 0 || count == 0 { return 0 }
    // A trim has passed the group, so all remaining entries wait for it, whatever it has counted.
    if group.lastID < firstID, maxDeletedID < firstID { return Int64(clamping: count) }
    let read: Int64? =
      group.entriesRead != -1 && !mayHaveGaps(from: group.lastID) ? group.entriesRead : distance(to: group.lastID)
    // ENTRIESREAD accepts any number.
    return read.map { max(0, Int64(bitPattern: entriesAdded) &- $0) }
  }
}
