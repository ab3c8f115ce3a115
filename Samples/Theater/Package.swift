// swift-tools-version: 6.2
import PackageDescription

let package = Package(
  name: "Theater",
  platforms: [.macOS(.v15)],
  dependencies: [
    .package(name: "tern", path: "../.."),
    .package(url: "https://github.com/hummingbird-project/hummingbird", from: "2.28.0"),
    .package(url: "https://github.com/apple/swift-log", from: "1.6.0"),
    .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.8.0"),
  ],
  targets: [
    .executableTarget(
      name: "Theater",
      dependencies: [
        .product(name: "Tern", package: "tern"),
        .product(name: "TernHummingbird", package: "tern"),
        .product(name: "Hummingbird", package: "hummingbird"),
        .product(name: "Logging", package: "swift-log"),
        .product(name: "ServiceLifecycle", package: "swift-service-lifecycle"),
      ]),
    .testTarget(name: "TheaterTests", dependencies: ["Theater", .product(name: "TernTesting", package: "tern")]),
  ]
)
