/// The clients whose PING is answered while `gates` contains `emptyStart`.
package enum AnsweredPings: Equatable, Sendable {
  case none
  /// A connection's first command, from these addresses.
  case first(from: Set<String>)
  case all

  func include(_ session: Session) -> Bool {
    switch self {
    case .none: false
    case .first(let hosts): session.lastCommand == nil && hosts.contains(session.addressWithoutPort)
    case .all: true
    }
  }
}

extension Session {
  package var addressWithoutPort: String { address.lastIndex(of: ":").map { String(address[..<$0]) } ?? address }
}
