package import TernEngine

/// The commands of indexes and queries.
package enum SearchCommands {
  /// Each node needs its own, as they share its cursors and settings.
  package static func make() -> [CommandSpec] { [] }
}
