import Crypto
import CryptoExtras
import Foundation
import Logging

/// A password takes a thread and 32 MB, so the actor hashes one at a time.
actor CryptoHasher: SecretHasher {
  func hash(password: String, salt: String) throws -> String {
    let key: SymmetricKey = try KDF.Scrypt.deriveKey(
      from: Data(password.utf8), salt: Data(salt.utf8), outputByteCount: 32, rounds: 1 << 15, blockSize: 8,
      parallelism: 3)
    return key.withUnsafeBytes { Data($0).base64EncodedString() }
  }

  nonisolated func hash(token: String) -> String { Data(SHA256.hash(data: Data(token.utf8))).base64EncodedString() }
}

do {
  try await Site.serve(environment: ProcessInfo.processInfo.environment, hasher: CryptoHasher())
} catch {
  // An error that leaves main.swift would crash the program.
  Logger(label: "conduit").critical("\(error)")
  exit(1)
}
