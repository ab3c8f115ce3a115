// swift-tools-version: 6.2
import PackageDescription

let language: [SwiftSetting] = [
  .swiftLanguageMode(.v6),
  .enableUpcomingFeature("ExistentialAny"),
  .enableUpcomingFeature("MemberImportVisibility"),
  .enableUpcomingFeature("InternalImportsByDefault"),
]
let settings: [SwiftSetting] = language + [.treatAllWarnings(as: .error)]

/// The folders under Sources. RESP, Structures and Engine share one target, so that the optimizer sees the
/// parser, the table and the commands as one module (no call on the hot path is left uninlined).
let engineFolders = ["RESP", "Structures", "Engine"]
let otherFolders = [
  "CTern", "CLZ4", "Lua", "Persistence", "Quorum", "Replication", "Sentinel", "Sharding", "Node", "Simulation", "Drivers", "Tern",
  "TernTesting", "TLS", "TernServices", "TernHummingbird", "Web", "TernConsole",
]

/// `TERN_PLANTED_BUGS=1 swift build …` compiles in the bugs that the simulator must find. No other build contains them.
let plantable: [SwiftSetting] = settings + (Context.environment["TERN_PLANTED_BUGS"] == nil ? [] : [.define("TERN_PLANTED_BUGS")])

func tern(_ folder: String, _ dependencies: [Target.Dependency], _ swiftSettings: [SwiftSetting] = settings) -> Target {
  .target(
    name: folder.hasPrefix("Tern") ? folder : "Tern" + folder, dependencies: dependencies, path: "Sources/" + folder,
    swiftSettings: swiftSettings)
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
/// What the tests of the traits look with.
let traitTools: [Target.Dependency] = [
  metrics, .product(name: "MetricsTestKit", package: "swift-metrics", condition: .when(traits: ["Metrics"])),
  tracing, .product(name: "InMemoryTracing", package: "swift-distributed-tracing", condition: .when(traits: ["Tracing"])),
  configuration,
]
let lifecycle: Target.Dependency = .product(name: "ServiceLifecycle", package: "swift-service-lifecycle")
let signals: Target.Dependency = .product(name: "UnixSignals", package: "swift-service-lifecycle")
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
    .trait(name: "TLS", description: "Encrypted connections. `tern-server` has them without this trait."),
    .trait(name: "Configuration", description: "A node is set up from swift-configuration's ConfigReader."),
  ],
  dependencies: [
    // Takes long to build, so the library needs it only for TLS and Hummingbird.
    .package(url: "https://github.com/apple/swift-nio", from: "2.101.0"),
    .package(url: "https://github.com/apple/swift-nio-ssl", from: "2.37.0"),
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
    .target(
      name: "TernEngine", dependencies: ["CTern", "TernLua"], path: "Sources", exclude: otherFolders + ["README.md"],
      sources: engineFolders,
      swiftSettings: settings),
    tern("Lua", ["CTern"]),
    tern("Persistence", ["TernEngine", "CLZ4"]),
    tern("Quorum", ["TernEngine"]),
    tern("Replication", ["TernEngine", "TernQuorum"], plantable),
    tern("Sentinel", ["TernEngine", "TernQuorum"], plantable),
    tern("Sharding", ["TernEngine", "TernPersistence"]),
    tern("Node", ["TernEngine", "TernPersistence", "TernQuorum", "TernReplication"], plantable),
    tern("Simulation", ["TernEngine", "TernPersistence", "TernQuorum", "TernReplication", "TernNode", "TernSentinel"]),
    tern("Drivers", ["TernNode", "TernSentinel", "TernSharding", "CTern"]),
    tern(
      "Tern",
      ["TernDrivers", .target(name: "TernTLS", condition: .when(traits: ["TLS"])), logging, metrics, tracing, configuration, lifecycle]),
    tern("TernTesting", ["Tern", "TernNode", "TernSimulation"]),
    tern("TLS", ["TernDrivers", .product(name: "NIOSSL", package: "swift-nio-ssl")]),
    // The web console. Not by Hummingbird: tern-server would take two minutes of processor time more to build.
    .target(
      name: "TernWeb",
      dependencies: [
        "TernDrivers", "TernPersistence", "TernNode", "TernSentinel", "TernEngine", "CTernPage", nio("NIOCore"), nio("NIOPosix"),
        nio("NIOHTTP1"),
      ],
      path: "Sources/Web", exclude: ["Page"], swiftSettings: settings),
    // What a browser loads.
    .target(name: "CTernPage", path: "Sources/Web/Page", exclude: ["assets"]),
    tern("TernServices", ["Tern", logging, metrics, lifecycle]),
    // The same for Swift programs, also in a Hummingbird application.
    tern(
      "TernConsole",
      ["TernServices", "TernWeb", "TernDrivers", "TernNode", .product(name: "Hummingbird", package: "hummingbird"), lifecycle]),
    tern("TernHummingbird", ["TernServices", .product(name: "Hummingbird", package: "hummingbird")]),

    // In this package, as they measure what has `package` access; the rest of Benchmarks/ is a package of its own.
    .target(name: "TernMicro", dependencies: ["TernEngine", "TernPersistence"], path: "Benchmarks/Operations", swiftSettings: settings),
    .executableTarget(name: "tern-jobs", dependencies: ["Tern", "TernServices"], path: "Benchmarks/Jobs", swiftSettings: settings),
    .executableTarget(name: "tern-budget", dependencies: ["TernMicro", "Tern"], path: "Benchmarks/Budget", swiftSettings: settings),

    .target(
      name: "SampleSupport", dependencies: [nio("NIOCore"), nio("NIOPosix"), "TernEngine"], path: "Samples/Support",
      swiftSettings: settings),
    .executableTarget(
      name: "tern-server",
      dependencies: ["CTern", "TernDrivers", "TernEngine", "TernNode", "TernPersistence", "TernSentinel", "TernTLS", "TernWeb"],
      path: "Samples/tern-server", swiftSettings: settings),
    .executableTarget(
      name: "ThreeNodeCluster", dependencies: ["SampleSupport", "TernEngine", arguments, signals], path: "Samples/ThreeNodeCluster",
      swiftSettings: settings),
    .executableTarget(
      name: "Counter", dependencies: ["SampleSupport", "TernEngine", arguments, signals], path: "Samples/Counter", swiftSettings: settings),
    .executableTarget(
      name: "Embedding", dependencies: ["Tern", logging, lifecycle, signals], path: "Samples/Embedding", swiftSettings: settings),
    .executableTarget(
      name: "Shop",
      dependencies: ["Tern", "TernServices", "TernHummingbird", .product(name: "Hummingbird", package: "hummingbird"), logging, lifecycle],
      path: "Samples/Shop", swiftSettings: settings),
    .executableTarget(
      name: "Trio", dependencies: ["Tern", "TernServices", logging, lifecycle, signals], path: "Samples/Trio", swiftSettings: settings),

    // Real redis-servers, which tests compare with, and temporary directories.
    .target(name: "TestSupport", dependencies: ["TernEngine"], path: "Tests/Support", swiftSettings: settings),
    .testTarget(
      name: "LuaTests", dependencies: ["TernLua"], path: "Tests/LuaTests", exclude: ["Programs"], swiftSettings: settings),
    tests("RESPTests", ["TernEngine"]),
    tests("StructuresTests", ["TernEngine"]),
    tests("EngineTests", ["TernEngine", "TestSupport"]),
    .target(name: "FuzzTargets", dependencies: ["TernPersistence"], path: "Tests/Fuzz/Targets", swiftSettings: settings),
    .executableTarget(name: "tern-fuzz", dependencies: ["FuzzTargets"], path: "Tests/Fuzz/Run", swiftSettings: settings),
    tests("PersistenceTests", ["TernPersistence", "FuzzTargets", "TestSupport"]),
    .target(
      name: "SimulationTrials", dependencies: ["TernReplication", "TernSentinel", "TernSimulation", "TernNode"],
      path: "Tests/Simulate/Trials",
      swiftSettings: settings),
    tests("ReplicationTests", ["TernQuorum", "TernReplication", "SimulationTrials", "TestSupport"], plantable),
    tests("QuorumTests", ["TernQuorum"]),
    tests("SentinelTests", ["TernQuorum", "TernSentinel"]),
    tests("NodeTests", ["TernNode", "TestSupport"]),
    tests("DifferentialTests", ["TernNode", "TestSupport"]),
    .executableTarget(
      name: "tern-simulate", dependencies: ["TernSimulation", "TernReplication", "SimulationTrials"], path: "Tests/Simulate/Run",
      swiftSettings: settings),
    tests("SimulationTests", ["TernSimulation", "TernNode", "SimulationTrials"]),
    tests("DriversTests", ["TernDrivers", "CTern", "TestSupport", nio("NIOConcurrencyHelpers")]),
    tests("TernTests", ["Tern", "TernTesting"] + traitTools),
    .executableTarget(
      name: "tern-member", dependencies: ["Tern", logging, lifecycle, signals], path: "Tests/Member", swiftSettings: settings),
    tests("TernTestingTests", ["Tern", "TernTesting"]),
    // The slots, and clusters of real redis-servers.
    tests("ClusterTests", ["TernSharding", "Tern", "TernServices", "TernTesting", "TestSupport"]),
    // Compiled as a program of somebody else: it sees what is public, and may use what is deprecated.
    .testTarget(
      name: "APITests", dependencies: ["Tern", "TernTesting"], path: "Tests/APITests", packageAccess: false,
      swiftSettings: language),
    tests(
      "InteropTests",
      [
        "TernEngine", "Tern", "SampleSupport", "TestSupport", "tern-server", "tern-member", "ThreeNodeCluster", "Counter", "Embedding",
        "Shop", "Trio", nio("NIOCore"), nio("NIOPosix"),
      ]),
    tests("TLSTests", ["TernTLS", "TernDrivers", "TernNode", "TernEngine", "TestSupport"]),
    .target(
      name: "ServiceTrials", dependencies: ["TernEngine", "Tern", "TernServices", "TernTesting"], path: "Tests/Simulate/Services",
      swiftSettings: settings),
    .executableTarget(
      name: "tern-service-trials", dependencies: ["ServiceTrials"], path: "Tests/Simulate/ServiceRun", swiftSettings: settings),
    tests("TernServicesTests", ["TernServices", "TernTesting", "ServiceTrials", logging, lifecycle]),
    tests("TernHummingbirdTests", ["TernHummingbird", "TernTesting", .product(name: "HummingbirdTesting", package: "hummingbird")]),
    tests(
      "TernConsoleTests",
      [
        "TernConsole", "TernWeb", "Tern", "TernServices", "TernDrivers", "TernNode", "TernEngine", nio("NIOCore"), nio("NIOPosix"),
        .product(name: "HummingbirdTesting", package: "hummingbird"), logging, lifecycle,
      ]),
    tests("ArchitectureTests", []),
  ]
)

// `TERN_TEST_TARGETS="LuaTests EngineTests"` leaves out the other tests, and so everything that only they need.
if let wanted: [Substring] = Context.environment["TERN_TEST_TARGETS"]?.split(separator: " ") {
  package.targets.removeAll { $0.isTest && !wanted.contains($0.name[...]) }
}
