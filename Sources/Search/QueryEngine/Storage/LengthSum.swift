/// The sum of the documents' lengths, in fixed point. A floating-point sum would keep the rounding errors of removed
/// documents, so that scores would differ between nodes. All zero bytes are zero.
struct LengthSum {
  /// Parts in a whole. It is also the greatest length that counts, so that 2^31 documents overflow neither sum.
  private static let scale: Double = 0x1p31

  private var wholes: Int = 0
  private var parts: Int = 0

  var value: Double { Double(wholes) + Double(parts) / Self.scale }

  mutating func add(_ length: Float) { change(by: length, sign: 1) }
  mutating func subtract(_ length: Float) { change(by: length, sign: -1) }

  private mutating func change(by length: Float, sign: Int) {
    let bounded: Double = length > 0 ? min(Double(length), Self.scale) : 0
    let whole: Int = Int(bounded)
    wholes += sign * whole
    parts += sign * Int((bounded - Double(whole)) * Self.scale)
  }
}
