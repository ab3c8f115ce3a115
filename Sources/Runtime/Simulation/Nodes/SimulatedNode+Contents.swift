internal import TernEngine
internal import TernFormats
internal import TernNode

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
    var prefix: String = ""
    while let event = try? reader.next() {
      if case .moduleAux(let aux) = event { contents["the definitions of \(aux.name)"] = "\(aux.items ?? [])" }
      if case .selectDB(let index) = event { prefix = index == 0 ? "" : "database \(index): " }
      guard case .key(let key) = event else { continue }
      contents[prefix + String(decoding: key.name, as: UTF8.self)] =
        "\(Self.text(of: key.value)) until \(key.expireAt ?? -1)"
    }
    return contents
  }

  /// The default description of a list includes the unused part of its buffer, so equal lists would differ.
  private static func text(of value: RDBValue) -> String {
    guard case .list(let elements) = value else { return "\(value)" }
    var texts: [String] = []
    elements.forEachString { texts.append(String(decoding: $0, as: UTF8.self)) }
    return "\(texts)"
  }

  /// The keys whose values differ from those of `other`.
  func differences(from other: SimulatedNode) -> [String] {
    let (mine, theirs) = (contents(), other.contents())
    return Set(mine.keys).union(theirs.keys).sorted().filter { mine[$0] != theirs[$0] }.map {
      "\($0): \(mine[$0] ?? "nothing") / \(theirs[$0] ?? "nothing")"
    }
  }
}

extension SimulatedNode {
  static func encode(_ job: RDBJob) -> (bytes: [UInt8], keys: Int) {
    var encoder = RDBEncoder(job, version: CompatibleVersion.redis)
    var bytes: [UInt8] = []
    while !encoder.isFinished { encoder.next(atLeast: 1 << 16) { bytes.append(contentsOf: $0) } }
    return (bytes, encoder.keys)
  }

  /// DEBUG DIGEST's: equal for equal contents, in whatever order.
  package var digest: [UInt8] { core?.engine.datasetDigest() ?? [] }
}
