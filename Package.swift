// swift-tools-version: 6.2
import PackageDescription

let settings: [SwiftSetting] = [
  .swiftLanguageMode(.v6),
  .enableUpcomingFeature("ExistentialAny"),
  .enableUpcomingFeature("MemberImportVisibility"),
  .enableUpcomingFeature("InternalImportsByDefault"),
]

/// `TERN_POISON_HEAP=1 swift build --sanitize address`: the heap poisons what it frees. See Tests/sanitizers.sh. Without optimization, a load
/// from a raw pointer is a call into the standard library, where the sanitizer does not see it.
let poison: [SwiftSetting] =
  Context.environment["TERN_POISON_HEAP"] == nil ? [] : [.define("TERN_POISON_HEAP"), .unsafeFlags(["-Xfrontend", "-O"])]

// Optimizing a module takes three to five times as long as compiling it, so only hot modules are optimized: see Sources/README.md.
// A manifest cannot say that of other packages. The project's scripts therefore pass -Onone for everything, and set TERN_OPTIMIZE_HOT_ONLY.
// SwiftPM puts that option after a target's own, so hot targets pass -O, and what the driver would derive from it, to the frontend.
let optimized: [String] = ["-Xfrontend", "-O", "-Xfrontend", "-enable-default-cmo"]
let hot: [SwiftSetting] = settings + poison + (Context.environment["TERN_OPTIMIZE_HOT_ONLY"] == nil ? [] : [.unsafeFlags(optimized)])
// If several modules contain a helper, the linker keeps the first in the alphabet. So the names of cold modules come after TernPersistence.
let cold: [SwiftSetting] = settings + [.unsafeFlags(["-Onone", "-assert-config", "Release"], .when(configuration: .release))]

/// `TERN_PLANTED_BUGS=1 swift build …` compiles in the bugs that the simulator must find. No other build contains them.
let plants: [SwiftSetting] = Context.environment["TERN_PLANTED_BUGS"] == nil ? [] : [.define("TERN_PLANTED_BUGS")]

/// For a small module whose loops would take most of the time of a program's debug build. The tests' checked build keeps its checks.
let alwaysHot: [SwiftSetting] = hot + (plants.isEmpty ? [.unsafeFlags(["-Xfrontend", "-O"], .when(configuration: .debug))] : [])

/// The folders under Sources. RESP, Structures and Engine share one target, so that the optimizer sees the
/// parser, the table and the commands as one module (no call on the hot path is left uninlined).
let engineFolders = ["RESP", "Structures", "Engine"]
let otherFolders = [
  "CTern", "CLZ4", "System", "Wire", "Lua", "DataTypes", "Index", "ServerCommands", "Persistence", "Quorum", "Replication", "Sentinel",
  "Sharding", "Documents", "Vectors", "QueryLanguage", "QueryEngine",
  "Settings", "Storage", "Backup", "Membership", "Node", "Mirror", "Simulation", "Drivers", "Tern", "TernTesting", "TLS", "TernServices",
  "TernHummingbird", "Web", "TernConsole", "tern-server", "Generator", "TernJSON", "TernSearch",
]

func tern(_ folder: String, _ dependencies: [Target.Dependency], _ swiftSettings: [SwiftSetting], exclude: [String] = []) -> Target {
  .target(
    name: folder.hasPrefix("Tern") ? folder : "Tern" + folder, dependencies: dependencies, path: "Sources/" + folder, exclude: exclude,
    swiftSettings: swiftSettings)
}

func program(_ name: String, _ path: String, _ dependencies: [Target.Dependency], _ swiftSettings: [SwiftSetting] = cold) -> Target {
  .executableTarget(name: name, dependencies: dependencies, path: path, swiftSettings: swiftSettings)
}

func tests(_ folder: String, _ dependencies: [Target.Dependency], _ swiftSettings: [SwiftSetting] = settings) -> Target {
  .testTarget(name: folder, dependencies: dependencies, path: "Tests/" + folder, swiftSettings: swiftSettings)
}

func nio(_ product: String) -> Target.Dependency { .product(name: product, package: "swift-nio") }
let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")
let metrics: Target.Dependency = .product(name: "Metrics", package: "swift-metrics", condition: .when(traits: ["Metrics"]))
let tracing: Target.Dependency = .product(
  name: "Tracing", package: "swift-distributed-tracing", condition: .when(traits: ["Tracing"]))
let configuration: Target.Dependency = .product(
  name: "Configuration", package: "swift-configuration", condition: .when(traits: ["Configuration"]))
/// The packages that the tests of the traits use.
let traitTools: [Target.Dependency] = [
  metrics, .product(name: "MetricsTestKit", package: "swift-metrics", condition: .when(traits: ["Metrics"])),
  tracing, .product(name: "InMemoryTracing", package: "swift-distributed-tracing", condition: .when(traits: ["Tracing"])),
  configuration,
]
let lifecycle: Target.Dependency = .product(name: "ServiceLifecycle", package: "swift-service-lifecycle")
let signals: Target.Dependency = .product(name: "UnixSignals", package: "swift-service-lifecycle")
let hummingbird: Target.Dependency = .product(name: "Hummingbird", package: "hummingbird")
let arguments: Target.Dependency = .product(name: "ArgumentParser", package: "swift-argument-parser")

let package = Package(
  name: "tern",
  platforms: [.macOS(.v15)],
  products: [
    .library(name: "Tern", targets: ["Tern"]),
    .library(name: "TernTesting", targets: ["TernTesting"]),
    .library(name: "TernServices", targets: ["TernServices"]),
    .library(name: "TernHummingbird", targets: ["TernHummingbird"]),
    .library(name: "TernConsole", targets: ["TernConsole"]),
    .library(name: "TernJSON", targets: ["TernJSON"]),
    .library(name: "TernSearch", targets: ["TernSearch"]),
    // For Benchmarks/, which is a package of its own; no part of the API.
    .library(name: "_TernMicro", targets: ["TernMicro"]),
    .executable(name: "tern-server", targets: ["tern-server"]),
    .executable(name: "ThreeNodeCluster", targets: ["ThreeNodeCluster"]),
    .executable(name: "Counter", targets: ["Counter"]),
  ],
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
    .package(url: "https://github.com/apple/swift-log", from: "1.6.0"),
    .package(url: "https://github.com/apple/swift-metrics", from: "2.5.0"),
    .package(url: "https://github.com/apple/swift-distributed-tracing", from: "1.2.0"),
    .package(url: "https://github.com/apple/swift-configuration", from: "1.0.0", traits: []),
    .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.8.0"),
    .package(url: "https://github.com/apple/swift-argument-parser", from: "1.5.0"),
  ],
  targets: [
    .target(name: "CTern", path: "Sources/CTern"),
    .systemLibrary(name: "CLZ4", path: "Sources/CLZ4", pkgConfig: "liblz4", providers: [.apt(["liblz4-dev"]), .brew(["lz4"])]),
    .target(name: "CTernOpenSSL", path: "Sources/TLS/Loader"),
    // The files that a browser loads.
    .target(name: "CTernPage", path: "Sources/Web/Page", exclude: ["assets"]),
    tern("Wire", [], hot),
    tern("System", ["CTern"], hot),
    tern("Lua", ["CTern"], hot),
    .target(
      name: "TernEngine", dependencies: ["CTern", "TernWire", "TernLua"], path: "Sources", exclude: otherFolders + ["README.md"],
      sources: engineFolders, swiftSettings: hot),
    tern("DataTypes", ["CTern", "TernEngine"], hot),
    tern("Index", ["CTern", "TernEngine"], alwaysHot),
    tern("Documents", ["CTern", "TernEngine"], hot),
    .target(name: "CTernVectors", path: "Sources/Vectors/Kernels"),
    tern("Vectors", ["CTernVectors", "TernEngine", "TernIndex"], hot, exclude: ["Kernels"]),

    tern("QueryLanguage", ["CTern", "TernEngine"], hot),
    tern("QueryEngine", ["CTern", "TernEngine", "TernDataTypes", "TernIndex", "TernDocuments", "TernVectors", "TernQueryLanguage"], hot),
    tern("ServerCommands", ["TernEngine"], cold),
    tern("Storage", ["TernWire", "CLZ4"], hot),
    tern("Backup", ["TernWire", "TernStorage", "CLZ4"], hot + plants),
    tern("Persistence", ["TernEngine", "TernDataTypes", "TernStorage"], hot),
    tern("Quorum", ["TernWire"], hot + plants),
    tern("Membership", ["TernWire", "TernQuorum"], hot + plants),
    tern("Replication", ["TernWire", "TernQuorum"], hot + plants),
    tern("Sentinel", ["TernWire", "TernQuorum"], cold + plants),
    tern("Settings", ["TernWire", "TernQuorum", "TernReplication"], cold),
    tern("Sharding", ["TernEngine", "TernIndex", "TernPersistence"], hot),
    tern(
      "Node",
      [
        "TernEngine", "TernDataTypes", "TernServerCommands", "TernSettings", "TernPersistence", "TernQuorum", "TernReplication",
        "TernMembership", "TernBackup",
      ],
      hot + plants),
    tern("Mirror", ["TernEngine", "TernIndex", "TernPersistence", "TernNode", "TernSharding"], hot),
    tern(
      "Simulation", ["TernEngine", "TernPersistence", "TernQuorum", "TernReplication", "TernMembership", "TernNode", "TernSentinel"], hot),
    tern("Drivers", ["TernNode", "TernQuorum", "TernSentinel", "TernSharding", "TernMirror", "TernSystem", "CTern"], hot),
    tern("TLS", ["TernDrivers", "CTernOpenSSL"], hot, exclude: ["Loader"]),
    tern("Tern", ["TernDrivers", "TernIndex", "TernTLS", logging, metrics, tracing, configuration, lifecycle], hot + plants),
    tern("TernTesting", ["Tern", "TernNode", "TernSimulation"], cold),
    // The web console. Not by Hummingbird: tern-server would take two minutes of processor time more to build.
    tern(
      "Web",
      [
        "TernDrivers", "TernPersistence", "TernNode", "TernSentinel", "TernEngine", "TernDataTypes", "CTernPage", nio("NIOCore"),
        nio("NIOPosix"),
        nio("NIOHTTP1"),
      ], cold, exclude: ["Page"]),
    tern("TernServices", ["Tern", "TernSharding", "TernWire", logging, metrics, lifecycle], hot),
    // The same for Swift programs, also in a Hummingbird application.
    tern("TernConsole", ["TernServices", "TernWeb", "TernDrivers", "TernNode", hummingbird, lifecycle], settings),
    tern("TernJSON", ["Tern", "TernDocuments"], hot),
    tern("TernSearch", ["Tern", "TernEngine", "TernIndex", "TernVectors", "TernQueryLanguage", "TernQueryEngine"], hot),
    tern("TernHummingbird", ["Tern", "TernServices", hummingbird, logging], settings),

    // Writes the typed commands and the reference pages.
    program("tern-generate", "Sources/Generator", ["TernEngine", "TernNode", "TernDocuments", "TernQueryEngine"]),

    // In this package, as they measure what has `package` access; the rest of Benchmarks/ is a package of its own.
    .target(name: "TernMicro", dependencies: ["TernEngine", "TernPersistence"], path: "Benchmarks/Operations", swiftSettings: hot),
    program("tern-jobs", "Benchmarks/Jobs", ["Tern", "TernServices"], settings),
    program("tern-writer", "Benchmarks/Writer", ["Tern"], hot),
    program("tern-service", "Benchmarks/Service", ["Tern", "TernDrivers", "TernWire"], hot),
    program("tern-budget", "Benchmarks/Budget", ["TernMicro", "Tern"], hot),

    .target(
      name: "SampleSupport", dependencies: ["CTern", "TernSystem", "TernDrivers", "TernWire"], path: "Samples/Support", swiftSettings: cold),
    .executableTarget(
      name: "tern-server",
      dependencies: [
        "TernDrivers", "TernEngine", "TernNode", "TernPersistence", "TernSentinel", "TernTLS", "TernWeb", "TernDocuments",
        "TernQueryEngine",
      ],
      path: "Sources/tern-server", swiftSettings: cold,
      // It runs where Swift is not installed. --static-swift-stdlib would compile all modules again, with options that tests cannot use.
      linkerSettings: [.unsafeFlags(["-static-stdlib"], .when(platforms: [.linux], configuration: .release))]),
    program("ThreeNodeCluster", "Samples/ThreeNodeCluster", ["SampleSupport", "TernWire", arguments, signals]),
    program("Counter", "Samples/Counter", ["SampleSupport", "TernWire", arguments, signals]),
    program("Embedding", "Samples/Embedding", ["Tern", logging, lifecycle, signals]),
    program("Shop", "Samples/Shop", ["Tern", "TernServices", "TernHummingbird", hummingbird, logging, lifecycle], settings),
    // The shop with other types, which a test deploys over it.
    program("NextShop", "Tests/NextShop", ["Tern", "TernServices", "TernHummingbird", hummingbird, logging, lifecycle], settings),
    program("Trio", "Samples/Trio", ["Tern", "TernServices", logging, lifecycle, signals]),
    // Also a package of its own, for users to copy. Here it shares the tests' build.
    program("CounterService", "Samples/CounterService/Sources/CounterService", ["Tern", hummingbird], [.swiftLanguageMode(.v6)]),

    // Real redis-servers, which tests compare with, temporary directories, and virtual time.
    .target(name: "TestSupport", dependencies: ["TernEngine"], path: "Tests/Support", swiftSettings: settings),
    .target(
      name: "VirtualClock", dependencies: ["Tern", "TernDrivers", "TestSupport"], path: "Tests/VirtualClock", swiftSettings: settings),
    .testTarget(
      name: "LuaTests", dependencies: ["TernLua"], path: "Tests/LuaTests", exclude: ["Programs"], swiftSettings: settings),
    tests("RESPTests", ["TernEngine"]),
    tests("StructuresTests", ["TernEngine"], settings + poison),
    tests("EngineTests", ["TernEngine", "TernDataTypes", "TernServerCommands", "TestSupport"]),
    .target(
      name: "FuzzTargets", dependencies: ["TernPersistence", "TernDocuments", "TernQueryLanguage"], path: "Tests/Fuzz/Targets",
      swiftSettings: settings),
    program("tern-fuzz", "Tests/Fuzz/Run", ["FuzzTargets"], settings),
    tests("PersistenceTests", ["TernPersistence", "TernSystem", "FuzzTargets", "TestSupport"]),
    .target(
      name: "SimulationTrials", dependencies: ["TernMembership", "TernReplication", "TernSentinel", "TernSimulation", "TernNode"],
      path: "Tests/Simulate/Trials",
      swiftSettings: settings),
    tests("ReplicationTests", ["TernQuorum", "TernReplication", "SimulationTrials", "TestSupport"], settings + plants),
    tests("QuorumTests", ["TernQuorum", "TernMembership"]),
    tests("SentinelTests", ["TernQuorum", "TernSentinel"]),
    tests("NodeTests", ["TernNode", "TestSupport"]),
    tests("DifferentialTests", ["TernNode", "TernDocuments", "TernQueryEngine", "TestSupport"]),
    .target(
      name: "MirrorTrials", dependencies: ["TernIndex", "TernMirror", "TernSimulation"], path: "Tests/Simulate/Mirror",
      swiftSettings: hot),
    program("tern-simulate", "Tests/Simulate/Run", ["TernSimulation", "TernReplication", "SimulationTrials", "MirrorTrials"]),
    tests("SimulationTests", ["TernSimulation", "TernNode", "SimulationTrials"]),
    tests("MirrorTests", ["TernMirror", "MirrorTrials"]),
    .target(name: "BackupTrials", dependencies: ["TernBackup", "TernWire"], path: "Tests/Simulate/Backup", swiftSettings: settings),
    program("tern-backup-trials", "Tests/Simulate/BackupRun", ["BackupTrials"]),
    tests("BackupTests", ["TernBackup", "TernWire", "BackupTrials"]),
    tests("DriversTests", ["TernDrivers", "TestSupport", nio("NIOConcurrencyHelpers")]),
    tests("TernTests", ["Tern", "TernTesting", "TestSupport", "VirtualClock"] + traitTools),
    tests("CollectionTests", ["Tern", "TernIndex", "TernTesting", "TestSupport", "VirtualClock", logging]),
    tests("DocumentTests", ["TernEngine", "TernDocuments", "TestSupport"]),
    tests("VectorTests", ["CTernVectors", "TernEngine", "TernIndex", "TernVectors", "TestSupport"]),
    tests("QueryLanguageTests", ["TernEngine", "TernWire", "TernQueryLanguage", "TestSupport"]),
    tests("SearchTests", ["TernEngine", "TernServerCommands", "TernDocuments", "TernQueryLanguage", "TernQueryEngine", "TestSupport"]),
    program("tern-member", "Tests/Member", ["Tern", logging, lifecycle, signals]),
    tests("TernSearchTests", ["Tern", "TernJSON", "TernSearch", "TernTesting", "TestSupport"]),
    tests("TernTestingTests", ["Tern", "TernTesting", "TernDocuments", "TernQueryEngine", "TestSupport"]),
    // The slots, and clusters of real redis-servers.
    tests("RedisClusterTests", ["TernSharding", "Tern", "TernServices", "TernTesting", "TestSupport", "MirrorTrials"]),
    // Compiled as a program of somebody else: it sees what is public, and may use what is deprecated.
    .testTarget(
      name: "APITests", dependencies: ["Tern", "TernJSON", "TernSearch", "TernTesting"], path: "Tests/APITests", packageAccess: false,
      swiftSettings: settings),
    // It starts tern-server and the samples, which every build of the tests includes.
    tests("InteropTests", ["TernEngine", "Tern", "TernServices", "SampleSupport", "TestSupport", nio("NIOCore"), nio("NIOPosix")]),
    tests("TLSTests", ["TernTLS", "TernDrivers", "TernNode", "TernEngine", "TestSupport"]),
    .target(
      name: "ServiceTrials", dependencies: ["TernEngine", "Tern", "TernServices", "TernTesting"], path: "Tests/Simulate/Services",
      swiftSettings: settings),
    program("tern-service-trials", "Tests/Simulate/ServiceRun", ["ServiceTrials"]),
    tests(
      "TernServicesTests", ["Tern", "TernServices", "TernTesting", "ServiceTrials", "TestSupport", "VirtualClock", logging, lifecycle]),
    // Instead of HummingbirdTesting, which would add an HTTP client and BoringSSL to the build.
    .target(name: "RouterClient", dependencies: [hummingbird, nio("NIOEmbedded")], path: "Tests/RouterClient", swiftSettings: settings),
    tests("TernHummingbirdTests", ["Tern", "TernServices", "TernHummingbird", "TernTesting", "RouterClient"]),
    tests(
      "TernConsoleTests",
      [
        "TernConsole", "TernWeb", "Tern", "TernServices", "TernDrivers", "TernNode", "TernEngine", "RouterClient", nio("NIOCore"),
        nio("NIOPosix"), logging, lifecycle,
      ]),
    tests("ArchitectureTests", []),
  ]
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
