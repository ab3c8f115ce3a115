/// Notifications of changes that may still be rolled back. They wait for the commit: see `HostTransaction`.
final class PendingNotices {
  enum Notice {
    case change(KeyEventKind, StaticString, key: [UInt8], database: Int)
    case event(KeyEventKind, StaticString, key: [UInt8], database: Int)
    case message([UInt8], channel: [UInt8], sharded: Bool)
    case brokenWatch(Session, Watches.Key, exists: Bool)
    case wholeDatabases(Set<Int>, areRemovals: Bool)
    case invalidationOfAll
  }

  @exclusivity(unchecked) private(set) var all: [Notice] = []

  func append(_ notice: Notice) { all.append(notice) }

  func take() -> [Notice] {
    defer { all = [] }
    return all
  }
}
