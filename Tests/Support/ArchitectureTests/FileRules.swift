/// Data files are touched through `FileSystem` only, or a test that cuts the power after every operation would miss
/// some.
enum FileRules {
  /// Calls that open a file, or change a file or directory. `write` is missing, since too many methods have that name,
  /// and a file has to be opened first.
  static let calls = [
    "open", "fopen", "rename", "unlink", "remove", "fsync", "FileManager", "FileHandle", "SystemFile.open",
    "SystemFile.rename",
    "SystemFile.link", "SystemFile.remove", "SystemFile.createDirectory", "SystemFile.syncDirectory",
    "Descriptor.truncate",
    "Descriptor.sync",
  ]

  /// The only home of such calls.
  static let home = "Sources/Runtime/Drivers/Files/"

  /// Files that hold no data of a node, and the calls that each may make.
  static let exceptions: [String: Set<String>] = [
    // The user's configuration file, whose permissions must be kept. The file layer writes, syncs and renames it.
    "Sources/Runtime/Drivers/Process/ConfigurationFiles.swift": ["SystemFile.open"],
    // Opens an existential.
    "Sources/Tern/Commands/Custom/ArgumentProbe.swift": ["open"],
    // Writes to the standard error.
    "Sources/TernTesting/SimulatedCluster+Standstill.swift": ["FileHandle"],
  ]

  static func violations(in source: SourceText) -> [Violation] {
    // Below Drivers nothing can be called: no C library is imported. Structures maps memory, by CTern.
    guard source.folder == "Drivers" || source.folder == "Tern" || source.folder == "TernTesting",
      !source.path.hasPrefix(home)
    else {
      return []
    }
    let allowed = exceptions[source.path] ?? []
    var found: [Violation] = []
    for line in source.lines {
      for call in called(in: line.code) where calls.contains(call) && !allowed.contains(call) {
        found.append(
          Violation(
            path: source.path, line: line.number,
            reason: "\(call) is for \(home) alone; use the FileSystem that was handed in"))
      }
    }
    return found
  }

  /// The names of free functions and types that are called; methods may have the same names.
  private static func called(in code: String) -> [String] {
    var names: [String] = []
    var name = ""
    var before: Character = " "
    var words: [String] = []
    for character in code {
      if character.isLetter || character.isNumber || character == "_" {
        name.append(character)
        continue
      }
      if !name.isEmpty {
        if character == "(", before != ".", words.last != "func" { names.append(name) }
        if character == "(", before == ".", let owner = words.last { names.append(owner + "." + name) }
        if character == ".", before != ".", name == "FileManager" || name == "FileHandle" { names.append(name) }
        words.append(name)
        name = ""
      }
      before = character
    }
    return names
  }
}
