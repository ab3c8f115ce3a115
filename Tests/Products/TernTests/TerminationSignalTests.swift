import Foundation
import TernDrivers
import Testing

@Suite struct TerminationSignalTests {
  @Test(arguments: [("4002", "4000", true), ("0002", "0002", false), ("4002", "0002", false), ("0000", "4000", false)])
  func `SIGTERM is observed only if Dispatch has it already`(caught: String, read: String, expected: Bool) throws {
    let folder = TemporaryFolder()
    try FileManager.default.createDirectory(atPath: folder.path + "/fdinfo", withIntermediateDirectories: true)
    for (name, text) in [
      "status": "Name:\tshop\nSigCgt:\t\(caught)\n", "fdinfo/0": "pos:\t0\n", "fdinfo/5": "sigmask:\t\(read)\n",
    ] {
      try text.write(toFile: "\(folder.path)/\(name)", atomically: false, encoding: .utf8)
    }
    withExtendedLifetime(folder) { #expect(TerminationSignal.hasDispatchSource(in: folder.path) == expected) }
  }
}
