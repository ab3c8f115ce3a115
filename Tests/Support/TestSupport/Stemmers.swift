import Foundation
package import Testing

/// Snowball's libstemmer, as the test command installs it on Debian. Other systems skip the tests that need it.
package enum Stemmers {
  package static let needed: ConditionTrait = .enabled(
    if: areInstalled, "libstemmer is not installed; `Tests/run.sh --all` installs it")

  package static let areInstalled: Bool = ["x86_64", "aarch64"].contains {
    FileManager.default.fileExists(atPath: "/usr/lib/\($0)-linux-gnu/libstemmer.so.0d")
  }
}
