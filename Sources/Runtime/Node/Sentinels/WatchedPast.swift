package import TernFormats
package import TernQuorum
internal import TernReplication

/// What a node's directory says about its part in a group that sentinels watch.
package enum WatchedPast: Hashable, Sendable {
  case none
  /// It has returned to Redis's rules after promising this epoch.
  case left(epoch: UInt64)
  /// - Parameter name: its id, or nil if the file is damaged
  case member(name: MemberName?)

  /// Reads the file of the promise. One that exists but is unusable counts as that of a member, so that the start
  /// examines it, and the node takes no writes that its group may undo.
  package init(path: String, in fileSystem: any FileSystem) {
    guard (try? fileSystem.status(of: path)) != nil else {
      self = .none
      return
    }
    let bytes: [UInt8] = (try? fileSystem.contents(of: path, byteCountMax: QuorumState.bytesMax)) ?? []
    let name: MemberName? = QuorumState.member(in: bytes)
    let promise: QuorumPromise? = name.flatMap { try? QuorumState.decode(bytes, member: $0) }
    self = if let promise, promise.watch?.hasLeft == true { .left(epoch: promise.epoch) } else { .member(name: name) }
  }
}
