import Foundation

/// A type that holds a `NodeCore` either drives it from above, or only reads it. Otherwise no part of a node would own
/// its state.
///
/// In a view, an expression that begins with the node, or with a name that was bound to a part of it, is neither
/// assigned nor passed `inout`, and calls only `queries`. The node itself goes only to other views. The rule reads
/// text: it trusts getters and string interpolations, and does not follow a part into a function or closure that takes
/// it as an argument.
enum NodeHolderRules {
  /// These pass events to a node. Apart from `Call`, they are in higher modules, and see only its `package` members.
  static let drivers: Set<String> = [
    // They create their node.
    "NodeHost", "SimulatedNode", "Audit", "ShadowKeyspace", "RestoreCheck.Scratch", "ClosureRunner.Scratch",
    // They run the program's writes under the node's lock.
    "CommitPump", "Referee", "ReplicatedOnceIDs", "CallIDs", "Sequences",
    // They stand for the program in a simulated cluster.
    "SimulatedCommitDriver", "SimulatedFeedHost", "SimulatedReads", "SimulatedSubscription",
    // The argument of a command's handler.
    "Call",
  ]

  /// The methods that a view may call. Add only those that change nothing.
  static let queries: Set<String> = [
    // The standard library
    "allSatisfy", "compactMap", "contains", "count", "dropFirst", "filter", "first", "flatMap", "isDisjoint", "joined",
    "map", "max", "min",
    "intersection", "reduce", "sorted", "withUnsafeBytes",
    // The node and its parts
    "bytes", "committedKeyCounts", "continues", "describeCollections", "followers", "getsUsers", "has", "holdsLease",
    "includes", "lacks",
    "finding", "lacksLease", "obstacleReport", "recordReport", "unreadiness", "usersDigest", "withBytes",
    "fields", "notes", "text",
    // These fill in their argument, for INFO.
    "tell", "write",
  ]

  /// The names of the properties that have a node, by type. A generic argument does not count, since a protocol narrows
  /// it.
  static func holders(in types: [TypeText]) -> [String: Set<String>] {
    let property = Pattern(
      #"^(?!.*\b(?:func|init)\b).*?\b(?:let|var) (\w+)(?::[^={]*| = )(?:Unmanaged<|(?<![<\w]))NodeCore\b(?!\.|.*->)"#)
    var found: [String: Set<String>] = [:]
    for type in types where type.lines.contains(where: { $0.code.contains("NodeCore") }) {
      for name in type.memberLines.flatMap({ property.captures(in: $0.code) }) {
        found[type.name, default: []].insert(name)
      }
    }
    return found
  }

  static func violations(in types: [TypeText]) -> [Violation] {
    let views = holders(in: types).filter { !drivers.contains($0.key) }
    return types.flatMap { type in
      views[type.name].map { violations(in: type, nodes: $0, views: Set(views.keys)) } ?? []
    }
  }

  private static func violations(in view: TypeText, nodes: Set<String>, views: Set<String>) -> [Violation] {
    let node = root(nodes)
    // A `var` of a function is usually the copy of a value.
    let binding = #"(?:\blet (?=\w+(?::[^=]+)? = PART)|\bvar (?=\w+:[^={]+\{ PART)|\bfor (?=\w+ in PART))(\w+)"#
    let text = view.lines.map(\.code).joined(separator: "\n")
    var parts = nodes
    while case let more = Pattern(binding.replacing("PART", with: root(parts))).captures(in: text),
      !parts.isSuperset(of: more)
    {
      parts.formUnion(more)
    }
    let step = #"(?:[?!]|\.\w+|\[[^\[\]]*\]|\((?:[^()]|\([^()]*\))*\))"#
    let change = Pattern("(&\(root(parts))|\(root(parts))\(step)+(?:(?:, [^()]*)?\\))? (?:&?[-+*/%|&^]|<<|>>)?=(?!=))")
    let chain = Pattern("(?=(\(root(parts))\(step)+(?: \\{)?))")
    let (arguments, call, trailing) = (
      Pattern(#"(?<=\()(?:[^()]|\([^()]*\))+"#), Pattern(#"\.(\w+)\??\("#), Pattern(#"\.(\w+) \{$"#)
    )
    let condition = Pattern(#"(\b(?:if|for|while|switch) )"#)
    let allowed = Pattern("\\b(?:\(views.joined(separator: "|")))\\((?:\\w+: )?\(node)|\(node) = \(node)")
    let escape = Pattern("(\(node))(?![?!]?[.:])")

    return view.lines.flatMap { line in
      let chains = chain.captures(in: line.code).map(arguments.removed)
      var methods = chains.flatMap(call.captures)
      if condition.captures(in: line.code).isEmpty { methods += chains.flatMap(trailing.captures) }
      var faults = methods.filter { !queries.contains($0) }.map {
        "calls \($0), which is not in NodeHolderRules.queries"
      }
      if !change.captures(in: line.code).isEmpty { faults.append("changes it") }
      if !escape.captures(in: allowed.removed(from: line.code)).isEmpty { faults.append("passes it on") }
      return faults.map {
        Violation(path: view.path, line: line.number, reason: "\(view.name) holds a NodeCore, and \($0)")
      }
    }
  }

  /// Matches one of the names at the start of an expression.
  private static func root(_ names: Set<String>) -> String {
    #"(?<![\w.])(?:self\.)?(?:\#(names.joined(separator: "|")))\b"#
  }
}

/// Swift's `Regex` cannot look behind.
private struct Pattern {
  private let expression: NSRegularExpression

  // swift-format-ignore: NeverUseForceTry
  init(_ pattern: String) { expression = try! NSRegularExpression(pattern: pattern) }

  /// The first group of each match.
  func captures(in text: String) -> [String] {
    let matches = expression.matches(in: text, range: NSRange(text.startIndex..., in: text))
    return matches.compactMap { Range($0.range(at: 1), in: text) }.map { String(text[$0]) }
  }

  func removed(from text: String) -> String {
    expression.stringByReplacingMatches(in: text, range: NSRange(text.startIndex..., in: text), withTemplate: "")
  }
}
