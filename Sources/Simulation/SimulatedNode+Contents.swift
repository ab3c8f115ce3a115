internal import TernEngine
internal import TernNode
internal import TernPersistence

/// A node's keys as text, to compare nodes and to show how they differ.
extension SimulatedNode {
  /// Every key with its value, and the definitions.
  func contents() -> [String: String] {
    guard let core else { return [:] }
    let job = core.makeFirstBase(now: world.wall(host))
    defer { core.engine.release(job.snapshot) }
    var reader = RDBReader()
    reader.append(Self.encode(job).bytes)
    var contents: [String: String] = [:]
    while let event = try? reader.next() {
      if case .moduleAux(let aux) = event { contents["the definitions of \(aux.name)"] = "\(aux.items ?? [])" }
      guard case .key(let key) = event else { continue }
      contents[String(decoding: key.name, as: UTF8.self)] = "\(key.value) until \(key.expireAt ?? -1)"
    }
    return contents
  }

  /// The keys whose values differ from those of `other`.
  func differences(from other: SimulatedNode) -> [String] {
    let (mine, theirs) = (contents(), other.contents())
    return Set(mine.keys).union(theirs.keys).sorted().filter { mine[$0] != theirs[$0] }.map {
      "\($0): \(mine[$0] ?? "nothing") / \(theirs[$0] ?? "nothing")"
    }
  }
}
