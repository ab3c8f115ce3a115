import Foundation
import TestSupport
import Testing

/// Tern declares OpenSSL's functions and constants itself. The C compiler compares them with the real headers (Debian:
/// libssl-dev).
@Suite struct DeclarationTests {
  private static let header: URL = Repository.root.appending(path: "Sources/Runtime/TLS/Loader/include/CTernOpenSSL.h")

  private static let comparison: String = """
    #include <openssl/err.h>
    #include <openssl/ssl.h>
    #include <openssl/x509v3.h>
    #include "declarations.h"
    #define SAME_TYPE(result, name, parameters) \\
      _Static_assert(__builtin_types_compatible_p(__typeof__(&name), result(*) parameters), #name " differs");
    #define SAME_VALUE(type, name, value) _Static_assert((name) == (value), #name " differs");
    TERN_OPENSSL_FUNCTIONS(SAME_TYPE)
    TERN_OPENSSL_CONSTANTS(SAME_VALUE)

    """

  /// Returns the compiler's errors.
  private func compare(_ declarations: String) throws -> String {
    try Programs.require("clang")
    let folder: TemporaryDirectory = try TemporaryDirectory()
    try folder.write(Array(declarations.utf8), to: "declarations.h")
    try folder.write(Array(Self.comparison.utf8), to: "compare.c")
    let script: String =
      "clang -fsyntax-only -Werror $(pkg-config --cflags openssl) compare.c >errors 2>&1 || echo failed >>errors"
    let process: Process = Process()
    process.executableURL = URL(filePath: "/bin/sh")
    process.arguments = ["-c", script]
    process.currentDirectoryURL = URL(filePath: folder.path)
    try process.run()
    process.waitUntilExit()
    let errors: String = String(decoding: try folder.read("errors"), as: UTF8.self)
    if errors.contains("'openssl/err.h' file not found") { try Programs.endTest(lacking: "libssl-dev") }
    return errors
  }

  @Test func `all declarations agree with the headers`() throws {
    #expect(try compare(String(contentsOf: Self.header, encoding: .utf8)) == "")
  }

  @Test func `a wrong type and a wrong value are noticed`() throws {
    let wrong: String = try String(contentsOf: Self.header, encoding: .utf8)
      .replacing("F(uint64_t, SSL_CTX_set_options", with: "F(uint32_t, SSL_CTX_set_options").replacing(
        "GEN_URI, 6", with: "GEN_URI, 7")
    let errors: String = try compare(wrong)
    #expect(errors.contains("SSL_CTX_set_options differs") && errors.contains("GEN_URI differs"), "\(errors)")
  }
}
