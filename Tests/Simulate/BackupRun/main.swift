import BackupTrials
import Foundation
import TernBackup

// Runs the backup against a modelled store with random faults; see Tests/Simulation.md.
//
//   tern-backup-trials FIRST LAST            the seeds; a single one prints its transcript
//   tern-backup-trials --plants [FIRST]      finds the planted bugs

let arguments = Array(CommandLine.arguments.dropFirst())
var failures = 0

if arguments.first == "--plants", BackupPlants.areCompiledIn, let first = UInt64(arguments.dropFirst().first ?? "1") {
  for plant in BackupPlant.allCases {
    let found = (first..<first + 1000).lazy.compactMap { seed in
      BackupTrial.run(seed: seed, plant: plant).violations.first.map { (seed, $0) }
    }
    .first { _ in true }
    let isPlants = found.map { BackupTrial.run(seed: $0.0).violations.isEmpty } ?? false
    print(
      """
      \(plant): \
      \(found.map { "seed \($0.0)\(isPlants ? "" : ", WHICH FAILS WITHOUT IT"): \($0.1.prefix(150))" } ?? "NOT FOUND")
      """
    )
    if !isPlants { failures += 1 }
  }
} else if arguments.count == 2, let first = UInt64(arguments[0]), let last = UInt64(arguments[1]), first <= last {
  var restores = 0
  for seed in first...last {
    let report = BackupTrial.run(seed: seed)
    restores += report.restores
    if first == last { print(report.transcript.joined(separator: "\n")) }
    guard let violation = report.violations.first else { continue }
    failures += 1
    print("seed \(seed) breaks a promise: \(violation.prefix(300))")
  }
  print("\(last - first + 1) seeds, \(restores) restores, \(failures) failed")
} else {
  print("usage: tern-backup-trials FIRST LAST | --plants [FIRST], the latter in a debug build or the test build")
  failures = 1
}
if failures > 0 { exit(1) }
