import Foundation

/// Certificates made by the openssl program, in a folder that is removed with the object. `ca.crt` is the authority's.
package final class TestCertificates: Sendable {
  package let folder: String
  package var authority: String { folder + "/ca.crt" }

  package init() throws {
    folder =
      FileManager.default.temporaryDirectory.appendingPathComponent("tern-certificates-\(UUID().uuidString.prefix(8))")
      .path
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    // Python 3.13 and later refuse an authority without a key usage.
    let request: [String] = ["req", "-x509", "-days", "2", "-addext", "keyUsage=keyCertSign,cRLSign", "-out", "ca.crt"]
    try run(request + ["-keyout", "ca.key", "-subj", "/O=Tern/CN=Authority \(UUID())"] + Self.newKey)
  }

  deinit { try? FileManager.default.removeItem(atPath: folder) }

  package func certificate(_ name: String) -> String { "\(folder)/\(name).crt" }
  package func key(_ name: String) -> String { "\(folder)/\(name).key" }

  /// Arguments with which redis-cli connects by TLS and shows this certificate.
  package func clientArguments(_ name: String) -> [String] {
    ["--tls", "--cacert", authority, "--cert", certificate(name), "--key", key(name)]
  }

  private static let newKey = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"]

  /// Makes `name.crt` and `name.key`, signed by the authority. Replaces older ones.
  ///
  /// - Parameters:
  ///   - commonName: nil: `name`
  ///   - uri: an alternative name
  ///   - hosts: the other alternative names, in OpenSSL's syntax
  ///   - isExpired: its time has run out
  package func make(
    _ name: String, commonName: String? = nil, uri: String? = nil, hosts: String = "DNS:localhost,IP:127.0.0.1",
    isExpired: Bool = false
  ) throws {
    // Written elsewhere and moved, as a program that renews certificates does.
    let new = "new-\(name)"
    try run(
      ["req", "-new", "-subj", "/O=Tern/CN=\(commonName ?? name)", "-keyout", new + ".key", "-out", new + ".csr"]
        + Self.newKey)
    try "basicConstraints=CA:FALSE\nsubjectAltName=\(hosts)\(uri.map { ",URI:" + $0 } ?? "")\n"
      .write(toFile: folder + "/extensions", atomically: true, encoding: .utf8)
    var arguments = [
      "x509", "-req", "-in", new + ".csr", "-CA", "ca.crt", "-CAkey", "ca.key", "-CAcreateserial", "-out", new + ".crt",
    ]
    arguments += ["-extfile", "extensions"]
    // Newer versions of OpenSSL refuse a negative number of days, and older ones cannot set dates.
    let past: [String] = ["-not_before", "20200101000000Z", "-not_after", "20200102000000Z"]
    if !isExpired || (try? run(arguments + past)) == nil { try run(arguments + ["-days", isExpired ? "-1" : "2"]) }
    for suffix in [".key", ".crt"] {
      guard rename(folder + "/" + new + suffix, folder + "/" + name + suffix) == 0 else {
        throw TestFailure("rename \(name)")
      }
    }
  }

  /// Runs openssl in the folder.
  @discardableResult
  package func run(_ arguments: [String], input: String = "") throws -> String {
    let process = Process()
    process.executableURL = URL(fileURLWithPath: try Programs.require("openssl"))
    process.arguments = arguments
    process.currentDirectoryURL = URL(fileURLWithPath: folder)
    let (output, inputPipe) = (Pipe(), Pipe())
    process.standardInput = inputPipe
    process.standardOutput = output
    process.standardError = output
    try process.run()
    inputPipe.fileHandleForWriting.write(Data(input.utf8))
    try inputPipe.fileHandleForWriting.close()
    let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
    process.waitUntilExit()
    guard process.terminationStatus == 0 else {
      throw TestFailure("openssl \(arguments.joined(separator: " ")): \(text)")
    }
    return text
  }
}
