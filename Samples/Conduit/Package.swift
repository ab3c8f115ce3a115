// swift-tools-version: 6.2
import PackageDescription

// A separate package, so that Tern does not depend on swift-crypto.
let package = Package(
  name: "Conduit",
  platforms: [.macOS(.v15)],
  dependencies: [
    .package(name: "tern", path: "../.."),
    .package(url: "https://github.com/hummingbird-project/hummingbird", from: "2.28.0"),
    .package(url: "https://github.com/apple/swift-crypto", from: "4.0.0"),
  ],
  targets: [
    .executableTarget(
      name: "Conduit",
      dependencies: [
        .product(name: "Tern", package: "tern"), .product(name: "TernServices", package: "tern"),
        .product(name: "TernHummingbird", package: "tern"), .product(name: "Hummingbird", package: "hummingbird"),
        .product(name: "Crypto", package: "swift-crypto"), .product(name: "CryptoExtras", package: "swift-crypto"),
      ],
      path: "Sources")
  ]
)
