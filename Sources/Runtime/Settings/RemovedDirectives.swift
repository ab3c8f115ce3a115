/// The directives of release 0.7 that stop a start, and what to write instead.
package enum RemovedDirectives {
  /// Why a line is refused, or nil if its directive has not been removed.
  static func reason(forRefusing name: String, arguments: [[UInt8]]) -> String? {
    switch name {
    case "tern-members":
      let members: [String] = arguments.flatMap { Directive.lowercased($0).split(separator: " ").map(String.init) }
      guard !members.isEmpty else { return "tern-members was removed. Delete this line" }
      return """
        tern-members was removed. On every member, keep the directory, and use these lines instead:

            tern-join \(members.joined(separator: " "))
            tern-size \(size(forListOf: members.count))

        Delete any line with tern-durability, tern-copies or tern-elections. \(migrationHint)
        """
    case "tern-copies":
      return "tern-copies was removed: more than half of the voters store each write. \(guideHint). Delete this line"
    case "tern-elections":
      return "tern-elections was removed: the members elect their leader. \(guideHint). Delete this line"
    default: return nil
    }
  }

  /// The number of voters for a former list. It must be odd. Two members get 3, because 1 would keep only one copy.
  package static func size(forListOf count: Int) -> Int {
    count == 2 ? 3 : min(29, count.isMultiple(of: 2) ? count - 1 : count)
  }

  private static let guideHint: String = "Before you restart any member, read 'Leave a fixed list' in the documentation"
  package static let migrationHint: String =
    "\(guideHint). If the cluster already finds its members by a join setting, only delete the list"
}
