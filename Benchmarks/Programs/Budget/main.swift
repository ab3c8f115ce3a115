import TernMicro

#if canImport(Glibc)
  import Glibc
#elseif canImport(Darwin)
  import Darwin
#endif

// Runs micro-benchmarks under a tool that counts instructions. `measuredRegion` is called once for each benchmark named
// on the command line, in that order. The data is created before that, and two runs warm up the caches; neither is to
// be counted. See budget.sh.
//
// With --time as the first argument, it prints nanoseconds per operation instead: the minimum and the median of many
// runs, in CPU time of this thread, so that other load matters little. Without names, it runs the operations on a node
// and on a Dictionary.
//
// With --threads, it compares the throughput of a node on several threads with that on one, and a closure with single
// operations.
//
// With --lists, it is Tern's side of Scripts/lists.py.

/// The benchmarking tool looks for this symbol name.
@inline(never)
func measuredRegion(_ run: () -> Int) -> Int { run() }

let all: [MicroBenchmark] =
  MicroBenchmark.all + NodeBenchmarks.all + StoreBenchmarks.all + RecordBenchmarks.all + DictionaryBenchmarks.all
let named = Dictionary(uniqueKeysWithValues: all.map { ($0.name, $0) })
guard CommandLine.arguments.count > 1 else {
  for benchmark in all { print("\(benchmark.operations)\t\(benchmark.name)") }
  exit(0)
}
if CommandLine.arguments[1] == "--threads" {
  try ThreadBenchmarks.run()
  ThreadBenchmarks.compareClosure()
  ThreadBenchmarks.comparePages()
  exit(0)
}
if CommandLine.arguments[1] == "--lists" {
  try SiteLists.serve()
  exit(0)
}
let isTimed = CommandLine.arguments[1] == "--time"
if isTimed { print("   least   median  nanoseconds an operation") }
var names = Array(CommandLine.arguments.dropFirst(isTimed ? 2 : 1))
if names.isEmpty { names = (NodeBenchmarks.all + StoreBenchmarks.all + DictionaryBenchmarks.all).map(\.name) }
for name in names {
  guard let benchmark = named[name] else { fail("there is no micro-benchmark '\(name)'") }
  let prepared = benchmark.prepare()
  for _ in 0..<2 {
    prepared.restore()
    guard prepared.run() != 0 else { fail("'\(name)' did nothing") }
  }
  guard !isTimed else {
    time(benchmark, prepared)
    continue
  }
  prepared.restore()
  guard measuredRegion(prepared.run) != 0 else { fail("'\(name)' did nothing") }
  print(
    "\(benchmark.operations)\t\(name)\t\(NodeBenchmarks.allocatingNothing.contains(name) ? "allocates nothing" : "")")
}

func time(_ benchmark: MicroBenchmark, _ prepared: MicroRun) {
  let runs = max(20, 1_000_000 / benchmark.operations)
  let times = (0..<runs).map { _ in
    prepared.restore()
    let began = threadNanoseconds()
    guard prepared.run() != 0 else { fail("'\(benchmark.name)' did nothing") }
    return Double(threadNanoseconds() - began) / Double(benchmark.operations)
  }.sorted()
  func column(_ value: Double) -> String {
    let text = "\((value * 10).rounded() / 10)"
    return String(repeating: " ", count: max(0, 8 - text.count)) + text
  }
  print("\(column(times[0])) \(column(times[runs / 2]))  \(benchmark.name)")
}

func threadNanoseconds() -> Int {
  var time = timespec()
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
  return time.tv_sec * 1_000_000_000 + time.tv_nsec
}

@Sendable func fail(_ message: String) -> Never {
  print(message)
  exit(1)
}
