import Foundation
import Tern
import TernEngine
import TestSupport
import Testing

/// The real rclone, with `crypt` over a folder.
@Suite(.serialized, .timeLimit(.minutes(5))) struct EncryptedBackupTests {
  /// Two results of `rclone obscure`.
  private static let key = "uksBICrQplKHa2RfRkwlg2E", otherKey = "oTF7nhGMhYJ4NXA06PZp2RY"
  private let bucket: TemporaryDirectory

  init() throws { bucket = try TemporaryDirectory() }

  private func remote(_ key: String, _ rest: String = ":shop") -> String {
    ":crypt,remote='\(bucket.path)',password=\(key)\(rest)"
  }

  private func node(_ remote: String, in directory: TemporaryDirectory? = nil) throws -> Node {
    var variables = ["TERN_BACKUP": "rclone:" + remote, "TERN_PORT": "0"]
    variables["TERN_PERSISTENCE"] = directory == nil ? "none" : nil
    variables["TERN_DIRECTORY"] = directory?.path
    return try started(try Node.Configuration(environment: variables))
  }

  @Test func `variables alone give an encrypted backup, which only its key restores`() async throws {
    try Programs.require("rclone")
    let directory = try TemporaryDirectory()
    let earlier = try started(.init(directory: directory.path))
    try earlier.standalone().set("key", "value")
    earlier.stop()
    try directory.write([1], to: "temp-rclone.dump.rdb.1f")
    let first = try node(remote(Self.key), in: directory)
    try await waitUntil("a verified backup") { try first.figures["tern.backup.verified_age.seconds"] != nil }
    first.stop()
    #expect(!FileManager.default.fileExists(atPath: directory.file("temp-rclone.dump.rdb.1f")))
    #expect(try !FileManager.default.subpathsOfDirectory(atPath: bucket.path).contains { $0.contains("tern1") })

    let message = try #require(#expect(throws: TernError.self) { try node(remote(Self.otherKey)) }).message
    #expect(message.contains("cannot decrypt") && !message.contains(Self.otherKey))
    var configuration = Node.Configuration()
    configuration.restore = .init(from: .rclone(remote(Self.key)))
    let restored = try started(configuration)
    defer { restored.stop() }
    #expect(try restored.standalone().get("key", as: String.self) == "value")
  }

  @Test(arguments: [true, false]) func `a replica notices a wrong key before it leads`(encryptsNames: Bool) async throws
  {
    try Programs.require("rclone")
    let rest: String = encryptsNames ? ":shop" : ",filename_encryption=off:shop"
    let primary = try node(remote(Self.key, rest))
    defer { primary.stop() }
    let port = try #require(primary.port)
    let variables = [
      "TERN_BACKUP": "rclone:" + remote(Self.otherKey, rest), "TERN_REPLICA_OF": "127.0.0.1:\(port)", "TERN_PORT": "0",
      "TERN_PERSISTENCE": "none",
    ]
    let replica = try started(try Node.Configuration(environment: variables))
    defer { replica.stop() }
    try await waitUntil("a finding") { try replica.health.lines.joined().contains("could not continue the backup") }
    let info = try replica.localData.command("INFO", "persistence").as(String.self) ?? ""
    #expect(
      info.contains("tern_backup_status:err") && info.contains(encryptsNames ? "cannot decrypt" : "check the key"))
  }

  @Test(arguments: [":", ",directory_name_encryption=false:shop", ",filename_encryption=obfuscate:a/b"])
  func `a wrong key is noticed however the names are encrypted`(rest: String) async throws {
    let source = try TemporaryDirectory()
    try source.write([1], to: "object")
    let rclone = URL(fileURLWithPath: try Programs.require("rclone"))
    try Process.run(rclone, arguments: ["copy", "-q", source.path, remote(Self.key, rest)]).waitUntilExit()
    let error = await #expect(throws: TernError.self) {
      try await BackupLocation.rclone(remote(Self.otherKey, rest)).periods()
    }
    #expect(error?.message.contains("decrypt") == true)
  }

  @Test func `a first deployment starts empty, also beside files that are not encrypted`() throws {
    try Programs.require("rclone")
    try bucket.write([1], to: "README")
    let node = try self.node(remote(Self.key))
    defer { node.stop() }
    let client = try TestClient(port: try #require(node.port))
    for name in ["tern-backup-dir", "tern-restore"] {
      #expect(try client.command("CONFIG", "SET", name, "rclone:" + bucket.path).text?.contains("immutable") == true)
    }
  }

  @Test(arguments: ["sesame", "'open: it''s, sesame'"]) func `an error of rclone does not repeat the key`(key: String)
    throws
  {
    try Programs.require("rclone")
    let message = try #require(#expect(throws: TernError.self) { try node(remote(key)) }).message
    #expect(message.contains("is it obscured") && !message.contains("sesame"))
  }
}
