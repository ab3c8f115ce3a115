import Foundation
import ServiceTrials

// Runs the modules of TernServices on simulated clusters with random faults; see Tests/Simulation.md.
//
//   tern-service-trials FIRST LAST [TRIAL]      the seeds; all trials unless one is named
//   tern-service-trials --plants                finds the planted mistakes

let arguments = Array(CommandLine.arguments.dropFirst())
var failures = 0

if arguments == ["--plants"] {
  for trial in ServiceTrial.allCases {
    for plant in trial.plants {
      let found = await trial.find(plant, within: 100)
      print(
        """
        \(trial.rawValue), \(plant): \
        \(found.map { "seed \($0.seed): \($0.violations[0].prefix(200))" } ?? "NOT FOUND")
        """
      )
      if found == nil { failures += 1 }
    }
  }
} else if arguments.count >= 2, let first = UInt64(arguments[0]), let last = UInt64(arguments[1]), first <= last {
  let trials =
    arguments.count > 2 ? ServiceTrial.allCases.filter { $0.rawValue == arguments[2] } : ServiceTrial.allCases
  for trial in trials {
    var count = 0
    for seed in first...last {
      let violations = await trial.run(seed)
      if violations.isEmpty { continue }
      count += 1
      print("\(trial.rawValue), seed \(seed): \(violations.joined(separator: "\n  "))")
    }
    print("\(trial.rawValue): \(last - first + 1) seeds, \(count) failed")
    failures += count
  }
} else {
  print("usage: tern-service-trials FIRST LAST [TRIAL] | --plants")
  failures = 1
}
if failures > 0 { exit(1) }
