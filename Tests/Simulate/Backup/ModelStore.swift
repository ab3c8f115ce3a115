package import TernBackup

/// A store in memory that can be full, keep half an upload, and list its changes late. Only one thread uses it.
package final class ModelStore: ObjectStore, @unchecked Sendable {
  package var objects: [String: [UInt8]] = [:]
  /// What listings still show of a name, and until when.
  private var stale: [String: (size: Int?, until: Int64)] = [:]
  var now: Int64 = 0
  private(set) var requests = (uploads: 0, listings: 0)
  /// For the next change.
  var listingDelay: Int64 = 0
  var capacity: Int = .max
  /// The next write keeps this share of its bytes, and fails.
  var cut: Double?
  package var refusesRemovals = false
  package var refusesOverwrites: Bool = false
  /// False for a store like rclone's, in which looking for an object is too expensive.
  package var findsMissingObjects: Bool = true
  package var readsNothing = false
  /// As with a wrong key, if the names are not encrypted.
  package var refusesReads: Bool = false
  /// Each object disappears just before it is read.
  package var removesBeforeReads: Bool = false

  package init() {}

  var byteCount: Int { objects.values.reduce(0) { $0 + $1.count } }

  /// The same objects, without faults.
  var copy: ModelStore {
    let store = ModelStore()
    store.objects = objects
    return store
  }

  package func list() throws(BackupError) -> [String: Int] {
    requests.listings += 1
    stale = stale.filter { $0.value.until > now }
    var listing = objects.mapValues(\.count)
    for (name, entry) in stale { listing[name] = entry.size }
    return listing
  }

  package func read(_ name: String) throws(BackupError) -> [UInt8] {
    if refusesReads { throw BackupError("unexpected EOF") }
    if removesBeforeReads { objects[name] = nil }
    guard let bytes = objects[name] else { throw BackupError("\(name) is not there") }
    return readsNothing ? [] : bytes
  }

  package func write(_ name: String, _ bytes: [UInt8]) throws(BackupError) {
    requests.uploads += 1
    guard capacity == .max || byteCount + bytes.count <= capacity else { throw BackupError("no space left") }
    if refusesOverwrites, objects[name] != nil { throw BackupError("access denied") }
    let share = cut.take()
    change(name, to: share.map { Array(bytes.prefix(Int($0 * Double(bytes.count)))) } ?? bytes)
    if share != nil { throw BackupError("the upload was cut off") }
  }

  package func remove(_ name: String) throws(BackupError) {
    if refusesRemovals { throw BackupError("access denied") }
    change(name, to: nil)
  }

  package func lacks(_ name: String) -> Bool { findsMissingObjects && objects[name] == nil }

  private func change(_ name: String, to bytes: [UInt8]?) {
    if listingDelay > 0 { stale[name] = (objects[name]?.count, now + listingDelay) }
    objects[name] = bytes
  }

  /// Answers every request at once, until `body` has its result.
  package func run<Value>(_ body: (KnownBackupStore, @escaping BackupCalls.Completion<Value>) -> Void) -> Result<
    Value, BackupError
  > {
    let calls = BackupCalls(steady: 0)
    defer { calls.close() }
    var result: Result<Value, BackupError>?
    body(KnownBackupStore(calls)) { result = $0 }
    while true {
      if let result { return result }
      let requests = calls.takeRequests()
      for (id, request) in requests { calls.answer(id, with: request.perform(on: self)) }
      if requests.isEmpty { calls.advance(to: calls.steady + 500) }
    }
  }

  package func catalog() -> BackupCatalog {
    (try? run { $0.survey(listsPeriods: true, then: $1) }.get()) ?? BackupCatalog([:])
  }

  package func restore(_ target: RestoreTarget) -> Result<Restored, BackupError> {
    let sink = Restored()
    return run { _ = BackupReader($0, target: target, into: sink, then: $1) }.map {
      sink.outcome = $0
      return sink
    }
  }
}

/// Collects what a reader delivers.
package final class Restored: RestoreSink, @unchecked Sendable {
  package private(set) var snapshot: [UInt8] = []
  package private(set) var log: [UInt8] = []
  package fileprivate(set) var outcome: BackupReader.Outcome?
  private let refusesPoison: Bool

  /// In the log, this byte stands for a command that cannot be run.
  static let poison = UInt8(ascii: "!")

  init(refusesPoison: Bool = false) { self.refusesPoison = refusesPoison }

  package func begin() { (snapshot, log) = ([], []) }

  package func take(_ bytes: ArraySlice<UInt8>, of object: BackupObject) throws(BackupError) {
    guard object.isLog else {
      snapshot += bytes
      return
    }
    if refusesPoison, bytes.contains(Self.poison) { throw BackupError("a command cannot be run") }
    log += bytes
  }

  package func finish() {}
}
