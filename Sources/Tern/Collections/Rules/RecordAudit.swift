internal import TernEngine
internal import TernIndex
internal import TernNode
internal import TernQuorum

/// Finds duplicates, dangling references and broken counters of ids, for the doctor.
///
/// A pass walks the collections by id, a few records at each tick. Each record is judged under the lock, so a finding
/// was true at that moment, and no snapshot is kept. After a change, a pass begins when the doctor is asked, and
/// otherwise after a pause.
final class RecordAudit: RecordAuditor {
  private struct Tally {
    var duplicates: Int = 0
    var dangling: Int = 0
    var examined: Int = 0
  }

  private struct Pass {
    let startedAt: Int64
    /// The first one is being walked.
    var remaining: ArraySlice<any RuledSchema>
    var lastID: [UInt8]?
    var tally: Tally = Tally()
  }

  /// In records, each of which counts once more for each kilobyte.
  private static let tickBudget: Int = 250
  private static let askedBudget: Int = 1000
  private static let pauseMilliseconds: Int64 = 60_000
  /// The highest ids that are compared with their counters. Partitions have one counter each.
  private static let sampledIDs: Int = 16

  private var pass: Pass?
  /// The doctor has been asked during the pass, and so says that it is incomplete.
  private var isAwaited: Bool = false
  private var dueAt: Int64?
  /// It is compared at each tick, because a save resets the number of writes.
  private var stamp: (writes: Int64, keys: Int, generation: Int, collections: Int) = (0, 0, 0, 0)
  /// Since the start of the latest pass.
  private var hasChanges: Bool = true
  /// Of each collection's latest complete walk.
  private var results: [ObjectIdentifier: (tally: Tally, startedAt: Int64)] = [:]
  private var advancedAt: Int64 = 0
  private var counters: [ObjectIdentifier: (finding: String, failsInserts: Bool)] = [:]

  func advance(in engine: Engine, now: Int64, isAsked: Bool) {
    advancedAt = now
    let due: Int64 = dueAt ?? now + Self.pauseMilliseconds
    dueAt = due
    let present = (engine.dirty, engine.database(0).count, engine.derived.generation, engine.derived.followers.count)
    hasChanges = hasChanges || present != stamp
    stamp = present
    let isDue: Bool = isAsked ? hasChanges || now >= due : hasChanges && now >= due
    guard pass != nil || isDue, !engine.gates.contains(.busy), !engine.derived.needsBuilding else { return }
    if pass == nil || isAsked {
      for schema in engine.ruledSchemas {
        counters[ObjectIdentifier(schema)] = Self.counterFinding(of: schema, in: engine)
      }
    }
    if pass == nil { hasChanges = false }
    var next: Pass =
      pass
      ?? Pass(
        startedAt: now, remaining: engine.ruledSchemas.filter { $0.hasReferences || $0.layout.hasUniqueIndex }[...])
    DeepStack.run { walk(&next, budget: isAsked ? Self.askedBudget : Self.tickBudget, in: engine) }
    pass = next.remaining.isEmpty ? nil : next
    isAwaited = pass != nil && (isAwaited || isAsked)
    dueAt = now + max(Self.pauseMilliseconds, 4 * (now - next.startedAt))
  }

  private func walk(_ pass: inout Pass, budget: Int, in engine: Engine) {
    var budget: Int = budget
    while let schema: any RuledSchema = pass.remaining.first {
      if let (view, all) = Self.records(of: schema, isDescending: false, in: engine) {
        view.walk(pass.lastID.map { all.part(.after, $0) } ?? all, batch: budget) { hit in
          if schema.layout.hasUniqueIndex, view.hasDuplicate(hit.id) { pass.tally.duplicates += 1 }
          if schema.hasDanglingReference(hit.value, in: view) { pass.tally.dangling += 1 }
          pass.tally.examined += 1
          budget -= 1 + hit.value.count >> 10
          if budget <= 0 { pass.lastID = Array(hit.id) }
          return budget > 0
        }
      }
      guard budget > 0 else { return }
      results[ObjectIdentifier(schema)] = (pass.tally, pass.startedAt)
      pass = Pass(startedAt: pass.startedAt, remaining: pass.remaining.dropFirst())
    }
  }

  private static func records(of schema: any RuledSchema, isDescending: Bool, in engine: Engine) -> (
    IndexView, Plan.Source
  )? {
    guard let view = IndexView(engine, where: { $0.schema === schema }), view.progress == nil else { return nil }
    let plan: Plan = Planner(schema.layout).plan(
      [], order: [SortField(SortField.id, isDescending: isDescending)], limit: 1, in: view)
    return plan.sources.first.map { (view, $0) }
  }

  private static func counterFinding(of schema: any RuledSchema, in engine: Engine) -> (
    finding: String, failsInserts: Bool
  )? {
    guard schema.layout.ids == .integer, let (view, all) = records(of: schema, isDescending: true, in: engine) else {
      return nil
    }
    var sample: [IDUse?] = []
    view.walk(all, batch: sampledIDs) { hit in
      sample.append(schema.idUse(ofID: hit.id))
      return sample.count < sampledIDs
    }
    let shared: Int = engine.database(0).checked.counter(at: schema.layout.counterKey.array) ?? 0
    for use in sample.compactMap(\.self) + [IDUse(counter: schema.layout.counterKey, last: 0)] {
      let subject: String = "The counter of ids '\(use.counter)'"
      guard let last: Int = engine.database(0).checked.counter(at: use.counter.array), last < .max else {
        return ("\(subject) does not hold a usable number, so inserts fail. Set it to at least \(use.last).", true)
      }
      guard max(last, shared) < use.last else { continue }
      return (
        "\(subject) is too low, so the id of a deleted record can be used again. Set it to at least \(use.last).", false
      )
    }
    return nil
  }

  func describe(_ schema: any DocumentSchema, in status: inout CollectionStatus) {
    let name: String = status.name
    let result: (tally: Tally, startedAt: Int64)? = results[ObjectIdentifier(schema)]
    let earlier: Tally = result?.tally ?? Tally()
    let running: Tally? = pass?.remaining.first === schema ? pass?.tally : nil
    func add(_ count: Int, _ fault: String) {
      guard count > 0 else { return }
      status.findings.append(
        "'\(name)' has \(count) \(count == 1 ? "record" : "records") with \(fault). See RECORDS PROBLEMS \(name).")
      status.breaksRules = true
    }
    add(max(earlier.duplicates, running?.duplicates ?? 0), "a duplicate in a unique index")
    add(max(earlier.dangling, running?.dangling ?? 0), "a dangling reference")
    if let counter = counters[ObjectIdentifier(schema)] {
      status.findings.append(counter.finding)
      status.breaksRules = status.breaksRules || counter.failsInserts
    }
    if isAwaited, let running {
      // Beside writes, each question begins another pass, so only the age of the last one tells whether to ask again.
      let advice: String =
        result.map { "The last complete check began \(max(0, advancedAt - $0.startedAt) / 1000) s ago." }
        ?? "Ask again later."
      status.findings.append(
        "The check of the records is still running, at record \(running.examined) of '\(name)'. \(advice)")
    }
  }
}
