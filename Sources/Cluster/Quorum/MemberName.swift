internal import TernWire

/// A member's name in its group: an id from its directory. A directory that release 0.7 has made for a fixed list of
/// members has `host:port` as its id, in lower case, with brackets around an IPv6 address.
package typealias MemberName = String

/// Lists of members in messages and files of others.
package enum MemberNames {
  /// More would make every acknowledgement slower than any failure is likely.
  package static let countMax = 31
  /// A host name of 255 bytes, a colon and a port.
  package static let bytesMax = 261

  /// Whether a name can be part of a list.
  package static func isPlain(_ name: MemberName) -> Bool {
    name.utf8.count <= bytesMax && name.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7f && $0 != UInt8(ascii: ",") }
  }

  /// The length of an id, in hexadecimal digits.
  package static let idCount: Int = 12
  package static func isID(_ name: MemberName) -> Bool { name.utf8.count == idCount && name.allSatisfy(\.isHexDigit) }

  /// Names that are separated by commas or spaces. Malformed ones, and those beyond `countMax`, are left out.
  package static func list(_ text: String) -> [MemberName] {
    text.split(whereSeparator: { $0 == " " || $0 == "," }).prefix(countMax).map(String.init).filter(isPlain)
  }

  /// nil if the name is not `host:port`.
  package static func endpoint(_ name: MemberName) -> (host: String, port: Int)? {
    ServerAddress(splitting: name).flatMap { $0.host.utf8.count <= 255 ? ($0.host, $0.port) : nil }
  }
}
