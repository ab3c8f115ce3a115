/// The size of a type together with its extensions. Short files alone do not keep a type from doing everything.
struct TypeExtent {
  static let linesMax: Int = 1500
  static let filesMax: Int = 25

  /// Types with more lines, and how many each may have. A number may only fall, and no entry is added: `violations` reports one that has
  /// more than a hundred lines to spare.
  static let ceilings: [String: Int] = [
    "LuaInterpreter": 3300, "NodeCore": 3550, "Database": 3400, "Engine": 2700, "MonitoredGroup": 2300, "Node": 2100,
    "StreamCommands": 1700,
  ]

  private static let keywords: Set<Substring> = ["struct", "class", "enum", "actor", "extension"]

  var lines: Int = 0
  var files: Set<String> = []

  /// The top-level types by name. Those of `Lua` get a prefix, as it has a `Node`, too. Generated files do not count.
  static func measure(_ sources: [SourceText]) -> [String: TypeExtent] {
    var extents: [String: TypeExtent] = [:]
    for source in sources where !source.path.hasPrefix("Sources/Tern/Commands/Typed/") {
      var name: String?
      for line in source.lines {
        let words: [Substring] = line.code.first?.isWhitespace == false ? line.code.split(separator: " ") : []
        if let i: Int = words.firstIndex(where: keywords.contains), i + 1 < words.count {
          let own: String = String(words[i + 1].prefix { $0.isLetter || $0.isNumber || $0 == "." })
          name = source.folder == "Lua" && !own.hasPrefix("Lua") ? "Lua." + own : own
        }
        guard let open: String = name else { continue }
        extents[open, default: TypeExtent()].lines += 1
        extents[open]?.files.insert(source.path)
        if words.last == "}" || words.last == "{}" { name = nil }
      }
    }
    return extents
  }

  static func violations(_ sources: [SourceText], ceilings: [String: Int] = ceilings) -> [String] {
    let extents: [String: TypeExtent] = measure(sources)
    var found: [String] = []
    for (name, extent) in extents {
      if extent.files.count > filesMax { found.append("\(name) is in \(extent.files.count) files: give a part of it to a type of its own") }
      if extent.lines > ceilings[name] ?? linesMax {
        found.append("\(name) has \(extent.lines) lines: give a part of it to a type of its own")
      }
    }
    for (name, ceiling) in ceilings {
      let lines: Int = extents[name]?.lines ?? 0
      if lines <= linesMax || lines < ceiling - 100 { found.append("\(name) has only \(lines) lines: lower or remove its ceiling") }
    }
    return found.sorted()
  }
}
