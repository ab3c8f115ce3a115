// swift-tools-version: 6.2
import PackageDescription

// The products come first, and then the modules that they consist of. Sources/README.md explains each module.
let package = Package(
  name: "tern",
  platforms: [.macOS(.v15)],
  products: [
    .library(name: "Tern", targets: ["Tern"]),  // the node, its commands and records
    .library(name: "TernServices", targets: ["TernServices"]),  // jobs, locks, caches, rate limits and sessions
    .library(name: "TernHummingbird", targets: ["TernHummingbird"]),  // storage and middleware for Hummingbird
    .library(name: "TernConsole", targets: ["TernConsole"]),  // the web console
    .library(name: "TernJSON", targets: ["TernJSON"]),  // the JSON commands
    .library(name: "TernSearch", targets: ["TernSearch"]),  // text and vector search
    .library(name: "TernTesting", targets: ["TernTesting"]),  // simulated clusters for your tests
    .executable(name: "tern-server", targets: ["tern-server"]),  // replaces redis-server and redis-sentinel
    .library(name: "_TernMicro", targets: ["TernMicro"]),  // for the package in Benchmarks; not part of the API
  ],
  traits: [
    .default(enabledTraits: ["Metrics"]),
    .trait(name: "Metrics", description: "Figures go to swift-metrics."),
    .trait(
      name: "Tracing",
      description: "Spans of what is forwarded, and of full syncs, go to swift-distributed-tracing."),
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
    .package(url: "https://github.com/apple/swift-async-algorithms", from: "1.0.0"),
    .package(url: "https://github.com/apple/swift-argument-parser", from: "1.5.0"),
  ],
  // The names of targets must be unique across packages, so these have Tern's prefix.
  targets: [
    .target(
      name: "Tern",
      dependencies: [
        "TernBackup", "TernDrivers", "TernEngine", "TernFormats", "TernIndex", "TernMirror", "TernNode", "TernQuorum",
        "TernReplication", "TernSharding", "TernSystem", "TernTLS", "TernWire", .configuration, .logging, .metrics,
        .serviceLifecycle, .tracing,
      ]),
    .target(
      name: "TernServices", dependencies: ["Tern", "TernSharding", "TernWire", .logging, .metrics, .serviceLifecycle]),
    .target(
      name: "TernHummingbird",
      dependencies: [
        "Tern", "TernServices", .asyncAlgorithms, .httpTypes, .hummingbird, .logging, .nioCore, .serviceLifecycle,
      ]),
    .target(
      name: "TernConsole",
      dependencies: [
        "Tern", "TernDrivers", "TernEngine", "TernNode", "TernServices", "TernWeb", .httpTypes, .hummingbird, .nioCore,
        .serviceLifecycle,
      ]),
    .target(name: "TernJSON", dependencies: ["Tern", "TernDocuments"]),
    .target(
      name: "TernSearch",
      dependencies: ["Tern", "TernEngine", "TernIndex", "TernQueryEngine", "TernQueryLanguage", "TernVectors"]),
    .target(name: "TernTesting", dependencies: ["Tern", "TernEngine", "TernNode", "TernSimulation"]),
    .executableTarget(
      name: "tern-server",
      dependencies: [
        "TernBackup", "TernDocuments", "TernDrivers", "TernEngine", "TernFormats", "TernNode", "TernQueryEngine",
        "TernTLS", "TernWeb",
      ]),

    // The keyspace of one node
    .target(name: "TernEngine", dependencies: ["CTern", "TernLua", "TernWire"], path: "Sources/Store/Engine"),
    .target(name: "TernLua", dependencies: ["CTern"], path: "Sources/Store/Lua"),
    .target(name: "TernDataTypes", dependencies: ["CTern", "TernEngine"], path: "Sources/Store/DataTypes"),
    .target(name: "TernServerCommands", dependencies: ["TernEngine"], path: "Sources/Store/ServerCommands"),
    .target(name: "TernIndex", dependencies: ["CTern", "TernEngine"], path: "Sources/Store/Index"),

    // JSON and search
    .target(name: "TernDocuments", dependencies: ["CTern", "TernEngine"], path: "Sources/Search/Documents"),
    .target(
      name: "TernVectors",
      dependencies: ["CTernVectors", "TernEngine", "TernIndex"],
      path: "Sources/Search/Vectors",
      exclude: ["Kernels"]),
    .target(name: "TernQueryLanguage", dependencies: ["CTern", "TernEngine"], path: "Sources/Search/QueryLanguage"),
    .target(
      name: "TernQueryEngine",
      dependencies: [
        "CTern", "TernDataTypes", "TernDocuments", "TernEngine", "TernIndex", "TernQueryLanguage", "TernVectors",
      ],
      path: "Sources/Search/QueryEngine"),
    .target(name: "CTernVectors", path: "Sources/Search/Vectors/Kernels"),

    // What a node writes to disk
    .target(name: "TernFiles", dependencies: ["CTernLZ4", "TernWire"], path: "Sources/Disk/Files"),
    .target(
      name: "TernFormats", dependencies: ["TernDataTypes", "TernEngine", "TernFiles"], path: "Sources/Disk/Formats"),
    .target(name: "TernBackup", dependencies: ["CTernLZ4", "TernFiles", "TernWire"], path: "Sources/Disk/Backup"),

    // The protocols between servers
    .target(name: "TernQuorum", dependencies: ["TernWire"], path: "Sources/Cluster/Quorum"),
    .target(name: "TernReplication", dependencies: ["TernQuorum", "TernWire"], path: "Sources/Cluster/Replication"),
    .target(name: "TernSentinel", dependencies: ["TernQuorum", "TernWire"], path: "Sources/Cluster/Sentinel"),
    .target(
      name: "TernSharding", dependencies: ["TernEngine", "TernFormats", "TernIndex"], path: "Sources/Cluster/Sharding"),
    .target(
      name: "TernMirror",
      dependencies: ["TernEngine", "TernFormats", "TernIndex", "TernNode", "TernSharding"],
      path: "Sources/Cluster/Mirror"),

    // A node, in real or in virtual time
    .target(
      name: "TernSettings",
      dependencies: ["TernQuorum", "TernReplication", "TernWire"],
      path: "Sources/Runtime/Settings"),
    .target(
      name: "TernNode",
      dependencies: [
        "TernBackup", "TernDataTypes", "TernEngine", "TernFormats", "TernQuorum", "TernReplication",
        "TernServerCommands", "TernSettings",
      ],
      path: "Sources/Runtime/Node"),
    .target(
      name: "TernSimulation",
      dependencies: ["TernEngine", "TernFormats", "TernNode", "TernQuorum", "TernReplication", "TernSentinel"],
      path: "Sources/Runtime/Simulation"),
    .target(
      name: "TernDrivers",
      dependencies: [
        "CTern", "TernBackup", "TernEngine", "TernFormats", "TernMirror", "TernNode", "TernQuorum", "TernReplication",
        "TernSentinel", "TernSharding", "TernSystem",
      ],
      path: "Sources/Runtime/Drivers"),
    .target(
      name: "TernTLS",
      dependencies: ["CTernOpenSSL", "TernDrivers", "TernEngine", "TernFormats", "TernNode"],
      path: "Sources/Runtime/TLS",
      exclude: ["Loader"]),
    // Without Hummingbird, which would add two minutes of processor time to the build of tern-server.
    .target(
      name: "TernWeb",
      dependencies: [
        "CTernPage", "TernDrivers", "TernEngine", "TernFormats", "TernNode", "TernQuorum", "TernSentinel", .nioCore,
        .nioHTTP1, .nioPosix,
      ],
      path: "Sources/Runtime/Web",
      exclude: ["Page"]),
    .target(name: "CTernOpenSSL", path: "Sources/Runtime/TLS/Loader"),
    .target(name: "CTernPage", path: "Sources/Runtime/Web/Page", exclude: ["assets"]),

    // Support
    .target(name: "TernWire", path: "Sources/Support/Wire"),
    .target(name: "TernSystem", dependencies: ["CTern"], path: "Sources/Support/System"),
    .target(name: "CTern", path: "Sources/Support/CTern"),
    .systemLibrary(
      name: "CTernLZ4", path: "Sources/Support/CTernLZ4", pkgConfig: "liblz4",
      providers: [.apt(["liblz4-dev"]), .brew(["lz4"])]),
  ]
)

// MARK: - Samples, tools and benchmarks
// These are not products, so their names stay free for users. In this package, `swift run NAME` starts a program.

package.targets += [
  .executableTarget(
    name: "ThreeNodeCluster",
    dependencies: ["SampleSupport", "TernWire", .argumentParser, .unixSignals],
    path: "Samples/ThreeNodeCluster"),
  .executableTarget(
    name: "SampleNode", dependencies: ["Tern", .logging, .serviceLifecycle, .unixSignals], path: "Samples/SampleNode",
    packageAccess: false),
  .executableTarget(
    name: "SampleSentinel", dependencies: ["Tern", "TernConsole", .logging, .serviceLifecycle, .unixSignals],
    path: "Samples/SampleSentinel", packageAccess: false),
  .executableTarget(
    name: "Counter",
    dependencies: ["SampleSupport", "TernWire", .argumentParser, .unixSignals],
    path: "Samples/Counter"),
  .target(
    name: "SampleSupport", dependencies: ["CTern", "TernDrivers", "TernSystem", "TernWire"], path: "Samples/Support"),
  .executableTarget(
    name: "Tickets", dependencies: ["Tern", .logging, .serviceLifecycle, .unixSignals], path: "Samples/Tickets"),
  .executableTarget(
    name: "Theater",
    dependencies: ["Tern", "TernHummingbird", .hummingbird, .logging, .serviceLifecycle],
    path: "Samples/Theater/Sources/Theater"),
  // For the tests: all of that package except main.swift, whose swift-crypto would add minutes to the build.
  .target(
    name: "ConduitApp",
    dependencies: [
      "Tern", "TernHummingbird", "TernServices", .httpTypes, .hummingbird, .logging, .nioCore, .serviceLifecycle,
    ],
    path: "Samples/Conduit/Sources/App"),

  .executableTarget(
    name: "tern-generate",
    dependencies: ["TernDocuments", "TernEngine", "TernNode", "TernQueryEngine"],
    path: "Sources/Support/Generator"),

  // These need `package` access. The rest of Benchmarks is a package of its own.
  .target(
    name: "TernMicro",
    dependencies: ["TernDataTypes", "TernEngine", "TernFormats"],
    path: "Benchmarks/Programs/Operations"),
  .executableTarget(name: "tern-budget", dependencies: ["Tern", "TernMicro"], path: "Benchmarks/Programs/Budget"),
  .executableTarget(name: "tern-jobs", dependencies: ["Tern", "TernServices"], path: "Benchmarks/Programs/Jobs"),
  .executableTarget(name: "tern-writer", dependencies: ["Tern"], path: "Benchmarks/Programs/Writer"),
  .executableTarget(
    name: "tern-service",
    dependencies: ["Tern", "TernDrivers", "TernServices", "TernWire"],
    path: "Benchmarks/Programs/Service"),
]

// MARK: - Tests
// Tests/README.md says what each folder tests.

package.targets += [
  .testTarget(name: "RESPTests", dependencies: ["TernEngine"], path: "Tests/Store/RESPTests"),
  .testTarget(name: "StructuresTests", dependencies: ["TernEngine"], path: "Tests/Store/StructuresTests"),
  .testTarget(
    name: "EngineTests",
    dependencies: ["TernDataTypes", "TernEngine", "TernServerCommands", "TernWire", "TestSupport"],
    path: "Tests/Store/EngineTests"),
  .testTarget(
    name: "LuaTests", dependencies: ["TernLua", "TestSupport"], path: "Tests/Store/LuaTests", exclude: ["Programs"]),
  .testTarget(
    name: "DifferentialTests",
    dependencies: ["TernDocuments", "TernEngine", "TernNode", "TernQueryEngine", "TestSupport"],
    path: "Tests/Store/DifferentialTests"),
  .testTarget(
    name: "DocumentTests",
    dependencies: ["TernDocuments", "TernEngine", "TestSupport"],
    path: "Tests/Search/DocumentTests"),
  .testTarget(
    name: "VectorTests",
    dependencies: ["CTernVectors", "TernEngine", "TernIndex", "TernVectors", "TestSupport"],
    path: "Tests/Search/VectorTests"),
  .testTarget(
    name: "QueryLanguageTests",
    dependencies: ["TernEngine", "TernQueryLanguage", "TernWire", "TestSupport"],
    path: "Tests/Search/QueryLanguageTests"),
  .testTarget(
    name: "SearchTests",
    dependencies: [
      "TernDocuments", "TernEngine", "TernQueryEngine", "TernQueryLanguage", "TernServerCommands", "TernWire",
      "TestSupport",
    ],
    path: "Tests/Search/SearchTests"),
  .testTarget(
    name: "PersistenceTests",
    dependencies: [
      "FuzzTargets", "TernDataTypes", "TernEngine", "TernFiles", "TernFormats", "TernSystem", "TestSupport",
    ],
    path: "Tests/Disk/PersistenceTests"),
  .testTarget(
    name: "BackupTests", dependencies: ["BackupTrials", "TernBackup", "TernWire", "TestSupport"],
    path: "Tests/Disk/BackupTests"),
  .testTarget(name: "QuorumTests", dependencies: ["TernQuorum", "TernWire"], path: "Tests/Cluster/QuorumTests"),
  .testTarget(
    name: "ReplicationTests",
    dependencies: ["TernEngine", "TernQuorum", "TernReplication", "TestSupport"],
    path: "Tests/Cluster/ReplicationTests"),
  .testTarget(
    name: "SentinelTests",
    dependencies: ["TernQuorum", "TernSentinel", "TernWire"],
    path: "Tests/Cluster/SentinelTests"),
  .testTarget(
    name: "MirrorTests",
    dependencies: ["MirrorTrials", "TernEngine", "TernMirror", "TernNode", "TernSharding", "TestSupport"],
    path: "Tests/Cluster/MirrorTests"),
  .testTarget(
    name: "RedisClusterTests",
    dependencies: [
      "MirrorTrials", "Tern", "TernEngine", "TernNode", "TernServices", "TernSharding", "TernTesting", "TestSupport",
    ],
    path: "Tests/Cluster/RedisClusterTests"),
  .testTarget(
    name: "NodeTests",
    dependencies: [
      "TernBackup", "TernEngine", "TernFormats", "TernNode", "TernQuorum", "TernReplication", "TernSimulation",
      "TestSupport",
    ],
    path: "Tests/Runtime/NodeTests"),
  .testTarget(
    name: "SimulationTests",
    dependencies: [
      "SimulationTrials", "TernBackup", "TernEngine", "TernFiles", "TernFormats", "TernNode", "TernQuorum",
      "TernReplication", "TernSentinel", "TernSimulation", "TestSupport",
    ],
    path: "Tests/Runtime/SimulationTests"),
  .testTarget(
    name: "DriversTests",
    dependencies: [
      "CRaces", "TernBackup", "TernDrivers", "TernEngine", "TernFormats", "TernNode", "TernQuorum", "TernReplication",
      "TernSentinel", "TestSupport", .nioConcurrencyHelpers,
    ],
    path: "Tests/Runtime/DriversTests"),
  .testTarget(
    name: "TLSTests",
    dependencies: ["TernDrivers", "TernEngine", "TernNode", "TernTLS", "TestSupport"],
    path: "Tests/Runtime/TLSTests"),
  .testTarget(
    name: "TernTests",
    dependencies: [
      "Tern", "TernDataTypes", "TernDrivers", "TernEngine", "TernNode", "TernServices", "TernTesting", "TestSupport",
      "VirtualClock", .configuration, .inMemoryTracing, .instrumentation, .logging, .metrics, .metricsTestKit,
      .serviceLifecycle, .tracing, .unixSignals,
    ],
    path: "Tests/Products/TernTests"),
  .testTarget(
    name: "CollectionTests",
    dependencies: [
      "Tern", "TernDrivers", "TernEngine", "TernIndex", "TernNode", "TernQuorum", "TernReplication", "TernSearch",
      "TernServices", "TernSharding", "TernSimulation", "TernTesting", "TernWire", "TestSupport", "VirtualClock",
      .logging,
    ],
    path: "Tests/Products/CollectionTests"),
  .testTarget(
    name: "TernServicesTests",
    dependencies: [
      "ServiceTrials", "Tern", "TernServices", "TernTesting", "TestSupport", "VirtualClock", .logging,
      .serviceLifecycle,
    ],
    path: "Tests/Products/TernServicesTests"),
  .testTarget(
    name: "TernHummingbirdTests",
    dependencies: [
      "RouterClient", "Tern", "TernHummingbird", "TernIndex", "TernServices", "TernTesting", "TestSupport", .httpTypes,
      .hummingbird, .logging, .nioCore, .serviceLifecycle,
    ],
    path: "Tests/Products/TernHummingbirdTests"),
  .testTarget(
    name: "TernConsoleTests",
    dependencies: [
      "RouterClient", "Tern", "TernConsole", "TernDrivers", "TernEngine", "TernNode", "TernQuorum", "TernServices",
      "TernWeb", "VirtualClock", .httpTypes, .hummingbird, .logging, .nioCore, .nioPosix, .serviceLifecycle,
    ],
    path: "Tests/Products/TernConsoleTests"),
  .testTarget(
    name: "TernSearchTests",
    dependencies: ["Tern", "TernJSON", "TernSearch", "TernTesting", "TestSupport"],
    path: "Tests/Products/TernSearchTests"),
  .testTarget(
    name: "TernTestingTests",
    dependencies: [
      "Tern", "TernDocuments", "TernNode", "TernQueryEngine", "TernQuorum", "TernSimulation", "TernTesting", "TernWire",
      "TestSupport",
    ],
    path: "Tests/Products/TernTestingTests"),
  .testTarget(name: "OptimizedTests", dependencies: ["Tern"], path: "Tests/Products/OptimizedTests"),
  .testTarget(
    name: "ConduitTests",
    dependencies: [
      "ConduitApp", "RouterClient", "Tern", "TernServices", "TestSupport", .httpTypes, .hummingbird, .logging, .nioCore,
      .serviceLifecycle,
    ],
    path: "Tests/Products/ConduitTests"),
  // Has a link to the test of Samples/Theater.
  .testTarget(
    name: "TheaterTests",
    dependencies: ["RouterClient", "Tern", "TernTesting", "Theater", .httpTypes, .hummingbird],
    path: "Tests/Products/TheaterTests"),
  .testTarget(
    name: "InteropTests",
    dependencies: [
      "SampleSupport", "Tern", "TernEngine", "TernFormats", "TernQuorum", "TernServices", "TernWeb", "TernWire",
      "TestSupport", .nioCore, .nioPosix,
    ],
    path: "Tests/Processes/InteropTests"),
  .testTarget(name: "ArchitectureTests", dependencies: ["TestSupport"], path: "Tests/Support/ArchitectureTests"),
  // Compiled as somebody else's program: it sees only what is public.
  .testTarget(
    name: "APITests",
    dependencies: ["Tern", "TernJSON", "TernSearch", "TernServices", "TernTesting"],
    path: "Tests/Compatibility/APITests",
    packageAccess: false),
]

// What the tests share
package.targets += [
  .target(name: "TestSupport", dependencies: ["CRaces", "TernEngine"], path: "Tests/Support/TestSupport"),
  .target(name: "CRaces", path: "Tests/Support/CRaces"),
  .target(
    name: "InvariantWatch", dependencies: ["CInvariantWatch", "TernQuorum"], path: "Tests/Support/Invariants/Watch"),
  .target(name: "CInvariantWatch", path: "Tests/Support/Invariants/Start"),
  .target(
    name: "VirtualClock", dependencies: ["Tern", "TernDrivers", "TestSupport"], path: "Tests/Support/VirtualClock"),
  // Instead of HummingbirdTesting, which would add an HTTP client and BoringSSL to the build.
  .target(
    name: "RouterClient",
    dependencies: [.httpTypes, .hummingbird, .logging, .nioCore, .nioEmbedded],
    path: "Tests/Support/RouterClient"),
  .target(
    name: "FuzzTargets",
    dependencies: ["TernDataTypes", "TernDocuments", "TernEngine", "TernFormats", "TernQueryLanguage"],
    path: "Tests/Disk/Fuzz/Targets"),
  .target(
    name: "SimulationTrials",
    dependencies: ["TernEngine", "TernNode", "TernQuorum", "TernReplication", "TernSimulation"],
    path: "Tests/Simulate/Trials"),
  .target(
    name: "MirrorTrials",
    dependencies: [
      "TernEngine", "TernFormats", "TernIndex", "TernMirror", "TernNode", "TernSharding", "TernSimulation",
    ],
    path: "Tests/Simulate/Mirror"),
  .target(name: "BackupTrials", dependencies: ["TernBackup", "TernWire"], path: "Tests/Simulate/Backup"),
  .target(
    name: "ServiceTrials",
    dependencies: ["Tern", "TernEngine", "TernQuorum", "TernServices", "TernTesting"],
    path: "Tests/Simulate/Services"),
]

// The programs that tests start
package.targets += [
  .executableTarget(name: "tern-fuzz", dependencies: ["FuzzTargets"], path: "Tests/Disk/Fuzz/Run"),
  .executableTarget(
    name: "tern-simulate",
    dependencies: ["MirrorTrials", "SimulationTrials", "TernQuorum", "TernSimulation"],
    path: "Tests/Simulate/Run"),
  .executableTarget(
    name: "tern-backup-trials", dependencies: ["BackupTrials", "TernBackup"], path: "Tests/Simulate/BackupRun"),
  .executableTarget(name: "tern-service-trials", dependencies: ["ServiceTrials"], path: "Tests/Simulate/ServiceRun"),
  .executableTarget(
    name: "tern-member",
    dependencies: ["Tern", .logging, .serviceLifecycle, .unixSignals],
    path: "Tests/Processes/Member"),
  .executableTarget(
    name: "tern-worker",
    dependencies: ["Tern", "TernServices", .logging, .serviceLifecycle, .unixSignals],
    path: "Tests/Processes/Worker"),
  .executableTarget(
    name: "tern-violator", dependencies: ["TernDrivers", "TernNode", "TernQuorum"], path: "Tests/Processes/Violator"),
  // The programs of the README, which see only what is public.
  .executableTarget(name: "Embedding", dependencies: ["Tern"], path: "Tests/Processes/Embedding", packageAccess: false),
  .executableTarget(name: "Example", dependencies: ["Tern"], path: "Tests/Processes/Example", packageAccess: false),

  .executableTarget(
    name: "CounterService",
    dependencies: ["Tern", .hummingbird, .logging],
    path: "Tests/Processes/CounterService",
    exclude: ["rolling-restart.sh"]),
  .executableTarget(
    name: "Shop",
    dependencies: ["Tern", "TernHummingbird", "TernServices", .hummingbird, .logging, .serviceLifecycle],
    path: "Tests/Processes/Shop"),
  .executableTarget(
    name: "NextShop",
    dependencies: ["Tern", "TernHummingbird", "TernServices", .hummingbird, .logging, .serviceLifecycle],
    path: "Tests/Processes/NextShop"),
  .executableTarget(
    name: "Trio",
    dependencies: ["Tern", "TernServices", .logging, .serviceLifecycle, .unixSignals],
    path: "Tests/Processes/Trio"),
]

for test in package.targets where test.isTest {
  test.dependencies.append("InvariantWatch")
}

// MARK: - The products of other packages

extension Target.Dependency {
  static var argumentParser: Self { .product(name: "ArgumentParser", package: "swift-argument-parser") }
  static var asyncAlgorithms: Self { .product(name: "AsyncAlgorithms", package: "swift-async-algorithms") }
  static var httpTypes: Self { .product(name: "HTTPTypes", package: "swift-http-types") }
  static var hummingbird: Self { .product(name: "Hummingbird", package: "hummingbird") }
  static var logging: Self { .product(name: "Logging", package: "swift-log") }
  static var nioConcurrencyHelpers: Self { .product(name: "NIOConcurrencyHelpers", package: "swift-nio") }
  static var nioCore: Self { .product(name: "NIOCore", package: "swift-nio") }
  static var nioEmbedded: Self { .product(name: "NIOEmbedded", package: "swift-nio") }
  static var nioHTTP1: Self { .product(name: "NIOHTTP1", package: "swift-nio") }
  static var nioPosix: Self { .product(name: "NIOPosix", package: "swift-nio") }
  static var serviceLifecycle: Self { .product(name: "ServiceLifecycle", package: "swift-service-lifecycle") }
  static var unixSignals: Self { .product(name: "UnixSignals", package: "swift-service-lifecycle") }

  static var configuration: Self { optional("Configuration", package: "swift-configuration", trait: "Configuration") }
  static var metrics: Self { optional("Metrics", package: "swift-metrics", trait: "Metrics") }
  static var metricsTestKit: Self { optional("MetricsTestKit", package: "swift-metrics", trait: "Metrics") }
  static var tracing: Self { tracingProduct("Tracing") }
  static var inMemoryTracing: Self { tracingProduct("InMemoryTracing") }
  static var instrumentation: Self { tracingProduct("Instrumentation") }

  private static func tracingProduct(_ name: String) -> Self {
    optional(name, package: "swift-distributed-tracing", trait: "Tracing")
  }

  private static func optional(_ name: String, package: String, trait: String) -> Self {
    .product(name: name, package: package, condition: .when(traits: [trait]))
  }
}

// MARK: - Compiler settings

@MainActor func add(_ setting: SwiftSetting, to names: some Collection<String>) {
  for target in package.targets where names.contains(target.name) {
    target.swiftSettings = (target.swiftSettings ?? []) + [setting]
  }
}

let swiftTargets: Set<String> = Set(package.targets.map(\.name)).subtracting([
  "CTern", "CTernLZ4", "CTernOpenSSL", "CTernPage", "CTernVectors", "CRaces", "CInvariantWatch",
])
// These are compiled with the defaults of a new package, as the reader of the tutorial has them.
let beginnerTargets: Set<String> = ["Theater", "TheaterTests", "CounterService"]
for feature in ["ExistentialAny", "MemberImportVisibility", "InternalImportsByDefault"] {
  add(.enableUpcomingFeature(feature), to: swiftTargets.subtracting(beginnerTargets))
}

// Compiles the invariants, and the bugs that tests must find. Only `package` code can turn them on.
add(.define("TERN_PLANTED_BUGS", .when(configuration: .debug)), to: swiftTargets)

// Without this, a debug build needs four times as long to index its records at the start.
add(.unsafeFlags(["-Xfrontend", "-O"], .when(configuration: .debug)), to: ["TernIndex"])

// In Swift 6.3, this pass lets a `nonisolated(nonsending)` function throw without returning to its caller's actor,
// also in debug builds (swiftlang/swift#88259). The caller would then use its actor's state from another thread.
#if compiler(>=6.3) && compiler(<6.4)
  add(
    .unsafeFlags(["-Xllvm", "-sil-disable-pass=optimize-hop-to-executor"]),
    to: ["Tern", "TernServices", "TernHummingbird", "TernConsole", "TernJSON", "TernSearch", "TernTesting"])
#endif

// tern-server runs where Swift is not installed. --static-swift-stdlib would compile all modules again, with options
// that tests cannot use.
package.targets.first { $0.name == "tern-server" }?.linkerSettings = [
  .unsafeFlags(["-static-stdlib"], .when(platforms: [.linux], configuration: .release))
]

// MARK: - For this repository's scripts
// Two variables do what SwiftPM's options cannot. Each has names of targets, separated by spaces.

func targetNames(in variable: String) -> [String] {
  Context.environment[variable]?.split(separator: " ").map(String.init) ?? []
}

// Optimizes these targets in a build that is otherwise unoptimized. The build's -Onone comes later on the command line
// and would override -O, so -O goes to the frontend.
add(.unsafeFlags(["-Xfrontend", "-O"]), to: targetNames(in: "TERN_OPTIMIZED_TARGETS"))
add(
  .unsafeFlags(["-Xfrontend", "-enable-default-cmo"], .when(configuration: .release)),
  to: targetNames(in: "TERN_OPTIMIZED_TARGETS"))

/// Removes the targets and the packages that `roots` do not need, so that they are neither fetched nor built.
@MainActor func keepOnly(_ roots: [String]) {
  var pending: [String] = roots
  var targets: Set<String> = []
  var packages: Set<String> = []
  while let name: String = pending.popLast() {
    guard targets.insert(name).inserted else { continue }
    for dependency in package.targets.first(where: { $0.name == name })?.dependencies ?? [] {
      if case .byNameItem(let target, _) = dependency { pending.append(target) }
      if case .productItem(_, let owner?, _, _) = dependency { packages.insert(owner) }
    }
  }
  package.targets.removeAll { !targets.contains($0.name) }
  package.products.removeAll { !($0 is Product.Executable && targets.contains($0.name)) }
  package.dependencies.removeAll { dependency in
    guard case .sourceControl(_, let location, _) = dependency.kind else { return false }
    return !packages.contains { location.hasSuffix("/" + $0) }
  }
}

// Builds only these targets. Names with a minus sign, as in `-LuaTests`, are left out instead.
let selection: [String] = targetNames(in: "TERN_TARGETS")
package.targets.removeAll { selection.contains("-" + $0.name) }
if selection.contains(where: { !$0.hasPrefix("-") }) {
  keepOnly(selection)
}
