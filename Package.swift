// swift-tools-version: 6.2
import PackageDescription

// Sources/README.md explains the modules, and the builds.
let features: [String] = ["ExistentialAny", "MemberImportVisibility", "InternalImportsByDefault"]
let plain: [SwiftSetting] = [.swiftLanguageMode(.v6)] + features.map { .enableUpcomingFeature($0) }
func when(_ variable: String, _ settings: SwiftSetting...) -> [SwiftSetting] { Context.environment[variable] == nil ? [] : settings }
/// For AddressSanitizer, which sees a load from a raw pointer only in optimized code.
let poison: [SwiftSetting] = when("TERN_POISON_HEAP", .define("TERN_POISON_HEAP"), .unsafeFlags(["-Xfrontend", "-O"]))
/// Invariants, and the bugs that tests must find, which only `package` code can turn on. A plain release build has neither.
let plants: [SwiftSetting] = [
  .define("TERN_PLANTED_BUGS", Context.environment["TERN_TEST_BUILD"] == nil ? .when(configuration: .debug) : nil)
]
/// The test build (Tests/Scripts/build.sh) optimizes only these modules. Its -Onone follows a target's options, so these go to the frontend.
let hot: [SwiftSetting] = plain + poison + when("TERN_TEST_BUILD", .unsafeFlags(["-Xfrontend", "-O", "-Xfrontend", "-enable-default-cmo"]))
/// Without this, a debug build needs four times as long to index its records at the start.
let alwaysHot: [SwiftSetting] = hot + [.unsafeFlags(["-Xfrontend", "-O"], .when(configuration: .debug))]
// In Swift 6.3, this pass lets a `nonisolated(nonsending)` function throw without returning to its caller's actor,
// also in debug builds (swiftlang/swift#88259). The caller would then use its actor's state from another thread.
#if compiler(>=6.3) && compiler(<6.4)
  let keepsActor: [SwiftSetting] = [.unsafeFlags(["-Xllvm", "-sil-disable-pass=optimize-hop-to-executor"])]
#else
  let keepsActor: [SwiftSetting] = []
#endif

/// The products of other packages, and the trait that each needs.
let external: [String: (package: String, trait: String?)] = [
  "NIOCore": ("swift-nio", nil), "NIOPosix": ("swift-nio", nil), "NIOHTTP1": ("swift-nio", nil), "NIOEmbedded": ("swift-nio", nil),
  "NIOConcurrencyHelpers": ("swift-nio", nil), "Hummingbird": ("hummingbird", nil), "ArgumentParser": ("swift-argument-parser", nil),
  "Logging": ("swift-log", nil), "ServiceLifecycle": ("swift-service-lifecycle", nil), "UnixSignals": ("swift-service-lifecycle", nil),
  "Metrics": ("swift-metrics", "Metrics"), "MetricsTestKit": ("swift-metrics", "Metrics"),
  "Tracing": ("swift-distributed-tracing", "Tracing"), "InMemoryTracing": ("swift-distributed-tracing", "Tracing"),
  "Instrumentation": ("swift-distributed-tracing", "Tracing"), "Configuration": ("swift-configuration", "Configuration"),
  "HTTPTypes": ("swift-http-types", nil),
]
func uses(_ names: String) -> [Target.Dependency] {
  names.split(separator: " ").map(String.init).map { name in
    guard let other = external[name] else { return .byName(name: name) }
    return .product(name: name, package: other.package, condition: other.trait.flatMap { .when(traits: [$0]) })
  }
}
func folder(_ path: String) -> String { String(path.split(separator: "/").last ?? "") }
/// `Store/Engine` is the module TernEngine.
func module(_ path: String, _ names: String, _ settings: [SwiftSetting] = plain, exclude: [String] = []) -> Target {
  let isProduct: Bool = !path.contains("/")
  return .target(
    name: isProduct ? path : "Tern" + folder(path), dependencies: uses(names), path: "Sources/" + path, exclude: exclude,
    swiftSettings: isProduct ? settings + keepsActor : settings)
}
func library(_ name: String, _ path: String, _ names: String, _ settings: [SwiftSetting] = plain) -> Target {
  .target(name: name, dependencies: uses(names), path: path, swiftSettings: settings)
}
func program(_ name: String, _ path: String, _ names: String, _ settings: [SwiftSetting] = plain) -> Target {
  .executableTarget(name: name, dependencies: uses(names), path: path, swiftSettings: settings)
}
func tests(_ path: String, _ names: String, _ settings: [SwiftSetting] = plain, exclude: [String] = [], packageAccess: Bool = true)
  -> Target
{
  .testTarget(
    name: folder(path), dependencies: uses(names) + uses("InvariantWatch"), path: "Tests/" + path, exclude: exclude,
    packageAccess: packageAccess, swiftSettings: settings)
}

let server: Target = program(
  "tern-server", "Sources/tern-server",
  "TernDrivers TernTLS TernWeb TernDocuments TernQueryEngine TernBackup TernEngine TernFormats TernNode TernSentinel")
// It runs where Swift is not installed. --static-swift-stdlib would compile all modules again, with options that tests cannot use.
server.linkerSettings = [.unsafeFlags(["-static-stdlib"], .when(platforms: [.linux], configuration: .release))]

let sources: [Target] = [
  module(
    "Tern",
    "TernDrivers TernIndex TernTLS TernBackup TernEngine TernFormats TernMirror TernNode TernQuorum TernSharding TernSystem TernWire "
      + "Logging Metrics Tracing Configuration ServiceLifecycle", hot + plants),
  module("TernServices", "Tern TernSharding TernWire Logging Metrics ServiceLifecycle", hot),
  module("TernHummingbird", "Tern TernServices Hummingbird Logging HTTPTypes"),
  module("TernConsole", "TernServices TernWeb TernDrivers TernNode Tern TernEngine Hummingbird ServiceLifecycle HTTPTypes NIOCore"),
  module("TernJSON", "Tern TernDocuments", hot),
  module("TernSearch", "Tern TernEngine TernIndex TernVectors TernQueryLanguage TernQueryEngine", hot),
  module("TernTesting", "Tern TernNode TernSimulation TernEngine"),
  server,

  module("Store/Engine", "CTern TernWire TernLua", hot + plants),
  module("Store/Lua", "CTern", hot),
  module("Store/DataTypes", "CTern TernEngine", hot),
  module("Store/ServerCommands", "TernEngine"),
  module("Store/Index", "CTern TernEngine", alwaysHot + plants),

  module("Search/Documents", "CTern TernEngine", hot),
  module("Search/Vectors", "CTernVectors TernEngine TernIndex", hot, exclude: ["Kernels"]),
  module("Search/QueryLanguage", "CTern TernEngine", hot),
  module("Search/QueryEngine", "CTern TernEngine TernDataTypes TernIndex TernDocuments TernVectors TernQueryLanguage", hot),
  .target(name: "CTernVectors", path: "Sources/Search/Vectors/Kernels"),

  module("Disk/Files", "TernWire CLZ4", hot),
  module("Disk/Formats", "TernEngine TernDataTypes TernFiles", hot),
  module("Disk/Backup", "TernWire TernFiles CLZ4", hot + plants),

  module("Cluster/Quorum", "TernWire", hot + plants),
  module("Cluster/Replication", "TernWire TernQuorum", hot + plants),
  module("Cluster/Sentinel", "TernWire TernQuorum", plain + plants),
  module("Cluster/Sharding", "TernEngine TernIndex TernFormats", hot),
  module("Cluster/Mirror", "TernEngine TernIndex TernFormats TernNode TernSharding", hot),

  module("Runtime/Settings", "TernWire TernQuorum TernReplication"),
  module(
    "Runtime/Node", "TernEngine TernDataTypes TernServerCommands TernSettings TernFormats TernReplication TernBackup TernQuorum",
    hot + plants),
  module("Runtime/Simulation", "TernEngine TernFormats TernQuorum TernReplication TernNode TernSentinel", hot),
  module(
    "Runtime/Drivers",
    "TernNode TernQuorum TernSentinel TernSharding TernMirror TernSystem CTern TernBackup TernEngine TernFormats TernReplication", hot),
  module("Runtime/TLS", "TernDrivers CTernOpenSSL TernEngine TernFormats TernNode", hot, exclude: ["Loader"]),
  // Without Hummingbird, which would add two minutes of processor time to the build of tern-server.
  module(
    "Runtime/Web", "TernDrivers CTernPage TernEngine TernFormats TernNode TernQuorum TernSentinel NIOCore NIOPosix NIOHTTP1",
    exclude: ["Page"]),
  .target(name: "CTernOpenSSL", path: "Sources/Runtime/TLS/Loader"),
  .target(name: "CTernPage", path: "Sources/Runtime/Web/Page", exclude: ["assets"]),

  module("Support/Wire", "", hot),
  module("Support/System", "CTern", hot),
  .target(name: "CTern", path: "Sources/Support/CTern"),
  .systemLibrary(name: "CLZ4", path: "Sources/Support/CLZ4", pkgConfig: "liblz4", providers: [.apt(["liblz4-dev"]), .brew(["lz4"])]),
  program("tern-generate", "Sources/Support/Generator", "TernEngine TernNode TernDocuments TernQueryEngine"),
]

let samplesAndBenchmarks: [Target] = [
  library("SampleSupport", "Samples/Support", "CTern TernSystem TernDrivers TernWire"),
  program("ThreeNodeCluster", "Samples/ThreeNodeCluster", "SampleSupport TernWire ArgumentParser UnixSignals"),
  program("Counter", "Samples/Counter", "SampleSupport TernWire ArgumentParser UnixSignals"),
  program("Embedding", "Samples/Embedding", "Tern Logging ServiceLifecycle UnixSignals"),
  program("Tickets", "Samples/Tickets", "Tern Logging ServiceLifecycle UnixSignals"),
  program("Shop", "Samples/Shop", "Tern TernServices TernHummingbird Hummingbird Logging ServiceLifecycle"),
  program("Trio", "Samples/Trio", "Tern TernServices Logging ServiceLifecycle UnixSignals"),
  program("CounterService", "Samples/CounterService/Sources/CounterService", "Tern Hummingbird Logging", [.swiftLanguageMode(.v6)]),
  program(
    "Theater", "Samples/Theater/Sources/Theater", "Tern TernHummingbird Hummingbird Logging ServiceLifecycle", [.swiftLanguageMode(.v6)]),
  // For the tests: all of that package except main.swift, whose swift-crypto would add minutes to the build.
  library(
    "ConduitApp", "Samples/Conduit/Sources/App", "Tern TernServices TernHummingbird Hummingbird HTTPTypes NIOCore Logging ServiceLifecycle"),
  // These need `package` access. The rest of Benchmarks is a package of its own.
  library("TernMicro", "Benchmarks/Programs/Operations", "TernEngine TernFormats TernDataTypes", hot),
  program("tern-budget", "Benchmarks/Programs/Budget", "TernMicro Tern", hot),
  program("tern-jobs", "Benchmarks/Programs/Jobs", "Tern TernServices"),
  program("tern-writer", "Benchmarks/Programs/Writer", "Tern", hot),
  program("tern-service", "Benchmarks/Programs/Service", "Tern TernServices TernDrivers TernWire", hot),
]

let testTargets: [Target] = [
  tests(
    "Products/TernTests",
    "TernTesting Tern TernDataTypes TernDrivers TernEngine TernNode "
      + "VirtualClock Metrics MetricsTestKit Tracing InMemoryTracing Configuration Instrumentation Logging ServiceLifecycle TestSupport"),
  tests(
    "Products/CollectionTests",
    "TernTesting Tern TernDrivers TernEngine TernIndex TernNode TernQuorum TernSharding TernWire VirtualClock "
      + "Logging TestSupport TernSearch TernServices TernSimulation"
  ),
  tests("Products/TernServicesTests", "Tern TernServices TernTesting ServiceTrials VirtualClock Logging ServiceLifecycle TestSupport"),
  tests(
    "Products/TernHummingbirdTests",
    "TernHummingbird TernTesting Tern TernServices TernIndex TestSupport RouterClient HTTPTypes Hummingbird NIOCore ServiceLifecycle"),
  tests(
    "Products/TernConsoleTests",
    "TernConsole Tern TernDrivers TernEngine TernNode TernQuorum TernServices TernWeb "
      + "RouterClient VirtualClock NIOCore NIOPosix Logging ServiceLifecycle HTTPTypes Hummingbird"),
  tests(
    "Products/ConduitTests", "ConduitApp Tern TernServices TestSupport RouterClient HTTPTypes Hummingbird NIOCore Logging ServiceLifecycle"),
  // Has a link to the test of Samples/Theater.
  tests("Products/TheaterTests", "Theater Tern TernTesting RouterClient HTTPTypes Hummingbird", [.swiftLanguageMode(.v6)]),
  tests("Products/OptimizedTests", "Tern", hot),
  tests("Products/TernSearchTests", "TernJSON TernSearch TernTesting Tern TestSupport"),
  tests(
    "Products/TernTestingTests", "TernTesting TernQueryEngine Tern TernDocuments TernNode TernQuorum TernSimulation TernWire TestSupport"),
  tests("Store/RESPTests", "TernEngine"),
  tests("Store/StructuresTests", "TernEngine", plain + poison),
  tests("Store/EngineTests", "TernDataTypes TernServerCommands TernEngine TernWire TestSupport"),
  tests("Store/LuaTests", "TernLua TestSupport", exclude: ["Programs"]),
  tests("Store/DifferentialTests", "TernNode TernQueryEngine TernDocuments TernEngine TestSupport"),
  tests("Search/DocumentTests", "TernDocuments TernEngine TestSupport"),
  tests("Search/VectorTests", "TernVectors CTernVectors TernEngine TernIndex TestSupport"),
  tests("Search/QueryLanguageTests", "TernQueryLanguage TernEngine TernWire TestSupport"),
  tests("Search/SearchTests", "TernServerCommands TernQueryEngine TernDocuments TernEngine TernQueryLanguage TernWire TestSupport"),
  tests("Disk/PersistenceTests", "TernSystem TernDataTypes TernEngine TernFiles TernFormats FuzzTargets TestSupport"),
  tests("Disk/BackupTests", "TernBackup TernWire BackupTrials"),
  tests("Cluster/QuorumTests", "TernQuorum TernWire"),
  tests("Cluster/ReplicationTests", "TernReplication TernEngine TernQuorum TestSupport", plain + plants),
  tests("Cluster/SentinelTests", "TernSentinel TernQuorum TernWire"),
  tests("Cluster/MirrorTests", "TernEngine TernMirror TernNode TernSharding MirrorTrials"),
  tests("Cluster/RedisClusterTests", "TernServices TernTesting Tern TernEngine TernNode TernSharding TestSupport MirrorTrials"),
  tests(
    "Runtime/NodeTests",
    "TernSimulation TernBackup TernEngine TernFormats TernNode TernQuorum TernReplication TestSupport"),
  tests(
    "Runtime/SimulationTests",
    "TernBackup TernEngine TernFormats TernNode TernQuorum TernReplication TernSimulation SimulationTrials TestSupport"),
  tests(
    "Runtime/DriversTests",
    "TernDrivers TernBackup TernEngine TernFormats TernNode TernQuorum TernReplication TernSentinel "
      + "CRaces TestSupport NIOConcurrencyHelpers"),
  tests("Runtime/TLSTests", "TernTLS TernDrivers TernEngine TernNode TestSupport"),
  tests("Processes/InteropTests", "TernServices Tern TernEngine TernQuorum TernWeb TernWire SampleSupport TestSupport NIOCore NIOPosix"),
  tests("Support/ArchitectureTests", "TestSupport"),
  // Compiled as somebody else's program: it sees only what is public.
  tests("Compatibility/APITests", "Tern TernJSON TernSearch TernServices TernTesting", packageAccess: false),

  library("TestSupport", "Tests/Support/TestSupport", "TernEngine CRaces"),
  .target(name: "CRaces", path: "Tests/Support/CRaces"),
  // Linked into all tests.
  library("InvariantWatch", "Tests/Support/Invariants/Watch", "TernQuorum CInvariantWatch"),
  .target(name: "CInvariantWatch", path: "Tests/Support/Invariants/Start"),
  library("VirtualClock", "Tests/Support/VirtualClock", "Tern TernDrivers TestSupport"),
  // Instead of HummingbirdTesting, which would add an HTTP client and BoringSSL to the build.
  library("RouterClient", "Tests/Support/RouterClient", "Hummingbird NIOEmbedded HTTPTypes Logging NIOCore"),
  library("FuzzTargets", "Tests/Disk/Fuzz/Targets", "TernFormats TernDocuments TernQueryLanguage TernDataTypes TernEngine"),
  library("SimulationTrials", "Tests/Simulate/Trials", "TernSimulation TernEngine TernNode TernQuorum TernReplication"),
  library("MirrorTrials", "Tests/Simulate/Mirror", "TernMirror TernSimulation TernEngine TernFormats TernIndex TernNode TernSharding", hot),
  library("BackupTrials", "Tests/Simulate/Backup", "TernBackup TernWire"),
  library("ServiceTrials", "Tests/Simulate/Services", "TernServices TernTesting Tern TernEngine TernQuorum"),
  program("tern-fuzz", "Tests/Disk/Fuzz/Run", "FuzzTargets"),
  program("tern-simulate", "Tests/Simulate/Run", "TernQuorum TernSimulation SimulationTrials MirrorTrials"),
  program("tern-backup-trials", "Tests/Simulate/BackupRun", "TernBackup BackupTrials"),
  program("tern-service-trials", "Tests/Simulate/ServiceRun", "ServiceTrials"),
  program("tern-member", "Tests/Processes/Member", "Tern Logging ServiceLifecycle UnixSignals"),
  program("tern-worker", "Tests/Processes/Worker", "Tern TernServices Logging ServiceLifecycle UnixSignals"),
  program("tern-violator", "Tests/Processes/Violator", "TernDrivers TernNode TernQuorum"),
  program("NextShop", "Tests/Processes/NextShop", "Tern TernServices TernHummingbird Hummingbird Logging ServiceLifecycle"),
]

let libraries: [String] = ["Tern", "TernTesting", "TernServices", "TernHummingbird", "TernConsole", "TernJSON", "TernSearch"]
let package = Package(
  name: "tern",
  platforms: [.macOS(.v15)],
  products: libraries.map { .library(name: $0, targets: [$0]) }
    + ["tern-server", "ThreeNodeCluster", "Counter"].map { .executable(name: $0, targets: [$0]) }
    // For the package in Benchmarks; not part of the API.
    + [.library(name: "_TernMicro", targets: ["TernMicro"])],
  traits: [
    .default(enabledTraits: ["Metrics"]),
    .trait(name: "Metrics", description: "Figures go to swift-metrics."),
    .trait(name: "Tracing", description: "Spans of what is forwarded, and of full syncs, go to swift-distributed-tracing."),
    .trait(name: "TLS", description: "Has no effect: TLS is always available."),
    .trait(name: "Configuration", description: "A node is set up from swift-configuration's ConfigReader."),
  ],
  dependencies: [
    // Takes long to build, so the library needs it only for the console and Hummingbird.
    .package(url: "https://github.com/apple/swift-nio", from: "2.101.0"),
    .package(url: "https://github.com/hummingbird-project/hummingbird", from: "2.28.0"),
    .package(url: "https://github.com/apple/swift-http-types", from: "1.0.0"),
    .package(url: "https://github.com/apple/swift-log", from: "1.6.0"),
    .package(url: "https://github.com/apple/swift-metrics", from: "2.5.0"),
    .package(url: "https://github.com/apple/swift-distributed-tracing", from: "1.2.0"),
    .package(url: "https://github.com/apple/swift-configuration", from: "1.0.0", traits: []),
    .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.8.0"),
    .package(url: "https://github.com/apple/swift-argument-parser", from: "1.5.0"),
  ],
  targets: sources + samplesAndBenchmarks + testTargets
)

// `TERN_TARGETS="tern-server Counter"` leaves out everything that these targets do not need, including other packages. One `swift build` then
// builds them all, whereas --product takes a single name.
if let wanted: [Substring] = Context.environment["TERN_TARGETS"]?.split(separator: " ") {
  var targets: [String] = wanted.map(String.init)
  var packages: Set<String> = []
  var visited: Set<String> = []
  while let name: String = targets.popLast() {
    guard visited.insert(name).inserted else { continue }
    for dependency in package.targets.first(where: { $0.name == name })?.dependencies ?? [] {
      if case .byNameItem(let name, _) = dependency { targets.append(name) }
      if case .productItem(_, let name?, _, _) = dependency { packages.insert(name) }
    }
  }
  package.targets.removeAll { !visited.contains($0.name) }
  package.products.removeAll { !($0 is Product.Executable && visited.contains($0.name)) }
  package.dependencies.removeAll { dependency in
    guard case .sourceControl(_, let location, _) = dependency.kind else { return false }
    return !packages.contains { location.hasSuffix("/" + $0) }
  }
}

// `TERN_TEST_TARGETS="LuaTests EngineTests"` leaves out the other tests, and so everything that only they need.
if let wanted: [Substring] = Context.environment["TERN_TEST_TARGETS"]?.split(separator: " ") {
  package.targets.removeAll { $0.isTest && !wanted.contains($0.name[...]) }
}
