internal import TernEngine

/// Quotes the start of what a person has written, in any script. Unlike `printable`, it escapes only what a terminal
/// would hide or obey.
func readable(_ bytes: some Collection<UInt8>) -> String {
  let scalarsMax: Int = 64
  let text = String(decoding: bytes.prefix(4 * scalarsMax), as: UTF8.self)
  let scalars: [Unicode.Scalar] = Array(text.unicodeScalars.prefix(scalarsMax))
  // The bytes of another encoding say more than replacement characters would.
  guard !scalars.contains("\u{FFFD}") else { return printable(bytes) }
  return scalars.map { $0.isVisible ? String($0) : printable(String($0).utf8) }.joined()
}

extension Unicode.Scalar {
  fileprivate var isVisible: Bool {
    switch properties.generalCategory {
    case .control, .format, .lineSeparator, .paragraphSeparator, .privateUse, .surrogate, .unassigned: false
    case .spaceSeparator: self == " "
    default: true
    }
  }
}
