package import TernQuorum
internal import TernWire

/// Checks the address of a server, as `host:port`.
package enum MemberAddress {
  /// Returns the name in lower case, since host names ignore case.
  package static func checked(_ bytes: some Collection<UInt8>) throws(ConfigurationReason) -> MemberName {
    let name = Directive.lowercased(bytes)
    guard let colon = name.lastIndex(of: ":"), colon != name.startIndex,
      let port = ConfigurationNumbers.integer(Array(name[name.index(after: colon)...].utf8)),
      (1...65535).contains(port),
      bytes.allSatisfy({ $0 > 0x20 && $0 < 0x7f && $0 != UInt8(ascii: ",") })
    else { throw ConfigurationReason("'\(printable(Array(bytes)))' is not a member: use host:port") }
    return name
  }

  /// Checks addresses that are separated by spaces or commas. Returns the error, or nil.
  static func complaint(about text: String) -> String? {
    for word in text.split(whereSeparator: { $0 == " " || $0 == "," }) where (try? checked(word.utf8)) == nil {
      return "'\(word)' is not host:port"
    }
    return nil
  }
}

extension Configuration {
  /// This node's address as `host:port`; nil if `tern-member` is invalid.
  package var ownMember: MemberName? {
    let name: String
    if !ternMember.isEmpty {
      name = ternMember
    } else {
      let first = bind.addresses.first.map { $0.hasPrefix("-") ? String($0.dropFirst()) : $0 } ?? "*"
      let host = replicaAnnounceIP ?? (first == "*" || first == "::*" ? "127.0.0.1" : first)
      name = "\(host):\(replicaAnnouncePort > 0 ? replicaAnnouncePort : linkPort)"
    }
    return try? MemberAddress.checked(Array(name.utf8))
  }
}
