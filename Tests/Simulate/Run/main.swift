import MirrorTrials
import SimulationTrials
import TernQuorum
import TernSimulation

// Runs seeds of mixed faults until one breaks a promise, or until the time is over.
//
//   tern-simulate [--seeds COUNT] [--from SEED] [--minutes COUNT] [--plant NAME] [--all]    many seeds
//   tern-simulate --seed SEED [--plant NAME]                                                one, with its transcript
//
//   tern-simulate --replication [--seeds COUNT] [--from SEED] [--minutes COUNT]    replication without a quorum
//   tern-simulate --mirror, with the same options or --seed                        a mirror to a modelled Redis Cluster
//
// --sentinels runs Redis's layout from plain configuration files. Its plants imply it.
// --membership runs clusters with discovery, whose instances come and go. The plants of those imply it. --operations
// runs deploys, long commands, slow links, crashes and the doctor's verdicts on such clusters. Their plants imply it,
// too. --ambush SHARE hits members shortly after their role has changed; no mixture does so by itself.
// --without KIND,… omits kinds of untidiness of clients and sockets, to see a fault that another one masks.
// --spin-seconds COUNT is the processor time after which a seed counts as a node that spins; 0 for no limit. --reached
// FILE appends the number of seeds that have reached each transition and reason to a file, instead of printing it.
// --all continues after a seed that breaks a promise, and prints their number at the end.
// --plant breaks a rule, with faults that make it matter; --kept runs the same faults with the rule intact.
// --plants lists the rules; --recorded lists those that are found, with the number of seeds to try.

var seeds: UInt64 = 1_000
var first: UInt64 = 1
var minutes = 0.0
var single: UInt64?
var plant: Plant?
var showsEach = false
var keepsRule = false
var goesOn = false
var ambush: Double?
var isReplication = false
var isMirror: Bool = false
var isMembership: Bool = false
var isOperations: Bool = false
var isWatched: Bool = false
var omitted: Untidiness = []
var spinSeconds: Int = 60
var reachedPath: String?
let plantNames: [String] = Plant.allCases.map(\.name)

func usage() -> Never {
  print(
    """
    usage: tern-simulate [--seeds COUNT] [--from SEED] [--minutes COUNT] [--seed SEED] [--plant NAME [--kept]] \
    [--all] [--each]
    """
  )
  print("       tern-simulate --replication [--seeds COUNT] [--from SEED] [--minutes COUNT] [--all]")
  print("       tern-simulate --mirror, with the same options or --seed")
  print("       tern-simulate --membership, --operations or --sentinels, with the options of the first line")
  print("       the first and the last also take [--without KIND,…] [--spin-seconds COUNT]")
  print("       all but --mirror and --seed take [--reached FILE]")
  print("kinds: \(Untidiness.names.map(\.key).joined(separator: " "))")
  print("plants: \(plantNames.joined(separator: " "))")
  exit(2)
}

var arguments = CommandLine.arguments.dropFirst()
while let word = arguments.popFirst() {
  if word == "--plants" {
    print(plantNames.joined(separator: " "))
    exit(0)
  }
  if word == "--recorded" {
    for plant in Plant.allCases { if let reach = plant.reach { print("\(plant.name):\(reach)") } }
    exit(0)
  }
  if word == "--kept" {
    keepsRule = true
    continue
  }
  if word == "--replication" || word == "--mirror" {
    (isReplication, isMirror) = (word == "--replication", word == "--mirror")
    continue
  }
  if word == "--membership" || word == "--operations" {
    (isMembership, isOperations) = (word == "--membership", word == "--operations")
    continue
  }
  if word == "--sentinels" {
    isWatched = true
    continue
  }
  if word == "--each" {
    showsEach = true
    continue
  }
  if word == "--all" {
    goesOn = true
    continue
  }
  guard let value = arguments.popFirst() else { usage() }
  switch word {
  case "--seeds": seeds = UInt64(value) ?? seeds
  case "--from": first = UInt64(value) ?? first
  case "--ambush": ambush = Double(value)
  case "--minutes": minutes = Double(value) ?? 0
  case "--seed": single = UInt64(value)
  case "--spin-seconds": spinSeconds = Int(value) ?? spinSeconds
  case "--reached": reachedPath = value
  case "--without":
    for name in value.split(separator: ",") {
      guard let kind = Untidiness.names.first(where: { $0.key == name })?.value else { usage() }
      omitted.formUnion(kind)
    }
  case "--plant":
    guard plantNames.contains(value) else { usage() }
    guard QuorumPlants.areCompiledIn else {
      print("a plain release build has no planted bugs: use a debug build, or that of `Tests/run.sh --all`")
      exit(2)
    }
    plant = Plant.allCases.first { $0.name == value }
  default: usage()
  }
}

@MainActor
func replayCommand(_ seed: UInt64) -> String {
  var words: [String] = ["tern-simulate --seed \(seed)"]
  if let plant { words.append("--plant \(plant.name)") } else if isMembership { words.append("--membership") }
  if plant == nil, isOperations { words.append("--operations") }
  if plant == nil, isWatched { words.append("--sentinels") }
  if keepsRule { words.append("--kept") }
  if let ambush { words.append("--ambush \(ambush)") }
  let kinds: [String] = Untidiness.names.filter { omitted.contains($0.value) }.map(\.key)
  if !kinds.isEmpty { words.append("--without \(kinds.joined(separator: ","))") }
  return words.joined(separator: " ")
}

@MainActor
func run(_ seed: UInt64, keepsTranscript: Bool = false) -> Trial.Report {
  let spinReport: String = """
      VIOLATION spin: the seed has not ended after \(spinSeconds) s of processor time
    seed \(seed) breaks a promise. To see it again: \(replayCommand(seed))
    """
  return Watchdog.watch(seconds: spinSeconds, report: spinReport) {
    if isOperations || plant?.scenario != nil {
      var trial = OperationsTrial(seed: seed)
      trial.scenario = plant?.scenario ?? trial.scenario
      if let plant, !keepsRule { trial.plants = [plant] }
      return trial.run(keepsTranscript: keepsTranscript)
    }
    if isMembership || plant?.needsDiscovery == true {
      var trial = MembershipTrial(seed: seed, plant: plant, isKept: keepsRule)
      trial.untidiness.subtract(omitted)
      return trial.run(keepsTranscript: keepsTranscript)
    }
    var trial =
      isWatched && plant == nil ? Trial(watchedSeed: seed) : Trial(seed: seed, plant: plant, isKept: keepsRule)
    trial.untidiness.subtract(omitted)
    if let ambush { trial.faults.ambushShare = ambush }
    return trial.run(keepsTranscript: keepsTranscript)
  }
}

func runMirror(_ seed: UInt64) -> MirrorTrial.Report {
  var violated: StaticString?
  var report: MirrorTrial.Report = Invariants.observe(
    { violated = violated ?? $0 }, during: { MirrorTrial.run(seed: seed) })
  if let violated { report.violation = "\"\(violated)\" does not hold" }
  return report
}

if let single, isMirror {
  let report: MirrorTrial.Report = runMirror(single)
  for line in report.transcript { print(line) }
  exit(report.violation == nil ? 0 : 1)
}
if let single {
  let report = run(single, keepsTranscript: true)
  for line in report.transcript { print(line) }
  print(report.summary)
  exit(report.violations.isEmpty ? 0 : 1)
}

var broken = 0
var reached = ReachedCases()
let clock = ContinuousClock()
let begin = clock.now
if isReplication || isMirror {
  var run = 0
  for seed in first..<(first + seeds) {
    if minutes > 0, clock.now - begin > .seconds(minutes * 60) { break }
    let problem: String? =
      isMirror
      ? runMirror(seed).violation.map { "seed \(seed): \($0)" }
      : reached.count { ReplicationTrial.run(seed) }
    if let problem {
      print(problem)
      broken += 1
      if !goesOn { break }
    }
    run += 1
  }
  print(
    """
    \(run) seeds of \(isMirror ? "the mirror" : "replication") in \((clock.now - begin).components.seconds) s, \
    \(broken) with a broken promise
    """
  )
  if isReplication { reached.report(to: reachedPath) }
  exit(broken > 0 ? 1 : 0)
}
var totals = Totals()
var shownAt = begin
// A broken rule must cost more than time.
let plantName: String? = plant?.name
let isBroken = plantName != nil && !keepsRule
for seed in first..<(first + seeds) {
  if minutes > 0, clock.now - begin > .seconds(minutes * 60) { break }
  let report = reached.count { run(seed) }
  totals.add(report)
  if showsEach { print("\(seed): \(report.summary)") }
  if isBroken && plant?.needsDiscovery == false
    ? report.violations.contains(where: { $0.kind != .convergence }) : !report.violations.isEmpty
  {
    broken += 1
    if !isBroken, !goesOn { for line in run(seed, keepsTranscript: true).transcript.suffix(400) { print(line) } }
    print(report.summary)
    print("seed \(seed) breaks a promise, the \(totals.seeds). that was run. To see it again: \(replayCommand(seed))")
    if !goesOn { exit(1) }
  }
  if clock.now - shownAt > .seconds(60) {
    shownAt = clock.now
    print(totals.line(clock.now - begin))
    flush()
  }
}
print(totals.line(clock.now - begin))
for line in totals.faultLines { print(line) }
if plant == nil || reachedPath != nil { reached.report(to: reachedPath) }
if goesOn { print("\(broken) of \(totals.seeds) seeds break a promise") }
exit(broken > 0 ? 1 : 0)
