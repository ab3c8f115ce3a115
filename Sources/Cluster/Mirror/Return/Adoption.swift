internal import TernEngine
internal import TernNode
internal import TernSharding

/// A key as a server of the target has it.
struct TargetValue: Sendable {
  let key: MirrorKey
  /// As DUMP returns it; nil if the key does not exist.
  var payload: [UInt8]?
  /// In milliseconds since 1970; 0 for none.
  var expiry: Int64 = 0
  /// What the script of `Audit.question` has found.
  var answer: [RESPValue] = []
}

/// Makes the node's data equal to the target's, after a switch: a key that the target lacks is removed, whatever the
/// reason.
///
/// The node may have the last copy of such a key. So nothing is stored before the data of the switch are in a file. The
/// file's location is written to the log before any key changes. A leader that finds no location there therefore still
/// has the data of the switch, and saves them itself.
final class Adoption: @unchecked Sendable {
  let record: SwitchRecord
  private let context: MirrorContext
  private(set) var saveFailure: String?
  private var nextSave: Int64 = .min
  /// Records that are not under the node's name for them. Release 0.1.0 stored them there, until a
  /// client moved them.
  private var notPlain: Set<MirrorKey> = []
  /// For a record, the other buckets in which it may still exist. A target that has lost the claim of an id can have it
  /// in several.
  private var displaced: [MirrorKey: Set<MirrorKey>] = [:]

  init(_ context: MirrorContext) {
    self.context = context
    record = SwitchRecord(context)
  }

  /// Why a return must accept a loss.
  var objection: String? { record.loss.map { "the target may have lost data, as \($0)" } ?? saveFailure }

  func saveIfDue() {
    guard record.snapshot == nil, context.now >= nextSave else { return }
    nextSave = .max
    context.environment.saveSnapshot { [weak self] in self?.saveEnded($0) }
  }

  private func saveEnded(_ outcome: Result<String?, ServerFailure>) {
    switch outcome {
    case .success(let location):
      saveFailure = nil
      record.noteSnapshot(location ?? "")
      context.log(
        location == nil ? .warning : .notice,
        "the data of the switch are \(location.map { "in \($0)" } ?? "not saved: no directory").")
    case .failure(let failure):
      saveFailure = "the data of the switch cannot be saved: \(failure)"
      nextSave = context.now + 5_000_000_000
    }
  }

  /// Returns the keys that must be read next.
  func take(_ value: TargetValue) throws -> [MirrorKey] {
    // An earlier release has left one in each slot. The next audit removes them.
    guard !value.key.name.starts(with: "__tern:slot:".utf8) else { return [] }
    var own: MirrorKey = value.key
    switch context.targetKeys.role(of: value.key) {
    case .plain, .source: break
    case .record(let record): own = MirrorKey(record.key)
    case .claim, .index, .note, .ignored: return []
    }
    func locate() -> MirrorKey? {
      context.withCore { core in own.entry(in: core).map { context.targetKeys.location(of: own, $0) } }
    }
    let location: MirrorKey? = locate()
    func store() throws {
      try context.withCore {
        try $0.restore(own.name, in: own.database, value.payload, expiry: value.expiry, now: context.wallMilliseconds)
      }
    }
    guard value.payload == nil else {
      notPlain.remove(own)
      try store()
      guard let location, location != own, location != value.key, locate() != location else { return [] }
      displaced[own, default: []].insert(location)
      // The record has been in another bucket, and that value may be the newer one.
      guard displaced[own]?.remove(value.key) != nil else { return [location] }
      context.log(.warning, "has found \(own) in two partitions. If both exist, the node only keeps \(value.key).")
      return []
    }
    displaced[own]?.remove(value.key)
    if displaced[own]?.isEmpty == true { displaced[own] = nil }
    guard let location else { return displaced.removeValue(forKey: own)?.sorted() ?? [] }
    guard value.key == location || value.key == own else { return [] }
    guard value.key == location else {
      notPlain.insert(own)
      return [location]
    }
    guard notPlain.remove(own) != nil || location == own else { return [own] }
    try store()
    return displaced.removeValue(forKey: own)?.sorted() ?? []
  }
}
