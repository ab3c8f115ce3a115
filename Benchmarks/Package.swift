// swift-tools-version: 6.2
import PackageDescription

let settings: [SwiftSetting] = [
  .swiftLanguageMode(.v6), .enableUpcomingFeature("ExistentialAny"), .enableUpcomingFeature("MemberImportVisibility"),
]

let benchmark: Target.Dependency = .product(name: "Benchmark", package: "benchmark")

/// A suite of package-benchmark; its folder must be one of this folder's own.
func suite(_ name: String, _ dependencies: [Target.Dependency]) -> Target {
  .executableTarget(
    name: name, dependencies: [benchmark] + dependencies, path: name, swiftSettings: settings,
    plugins: [.plugin(name: "BenchmarkPlugin", package: "benchmark")])
}

// Apart from the library, which must not depend on what measures it. See README.md.
let package = Package(
  name: "tern-benchmarks",
  platforms: [.macOS(.v15)],
  dependencies: [
    .package(name: "tern", path: ".."),
    .package(url: "https://github.com/apple/swift-nio", from: "2.101.0"),
    // Without the library that it preloads to count allocations: see CAllocations.
    .package(url: "https://github.com/ordo-one/benchmark", from: "1.38.1", traits: []),
    // For Records, which needs libsqlite3-dev.
    .package(url: "https://github.com/groue/GRDB.swift", from: "7.10.0"),
  ],
  targets: [
    suite(
      "InProcess",
      [
        .product(name: "Tern", package: "tern"), .product(name: "NIOConcurrencyHelpers", package: "swift-nio"),
        "CAllocations",
      ]),
    suite("Micro", [.product(name: "_TernMicro", package: "tern")]),
    .executableTarget(
      name: "Records",
      dependencies: [.product(name: "Tern", package: "tern"), .product(name: "GRDB", package: "GRDB.swift")],
      path: "Records", swiftSettings: settings),
    .target(name: "CAllocations", path: "Allocations"),
  ]
)

// It uses epoll, and service.py needs Linux too.
#if os(Linux)
  package.targets += [
    .executableTarget(
      name: "PostgresService", dependencies: ["CLibPQ"], path: "PostgresService", swiftSettings: settings),
    .systemLibrary(name: "CLibPQ", path: "LibPQ", pkgConfig: "libpq", providers: [.apt(["libpq-dev"])]),
  ]
#endif
