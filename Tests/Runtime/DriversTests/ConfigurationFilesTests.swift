import Foundation
import TernEngine
import TernNode
import TestSupport
import Testing

@testable import TernDrivers

/// Configuration files as they come from other systems' editors.
@Suite struct ConfigurationFilesTests {
  private static let encodings: [String: @Sendable (String) -> [UInt8]] = [
    "UTF-8 with a mark": { [0xEF, 0xBB, 0xBF] + Array($0.utf8) },
    "UTF-16": { text in [0xFF, 0xFE] + text.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] } },
    "carriage returns": { $0.utf8.map { $0 == 10 ? 13 : $0 } },
  ]

  private func launch(_ path: String) throws -> LaunchArguments {
    try LaunchArguments(["tern-server", path], environment: ConfigurationFiles.environment(product: "Tern"))
  }

  @Test(arguments: [
    ("saved", ["--requirepass", "old"], ["requirepass"]), ("old", ["--requirepass", "old"], []), ("saved", [], []),
  ])
  func `an option that replaces the file's password is noticed`(saved: String, options: [String], noticed: [String])
    throws
  {
    let directory = try TemporaryDirectory()
    try directory.write(Array("requirepass first\nrequirepass \(saved)".utf8), to: "server.conf")
    let arguments = ["tern-server", directory.file("server.conf")] + options + ["--masterauth", "new"]
    #expect(
      try LaunchArguments(arguments, environment: ConfigurationFiles.environment(product: "Tern")).replacedPasswords
        == noticed)
  }

  @Test(arguments: encodings.keys.sorted())
  func `a server has its password in whatever encoding its file is, also when that was rewritten`(encoding: String)
    throws
  {
    let encode = try #require(Self.encodings[encoding])
    let directory = try TemporaryDirectory()
    try directory.write(encode("# passwords\nrequirepass geheim-ü\n"), to: "more.conf")
    try directory.write(
      encode("# a server\nport 7000\ndir \(directory.path)\ninclude more.conf\ntimeout 5\n"), to: "server.conf")
    let path = directory.path + "/server.conf"
    let launch = try launch(path)
    #expect(launch.configuration.port == 7000)
    #expect(launch.configuration.requirepass == Array("geheim-ü".utf8))

    var changed = launch.configuration
    changed.timeout = 7
    let failure = ConfigurationFiles.rewrite(path: path) { ConfigurationRewrite.text(of: changed, old: $0) }
    #expect(failure == nil)
    let text = String(decoding: try directory.read("server.conf"), as: UTF8.self)
    #expect(text.hasPrefix("# a server\nport 7000\n"))
    let again = try self.launch(path).configuration
    #expect(again.port == 7000 && again.timeout == 7 && again.requirepass == changed.requirepass)
  }

  @Test func `a file that is not text is refused by name, with the cause`() throws {
    let directory = try TemporaryDirectory()
    try directory.write(
      Array("# a comment".utf8) + "\nrequirepass x\n".utf16.flatMap { [UInt8($0), 0] }, to: "server.conf")
    let path = directory.path + "/server.conf"
    let error = #expect(throws: ConfigurationError.self) { try launch(path) }
    #expect(error?.description.contains(path) == true && error?.description.contains("UTF-16") == true)
    let failure = ConfigurationFiles.rewrite(path: path, text: { $0 })
    #expect(failure?.contains("UTF-16") == true)
  }
}
