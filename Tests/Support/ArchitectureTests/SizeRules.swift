/// Files and types stay small enough to be read in one go.
enum SizeRules {
  static let linesMax = 500
  /// Enough for a value with one subject.
  static let propertiesMax = 15

  /// The number of `reasons`. It may only fall.
  static let reasonsMax: Int = 27

  /// Types with more stored properties, each with its reason.
  static let reasons: [String: String] = [
    "Sources/Runtime/Settings/Configuration.swift Configuration": "one for each directive of redis.conf",
    "Sources/Tern/Node/NodeConfiguration.swift Configuration": "one for each subject that a program may want to set",
    "Sources/Runtime/Settings/TLSSettings.swift TLSSettings": "one for each tls- directive",
    "Sources/Store/Engine/EngineSettings.swift EngineSettings": "one for each directive that the engine reads",
    "Sources/Store/Engine/Info/EngineStatistics.swift EngineStatistics": "one for each counter of INFO",
    "Sources/Store/Engine/Engine.swift Engine": "the parts of the engine; they share one object, so that a command needs no second lookup",
    "Sources/Store/Engine/Engine.swift Hot": "everything that each command reads, next to each other in memory",
    "Sources/Store/Engine/Sessions/Session.swift Session": "the state of a connection as Redis defines it, read with each command",
    "Sources/Store/Engine/Sessions/Session.swift Hot": "the part of a session that every command reads, next to each other in memory",
    "Sources/Store/Engine/Dispatch/CommandTable.swift CommandRecord": "a command's declaration and counters, next to each other in memory",
    "Sources/Store/Engine/Scripting/Scripts.swift Scripts": "the interpreter with its caches and counters",
    "Sources/Store/Engine/Structures/Heap/Heap.swift State": "the allocator's free lists and counters, next to each other in memory",
    "Sources/Store/Lua/Interpreter.swift LuaInterpreter": "the registers and memory of the machine; its loop keeps them in one place",
    "Sources/Store/Lua/Memory/Objects.swift Prototype": "the parts of a compiled function",
    "Sources/Runtime/Node/NodeCore.swift NodeCore":
      "the parts of a node; each is a value with its own rules, and events concern several of them",
    "Sources/Runtime/Node/NodeEffect.swift RDBJob": "one for each fact in the header of an RDB file",
    "Sources/Cluster/Replication/Downstream/DownstreamConfiguration.swift DownstreamConfiguration": "one for each directive about replicas",
    "Sources/Cluster/Replication/Downstream/DownstreamMachine.swift DownstreamMachine":
      "the replicas, their snapshots, and the counters of INFO",
    "Sources/Cluster/Replication/Downstream/DownstreamMachine.swift Replica": "the handshake's settings and the positions of one replica",
    "Sources/Runtime/Simulation/FaultModel.swift FaultModel": "one for each setting of a fault",
    "Sources/TernTesting/SimulatedFaults.swift Faults": "one for each setting of a fault",
    "Sources/Runtime/Simulation/SimulatedNode.swift SimulatedNode": "a driver: the machine, its disk, its connections and its timers",
    "Sources/Runtime/Simulation/World.swift World": "everything that a seed determines",
    "Sources/Runtime/Simulation/WorkloadClient.swift WorkloadClient": "a client with its connection and its open operation",
    "Sources/Runtime/Drivers/Servers/ServerLink.swift ServerLink": "a driver: the socket, its prologue, and the requests without an answer",
    "Sources/Runtime/Drivers/Reactor/Reactor.swift Reactor": "a driver: the event loop with its connections and buffers",
    "Sources/Runtime/Drivers/Connections/ClientConnection.swift ClientConnection": "a driver: the socket, its buffers and its session",
  ]

  static func violations(_ source: SourceText) -> [Violation] {
    var found: [Violation] = []
    if source.lines.count > linesMax + 1 {
      found.append(Violation(path: source.path, line: linesMax, reason: "more than \(linesMax) lines: look for a second subject"))
    }
    for type in types(in: source) where type.properties > propertiesMax && reasons["\(source.path) \(type.name)"] == nil {
      let reason = "\(type.name) has \(type.properties) stored properties: group them into values, or give a reason in SizeRules"
      found.append(Violation(path: source.path, line: type.line, reason: reason))
    }
    return found
  }

  struct TypeSize {
    var name: String
    var line: Int
    var properties = 0
  }

  /// Types that begin on a line of their own, as swift-format leaves them. Properties with an accessor block are not stored.
  static func types(in source: SourceText) -> [TypeSize] {
    var open: [(type: TypeSize, depth: Int)] = []
    var complete: [TypeSize] = []
    var depth = 0
    for line in source.lines {
      let mayBeType = line.code.contains("struct") || line.code.contains("class") || line.code.contains("actor")
      let declaration = mayBeType ? line.code.split(whereSeparator: \.isWhitespace).drop { isModifier($0) } : []
      if let kind = declaration.first, ["struct", "class", "actor"].contains(kind), declaration.count > 1, line.code.contains("{") {
        let name = declaration[declaration.startIndex + 1].prefix { $0.isLetter || $0.isNumber || $0 == "_" }
        open.append((TypeSize(name: String(name), line: line.number), depth))
      } else if let last = open.last, depth == last.depth + 1, declaresStoredProperty(line.code) {
        open[open.count - 1].type.properties += 1
      }
      guard line.code.contains("{") || line.code.contains("}") else { continue }
      for character in line.code {
        if character == "{" { depth += 1 }
        if character == "}" { depth -= 1 }
      }
      while let last = open.last, depth <= last.depth {
        complete.append(last.type)
        open.removeLast()
      }
    }
    return complete
  }

  static func declaresStoredProperty(_ code: String) -> Bool {
    guard code.contains("var") || code.contains("let") else { return false }
    let words = code.split(whereSeparator: \.isWhitespace)
    return ["var", "let"].contains(words.first { !isModifier($0) }) && !words.contains("static") && !hasAccessors(code)
  }

  private static func isModifier(_ word: Substring) -> Bool {
    word.hasPrefix("@") || word.hasSuffix("(set)")
      || ["public", "package", "internal", "fileprivate", "private", "final", "static", "nonisolated", "weak", "unowned", "lazy"].contains(
        word)
  }

  /// `var a: Int { 1 }`, but not `var a = f { 1 }`.
  private static func hasAccessors(_ code: String) -> Bool {
    guard let brace = code.firstIndex(of: "{") else { return false }
    return !code[..<brace].contains("=")
  }
}
