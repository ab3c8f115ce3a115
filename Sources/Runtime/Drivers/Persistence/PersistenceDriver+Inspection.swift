internal import TernEngine
internal import TernFormats
internal import TernNode

/// Checks files and data in the background, and sets files aside.
extension PersistenceDriver {
  func inspect(_ inspection: Inspection, _ threads: Threads?) {
    switch inspection {
    case .setAside(let reason):
      // The thread that would replace the files does it, so that it comes first.
      if core.get(false, { $0.configuration.appendonly }) {
        threads?.aof.post(.run { self.setAside(log: true, because: reason) })
      } else {
        threads?.saver.run { self.setAside(log: false, because: reason) }
      }
    case .setAsideTail(let start):
      if let aof = threads?.aof { aof.post(.run { self.setAsideTail(from: start, aof.files) }) }
    case .files(let bytesPerSecond):
      guard !inspect({ self.checkFiles(bytesPerSecond: bytesPerSecond) }) else { return }
      core { $0.filesChecked(log: nil, snapshot: nil, failure: "there is no thread for it", now: core.now()) }
    case .digest(let job):
      let report: @Sendable (ComparisonMessage?) -> Void = { [core] answer in
        core { $0.digestEnded(job, answer: answer, now: core.now()) }
      }
      if !inspect({ [digestPace, isCancelled] in report(digestPace.run(job, isStopping: isCancelled)) }) { report(nil) }
    }
  }

  private func setAside(log isLog: Bool, because reason: String) {
    let configuration: Configuration = core.get(Configuration()) { $0.configuration }
    do throws(FileSystemError) {
      let paths: [String] = isLog ? try configuration.aofStore.paths(fileSystem) : [configuration.rdbPath]
      printNotices(try configuration.aside(fileSystem).keep(paths, because: reason, now: core.now()))
    } catch {
      core.log(.warning, "The present files cannot be set aside, although \(reason): \(error)")
    }
  }

  private func checkFiles(bytesPerSecond: Int) {
    let (configuration, hasLog): (Configuration, Bool) = core.get((Configuration(), false)) {
      ($0.configuration, $0.aof.isOn)
    }
    var limiter: RateLimiter = RateLimiter()
    limiter.setLimit(bytesPerSecond)
    var total: Int = 0
    let pace: (Int) -> Bool = { [isCancelled] count in
      total += count
      while !isCancelled.isUp, limiter.wait(bytes: total, now: FileClock.monotonicNanoseconds()) > 0 {
        FileClock.sleep(microseconds: 10_000)
      }
      return !isCancelled.isUp
    }
    var found: (log: String?, snapshot: String?, failure: String?)
    // A rewrite may replace the files meanwhile, so a finding counts when it repeats.
    for _ in 0..<4 {
      let before: (log: String?, snapshot: String?, failure: String?) = found
      found = (nil, nil, nil)
      do throws(AOFError) {
        if hasLog { found.log = try LogAudit(fileSystem, configuration.aofStore, pace: pace).damage?.description }
        if configuration.keepsData {
          let damage: RDBError? = try AOFStore.fs { () throws(FileSystemError) in
            try RDBAudit.damage(in: configuration.rdbPath, fileSystem, pace: pace)
          }
          found.snapshot = damage.map { "\(configuration.dbfilename) is damaged: \($0)" }
        }
      } catch {
        if case .manifest = error.code {
          found.log = "\(error.file) is damaged: \(error.message)"
        } else {
          found.failure = error.description
        }
      }
      if found == before { break }
    }
    guard !isCancelled.isUp else { return }
    if let damage = found.log { setAside(log: true, because: damage) }
    if let damage = found.snapshot { setAside(log: false, because: damage) }
    core { $0.filesChecked(log: found.log, snapshot: found.snapshot, failure: found.failure, now: core.now()) }
  }
}
