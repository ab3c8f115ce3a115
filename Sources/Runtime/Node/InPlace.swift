internal import TernReplication

/// Reads a large structure that a class stores. To call a method on it directly, Swift would copy it first, and retain
/// all its parts.
///
/// This counts as a write access, so `read` must not reach the value in any other way.
@inline(__always)
func inPlace<Value, Result>(_ value: inout Value, _ read: (borrowing Value) -> Result) -> Result { read(value) }

extension QuorumMachine {
  /// The same for an optional chain.
  @inline(__always)
  mutating func inPlace<Result>(_ read: (borrowing QuorumMachine) -> Result) -> Result { read(self) }
}

extension AppendFsync {
  /// The node's policy. Each append and each commit asks for it, and must not copy the whole configuration.
  package init(of node: NodeCore) { self = inPlace(&node.configuration) { $0.appendfsync } }
}
