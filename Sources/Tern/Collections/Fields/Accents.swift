/// The accents of Latin and Greek letters. In other scripts, a mark makes another letter.
package enum Accents {
  /// The plain letter for each composed one.
  private static let plain: [Unicode.Scalar: Unicode.Scalar] = {
    let marks: [Unicode.Scalar] = [0x300...0x314, 0x31B...0x31B, 0x323...0x331].joined().compactMap {
      Unicode.Scalar(UInt32($0))
    }
    let letters: [Unicode.Scalar] = [0x41...0x5A, 0x61...0x7A, 0x391...0x3C9].joined().compactMap {
      Unicode.Scalar(UInt32($0))
    }
    var table: [Unicode.Scalar: Unicode.Scalar] = [:]
    var open: [Unicode.Scalar] = letters
    while let base: Unicode.Scalar = open.popLast() {
      for mark in marks {
        let scalars: [Unicode.Scalar] = composed(String(base) + String(mark))
        guard scalars.count == 1, table.updateValue(table[base] ?? base, forKey: scalars[0]) == nil else { continue }
        open.append(scalars[0])
      }
    }
    return table
  }()

  private static func composed(_ text: String) -> [Unicode.Scalar] {
    text.withComposedBytes { Array(String(decoding: $0, as: UTF8.self).unicodeScalars) }
  }

  /// The text as UTF-8.
  package static func removed(from text: String) -> [UInt8] {
    guard text.utf8.contains(where: { $0 >= 0x80 }) else { return Array(text.utf8) }
    var bytes: [UInt8] = []
    var takesAccents: Bool = false
    for scalar in composed(text) {
      if takesAccents, (0x300...0x36F).contains(scalar.value) { continue }
      let letter: Unicode.Scalar = scalar.isASCII ? scalar : plain[scalar] ?? scalar
      takesAccents = letter.value < 0x400
      bytes += letter.utf8
    }
    return bytes
  }
}
