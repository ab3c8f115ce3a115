internal import Synchronization
internal import TernQuorum

/// Reports this process's violated invariants to the test that has started it, in the file that `TERN_INVARIANT_LOG`
/// names.
///
/// Each line is written at once, even under a node's lock, since the test may kill the process at any moment. A trap
/// would look like one of the test's own faults, from which the cluster recovers.
enum InvariantLog {
  private static let written: Mutex<Set<String>> = Mutex([])

  /// Does nothing without the variable, or in a plain release build.
  static func install() {
    guard QuorumPlants.areCompiledIn, let path: String = CurrentProcess.variable("TERN_INVARIANT_LOG"), !path.isEmpty
    else { return }
    Invariants.observeProcess { append($0, to: path) }
  }

  private static func append(_ what: StaticString, to path: String) {
    guard written.withLock({ $0.insert(what.description).inserted }) else { return }
    let process: String = "process \(CurrentProcess.id) of \(CurrentProcess.executablePath ?? "Tern")"
    let line: [UInt8] = Array("error: the invariant \"\(what)\" does not hold in \(process)\n".utf8)
    // In the process's own output, the line shows what has led to it.
    try? Descriptor.writeAll(2, line)
    do {
      let file: Int32 = try SystemFile.open(path, .append)
      defer { Descriptor.close(file) }
      try Descriptor.writeAll(file, line)
    } catch {
      // This is the only way left to tell the test.
      CurrentProcess.exitAtOnce(1)
    }
  }
}
