/// Something that a rule forbids, where, and why.
struct Violation: Hashable, CustomStringConvertible {
  var path: String
  var line: Int
  var reason: String
  var description: String { "\(path):\(line): \(reason)" }
}

/// Which folder of Sources may import which modules: the table in Sources/README.md.
enum ImportRules {
  /// The folders of Sources that contain modules. The others are products.
  static let groups: Set<String> = ["Store", "Search", "Disk", "Cluster", "Runtime", "Support"]

  /// Below Drivers: these modules and nothing else. No NIO, no Foundation, no Dispatch, no C library, no clock.
  static let onlyThese: [String: Set<String>] = [
    "System": ["CTernSystem", "Synchronization"],
    "Wire": [],
    // One target, TernEngine; between its folders there is nothing to import.
    "RESP": ["CTern", "Synchronization"],
    "Structures": ["CTern", "Synchronization"],
    "Engine": ["CTern", "TernWire", "TernLua", "Synchronization"],
    // Scripts: nothing of the engine, so that a fault there has little to reach.
    "Lua": ["CTern", "Synchronization"],
    "DataTypes": ["CTern", "TernEngine"],
    "Index": ["CTern", "TernEngine"],
    "Documents": ["CTern", "TernEngine"],
    "Vectors": ["CTern", "CTernVectors", "TernEngine", "TernIndex"],
    "QueryLanguage": ["CTern", "TernEngine", "Synchronization"],
    "QueryEngine": [
      "CTern", "TernEngine", "TernDataTypes", "TernIndex", "TernDocuments", "TernVectors", "TernQueryLanguage",
      "Synchronization",
    ],
    "ServerCommands": ["TernEngine"],
    "Files": ["TernWire", "CTernLZ4", "Synchronization"],
    "Backup": ["TernWire", "TernFiles", "CTernLZ4"],
    "Formats": ["TernEngine", "TernDataTypes", "TernFiles", "Synchronization"],
    "Quorum": ["TernWire", "Synchronization"],
    "Replication": ["TernWire", "TernQuorum", "Synchronization"],
    "Sentinel": ["TernWire", "TernQuorum", "Synchronization"],
    "Sharding": ["TernEngine", "TernIndex", "TernFormats", "Synchronization"],
    "Settings": ["TernWire", "TernQuorum", "TernReplication"],
    "Node": [
      "TernEngine", "TernDataTypes", "TernServerCommands", "TernSettings", "TernFormats", "TernQuorum",
      "TernReplication",
      "TernBackup", "Synchronization",
    ],
    "Mirror": ["TernEngine", "TernIndex", "TernFormats", "TernNode", "TernSharding"],
    "Simulation": [
      "TernEngine", "TernFormats", "TernQuorum", "TernReplication", "TernSentinel", "TernNode", "Synchronization",
    ],
  ]

  /// From Drivers up: modules of other packages are free, these of ours are above and therefore not.
  static let notThese: [String: Set<String>] = [
    "Drivers": ["Tern", "TernTLS", "TernServices", "TernTesting", "TernSimulation", "SampleSupport"],
    "TLS": ["Tern", "TernServices", "TernTesting", "TernSimulation", "SampleSupport"],
    "Tern": [
      "TernServices", "TernTesting", "TernSimulation", "SampleSupport", "TernDocuments", "TernVectors",
      "TernQueryLanguage",
      "TernQueryEngine",
    ],
    "TernServices": [
      "TernDrivers", "TernNode", "TernEngine", "TernTesting", "TernSimulation", "TernHummingbird", "SampleSupport",
    ],
    "TernHummingbird": ["TernDrivers", "TernNode", "TernEngine", "TernTesting", "TernSimulation", "SampleSupport"],
    "Web": ["Tern", "TernTLS", "TernServices", "TernTesting", "TernSimulation", "SampleSupport"],
    "TernConsole": ["TernHummingbird", "TernTesting", "TernSimulation", "SampleSupport"],
    "TernJSON": [
      "TernQueryEngine", "TernSearch", "TernDrivers", "TernNode", "TernTesting", "TernSimulation", "SampleSupport",
    ],
    "TernSearch": ["TernJSON", "TernDrivers", "TernNode", "TernTesting", "TernSimulation", "SampleSupport"],
    "TernTesting": ["TernServices", "SampleSupport"],
    "Generator": ["Tern", "TernDrivers", "TernSimulation", "SampleSupport"],
    "tern-server": ["Tern", "TernServices", "TernTesting", "TernSimulation", "SampleSupport"],
  ]

  /// C targets, which have no Swift.
  static let foldersWithoutSwift: Set<String> = ["CTern", "CTernLZ4"]

  static func violations(in source: SourceText) -> [Violation] {
    let folder = source.folder
    if foldersWithoutSwift.contains(folder) {
      return [Violation(path: source.path, line: 1, reason: "\(folder) has no Swift sources")]
    }
    return source.imports.compactMap { line, module in
      if let allowed = onlyThese[folder] {
        if allowed.contains(module) { return nil }
      } else if let forbidden = notThese[folder] {
        if !forbidden.contains(module) { return nil }
      } else {
        return Violation(
          path: source.path, line: line, reason: "there is no rule for the folder \(folder); add it to the table")
      }
      return Violation(path: source.path, line: line, reason: "\(folder) may not import \(module)")
    }
  }
}

/// Systems differ in C alone, so the Swift code that is tested on one is the code that runs on all.
enum SystemRules {
  static let libraries: Set<String> = ["Glibc", "Musl", "Darwin"]

  /// The lines that import a C library or ask for the system.
  static func branches(in source: SourceText) -> [Int] {
    let conditions = ["os(", "arch("] + libraries.map { "canImport(\($0)" }
    let asking = source.lines.filter { line in
      (line.code.contains("#if") || line.code.contains("#elseif")) && conditions.contains { line.code.contains($0) }
    }
    return source.imports.filter { libraries.contains($1) }.map(\.0) + asking.map(\.number)
  }

  static func violations(in source: SourceText) -> [Violation] {
    var lines = branches(in: source)
    if source.folder != "System" {
      lines +=
        source.imports.filter { $1 == "CTernSystem" }.map(\.0)
        + source.lines.filter { $0.text.contains("\"/proc") }.map(\.number)
    }
    return lines.map { Violation(path: source.path, line: $0, reason: "only CTern and System know the system") }
  }
}

/// House rules that words alone give away.
enum HouseRules {
  /// In code: these end the embedding program in a case that was thought impossible.
  static let traps = ["fatalError(", "try!"]
  /// Anywhere: the repository contains only finished work.
  static let leftovers = ["TODO", "FIXME"]
  /// Below Drivers, time and chance are arguments, or the simulator could not decide them.
  static let hiddenInputs = [
    "ContinuousClock", "SuspendingClock", "Task.sleep", "SystemRandomNumberGenerator", ".randomElement()",
    ".shuffled()", ".shuffle()",
  ]
  /// Services must follow virtual time in tests.
  static let systemTime: [String] = ["ContinuousClock", "SuspendingClock", "Task.sleep"]

  static func violations(in source: SourceText) -> [Violation] {
    var found: [Violation] = []
    for line in source.lines {
      func report(_ reason: String) { found.append(Violation(path: source.path, line: line.number, reason: reason)) }
      for word in traps where line.code.contains(word) { report("\(word) is not allowed in Sources") }
      for word in leftovers where line.text.contains(word) { report("\(word) is not allowed in Sources") }
      if source.folder == "TernServices" {
        for word in systemTime where line.code.contains(word) {
          report("\(word) ignores the node's clock; use Services.clock")
        }
      }
      guard ImportRules.onlyThese[source.folder] != nil else { continue }
      for word in hiddenInputs where line.code.contains(word) {
        report("\(word) is a hidden input below Drivers; pass it in")
      }
      if line.code.contains(".random(in:"), !line.code.contains("using:") {
        report("randomness below Drivers must be passed in (using:)")
      }
    }
    return found
  }
}

/// A target declares each module that it imports. SwiftPM also finds the others, but does not rebuild the target when
/// they change.
enum DependencyRules {
  struct Target: Equatable {
    var name: String
    var folder: String
    /// In lower case.
    var dependencies: Set<String>
  }

  static let toolchain = SystemRules.libraries.union([
    "Dispatch", "Foundation", "FoundationEssentials", "FoundationNetworking", "Observation", "Synchronization",
    "Testing",
  ])
  /// Modules whose target has another name.
  static let owners = ["CTernSystem": "CTern"]

  /// The targets of Package.swift. A product of another package, such as `.nioCore`, counts as its module.
  static func targets(inManifest text: String) -> [Target] {
    let declaration = /\.(?:target|executableTarget|testTarget)\(\s*name: "([^"]*)"([^)]*)\)/
    return text.matches(of: declaration).map { target in
      let path = target.2.firstMatch(of: /path: "([^"]*)"/)?.1 ?? "Sources/" + target.1
      let list = target.2.firstMatch(of: /dependencies: \[([^\]]*)\]/)?.1 ?? ""
      let dependencies = Set(list.matches(of: /\w+/).map { $0.output.lowercased() })
      return Target(name: String(target.1), folder: path + "/", dependencies: dependencies)
    }
  }

  static func violations(in source: SourceText, of target: Target) -> [Violation] {
    let undeclared = source.imports.filter { _, module in
      !toolchain.contains(module) && !target.dependencies.contains((owners[module] ?? module).lowercased())
    }
    return undeclared.map { line, module in
      Violation(path: source.path, line: line, reason: "Package.swift does not declare \(module) for this target")
    }
  }
}
