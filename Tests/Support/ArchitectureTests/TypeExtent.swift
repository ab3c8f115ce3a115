/// The size of a type together with its extensions. Short files alone do not keep a type from doing everything.
///
/// It counts methods and stored properties, so that neither comments nor one statement for each line make a type look
/// larger.
struct TypeExtent {
  static let membersMax: Int = 130

  /// Types with more members, and how many each may have. A number may only fall, and no entry is added: `violations`
  /// reports one that has more than ten to spare.
  static let ceilings: [String: Int] = [
    "LuaInterpreter": 305, "Database": 214, "Engine": 214, "MonitoredGroup": 192, "Configuration": 175,
  ]

  private static let keywords: Set<Substring> = ["struct", "class", "enum", "actor", "extension"]

  var members: Int = 0

  /// The top-level types by name. Those of `Lua` get a prefix, as it has a `Node`, too. Generated files do not count.
  static func measure(_ sources: [SourceText]) -> [String: TypeExtent] {
    var extents: [String: TypeExtent] = [:]
    for source in sources where !isGenerated(source) {
      var name: String?
      for line in source.lines {
        let words: [Substring] = line.code.first?.isWhitespace == false ? line.code.split(separator: " ") : []
        if let i: Int = words.firstIndex(where: keywords.contains), i + 1 < words.count {
          let own: String = String(words[i + 1].prefix { $0.isLetter || $0.isNumber || $0 == "." })
          name = source.folder == "Lua" && !own.hasPrefix("Lua") ? "Lua." + own : own
        }
        guard let open: String = name else { continue }
        extents[open, default: TypeExtent()].members += declaresMember(line.code) ? 1 : 0
        if words.last == "}" || words.last == "{}" { name = nil }
      }
    }
    return extents
  }

  /// The typed commands of Tern have a folder, and those of other products a prefix.
  private static func isGenerated(_ source: SourceText) -> Bool {
    source.path.hasPrefix("Sources/Tern/Commands/Typed/") || source.path.contains("/Typed+")
  }

  /// The members of a top-level type are indented once.
  private static func declaresMember(_ code: String) -> Bool {
    guard code.prefix(3).count(where: \.isWhitespace) == 2, code.hasPrefix("  ") else { return false }
    let words: [Substring] = code.split(separator: " ")
    return words.contains("func") || SizeRules.declaresStoredProperty(code)
  }

  static func violations(_ sources: [SourceText], ceilings: [String: Int] = ceilings) -> [String] {
    let extents: [String: TypeExtent] = measure(sources)
    var found: [String] = []
    // A limit on NodeCore would only move its methods into wrappers, so `NodeHolderRules` applies instead.
    for (name, extent) in extents where name != "NodeCore" {
      if extent.members > ceilings[name] ?? membersMax {
        found.append(
          "\(name) has \(extent.members) methods and stored properties: give a part of it to a type of its own")
      }
    }
    for (name, ceiling) in ceilings {
      let members: Int = extents[name]?.members ?? 0
      if members <= membersMax || members < ceiling - 10 {
        found.append("\(name) has only \(members) members: lower or remove its ceiling")
      }
    }
    return found.sorted()
  }
}
