/// The version of this package. The Debian package, the container image and the tag of a release take it from here.
package enum TernVersion {
  package static let current = "0.7.0"

  /// Explains why a member refuses a peer that predates 0.7.0. Such a peer does not state its exact release.
  ///
  /// - Parameters:
  ///   - peer: The subject of the sentence for the outdated member, such as "the leader".
  ///   - own: The subject of the sentence for the member that refuses.
  static func refusal(of peer: String, by own: String) -> String {
    "\(peer) runs Tern 0.6.0 or earlier, and \(own) runs Tern \(current), which supports only members of 0.7.0 or "
      + "later. Upgrade all members to 0.7.0 first"
  }
}
