internal import CTernVectors

package enum VectorError: Error {
  case wrongLength
  /// An element is infinite, NaN, or outside of the range of its type.
  case notFinite
}

/// A vector that its `VectorLayout` has checked and prepared for the kernels. It is valid only with that layout.
package struct Vector: Sendable, Equatable {
  /// The elements, padded with zeros.
  let bytes: [UInt8]

  /// Orders vectors by their bytes; 0 if they are equal.
  func compare(_ other: UnsafeRawPointer) -> Int32 { tern_vector_compare(bytes, other, bytes.count) }
}

extension VectorLayout {
  /// A vector of little-endian elements.
  package func vector(blob: UnsafeRawBufferPointer) throws(VectorError) -> Vector {
    guard blob.count == byteCount else { throw .wrongLength }
    let numbers: [Double] = Array(unsafeUninitializedCapacity: dimension) { numbers, count in
      tern_vector_numbers(element.rawValue, blob.baseAddress, dimension, numbers.baseAddress)
      count = dimension
    }
    return try vector(numbers: numbers)
  }

  /// A vector of the nearest values that the element type has.
  package func vector(numbers: [Double]) throws(VectorError) -> Vector {
    guard numbers.count == dimension else { throw .wrongLength }
    // Rounding comes first, so that numbers and their blob give the same vector.
    var numbers: [Double] = numbers
    guard element.round(&numbers) else { throw .notFinite }
    if metric == .cosine { normalize(&numbers) }
    var bytes: [UInt8] = Array(repeating: 0, count: paddedBytes)
    bytes.withUnsafeMutableBytes { element.store(numbers, in: $0) }
    return Vector(bytes: bytes)
  }

  /// Narrow types would lose too much by rounding, so the kernel divides by their lengths. Their squares must fit into
  /// a float.
  private func normalize(_ numbers: inout [Double]) {
    guard element.byteCount >= 4 || element == .bfloat16 else { return }
    var largest: Double = 0
    for number in numbers where abs(number) > largest { largest = abs(number) }
    guard largest > 0 else { return }
    // Scaling by a power of two is exact, and keeps the squares from overflowing or vanishing.
    let scale: Double = 1 / max(largest.binade, .leastNormalMagnitude)
    var squares: Double = 0
    for number in numbers { squares += (number * scale) * (number * scale) }
    let length: Double = element == .bfloat16 ? 1 : squares.squareRoot()
    for i in numbers.indices { numbers[i] = numbers[i] * scale / length }
  }
}

extension VectorLayout.Element {
  /// Rounds to the values of this type, ties to even. Returns whether all are in its range.
  fileprivate func round(_ numbers: inout [Double]) -> Bool {
    let range: ClosedRange<Double>
    switch self {
    case .float64:
      range = -Double.greatestFiniteMagnitude...Double.greatestFiniteMagnitude
    case .float32:
      range = -0x1.FFFFFEp127...0x1.FFFFFEp127
      for i in numbers.indices { numbers[i] = Double(Float(numbers[i])) }
    case .bfloat16, .float16:
      range = self == .float16 ? -65504...65504 : -0x1.FEp127...0x1.FEp127
      let (precision, leastStep): (Double, Double) = self == .float16 ? (0x1p-10, 0x1p-24) : (0x1p-7, 0x1p-133)
      for i in numbers.indices {
        let step: Double = max(abs(numbers[i]).binade * precision, leastStep)
        numbers[i] = (numbers[i] / step).rounded(.toNearestOrEven) * step
      }
    case .int8, .uint8:
      range = self == .int8 ? -128...127 : 0...255
      for i in numbers.indices { numbers[i].round(.toNearestOrEven) }
    }
    return numbers.allSatisfy { $0 >= range.lowerBound && $0 <= range.upperBound }
  }

  /// The numbers are in the range of this type.
  fileprivate func store(_ numbers: [Double], in bytes: UnsafeMutableRawBufferPointer) {
    for (i, number) in numbers.enumerated() {
      switch self {
      case .float64: bytes.storeBytes(of: number, toByteOffset: i &* 8, as: Double.self)
      case .float32: bytes.storeBytes(of: Float(number), toByteOffset: i &* 4, as: Float.self)
      case .bfloat16:
        bytes.storeBytes(of: UInt16(Float(number).bitPattern >> 16), toByteOffset: i &* 2, as: UInt16.self)
      case .float16:
        // Swift has no Float16 on Intel Macs. The factor changes the bias of the exponent from 127 to 15.
        let bits: UInt32 = Float(number * 0x1p-112).bitPattern
        bytes.storeBytes(of: UInt16(bits >> 16 & 0x8000 | bits >> 13 & 0x7FFF), toByteOffset: i &* 2, as: UInt16.self)
      case .int8, .uint8: bytes[i] = UInt8(truncatingIfNeeded: Int(number))
      }
    }
  }
}
