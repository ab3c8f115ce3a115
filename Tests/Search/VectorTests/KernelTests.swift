import CTernVectors
import Testing

@testable import TernEngine
@testable import TernVectors

@Suite struct KernelTests {
  private func layout(_ element: VectorLayout.Element, _ dimension: Int, _ metric: VectorLayout.Metric = .l2)
    -> VectorLayout
  {
    VectorLayout(element: element, dimension: dimension, metric: metric, graph: nil)
  }

  /// By each instruction set that this processor has.
  private func distances(_ a: [Double], _ b: [Double], _ element: VectorLayout.Element, _ metric: VectorLayout.Metric)
    throws -> [Double]
  {
    let layout: VectorLayout = layout(element, a.count, metric)
    let (first, second): (Vector, Vector) = (try layout.vector(numbers: a), try layout.vector(numbers: b))
    return (0...tern_vector_instructions()).map { instructions in
      var kernel: DistanceKernel = layout.kernel
      kernel.instructions = instructions
      return second.bytes.withUnsafeBytes { kernel.distance(first.bytes, $0.baseAddress) }
    }
  }

  @Test(arguments: VectorLayout.Element.allCases, VectorLayout.Metric.allCases)
  func `kernels agree with a plain loop`(element: VectorLayout.Element, metric: VectorLayout.Metric) throws {
    var random: SplitMix64 = SplitMix64(seed: 1)
    for dimension in [1, 2, 15, 16, 17, 31, 32, 33, 47, 48, 49, 100, 385] {
      // Every type has these numbers exactly.
      let (least, unit): (Int, Double) = (element == .uint8 ? 1 : -128, element.byteCount == 1 ? 1 : 0x1p-6)
      let numbers: [Double] = (0..<2 * dimension).map { _ in
        Double(Int.random(in: least..<least + 255, using: &random)) * unit
      }
      let (a, b): ([Double], [Double]) = (Array(numbers[..<dimension]), Array(numbers[dimension...]))
      func dot(_ a: [Double], _ b: [Double]) -> Double { zip(a, b).reduce(0) { $0 + $1.0 * $1.1 } }
      let (ab, aa, bb): (Double, Double, Double) = (dot(a, b), dot(a, a), dot(b, b))
      let expected: Double =
        metric == .l2 ? aa + bb - 2 * ab : metric == .cosine ? 1 - ab / (aa * bb).squareRoot() : 1 - ab
      for distance in try distances(a, b, element, metric) {
        #expect(
          abs(distance - expected) <= (element == .float64 ? 1e-14 : 1e-6) * max(1, abs(expected)),
          "dimension \(dimension)")
      }
    }
  }

  @Test func `distances are rounded as Redis Stack's`() throws {
    #expect(try distances([0.1, 0.2], [0, 0], .float32, .l2).allSatisfy { abs($0 - 0.0500000044703) < 1e-13 })
    #expect(try distances([0.1, 0.2], [0, 0], .float64, .l2).allSatisfy { abs($0 - 0.05) < 1e-16 })
    #expect(try distances([3, 4], [4, 0], .float32, .cosine).allSatisfy { abs($0 - 0.399999976158) < 1e-12 })
    #expect(try distances([3, 4], [4, 0], .float32, .innerProduct).allSatisfy { $0 == -11 })
  }

  @Test(arguments: [
    (VectorLayout.Element.float32, 0x1p127, 0x1p-149), (.float64, 0x1p1023, 0x1p-1074), (.bfloat16, 0x1p127, 0x1p-133),
    (.float16, 65504, 0x1p-24), (.int8, 127, 1),
  ])
  func `zero, huge and tiny vectors have finite distances`(element: VectorLayout.Element, huge: Double, tiny: Double)
    throws
  {
    #expect(try distances([0, 0], [huge, tiny], element, .cosine).allSatisfy { $0 == 1 })
    #expect(try distances([huge, huge], [tiny, tiny], element, .cosine).allSatisfy { $0 >= 0 && $0 < 1e-6 })
    #expect(try distances([huge, huge], [huge, -huge], element, .innerProduct).allSatisfy { $0 == 1 })
    #expect(try distances([huge], [huge], element, .innerProduct).allSatisfy { $0.isFinite && $0 < -huge })
    #expect(try distances([huge], [-huge], element, .l2).allSatisfy { $0.isFinite && $0 > huge })
  }

  @Test func `blobs of 16 bits are kept exactly, and numbers are rounded to even`() throws {
    for (element, exponent) in [(VectorLayout.Element.float16, 0x7C00), (.bfloat16, 0x7F80)]
      as [(VectorLayout.Element, UInt16)]
    {
      let finite: [UInt16] = stride(from: 0, to: UInt16.max, by: 7).filter { $0 & exponent != exponent }
      try finite.withUnsafeBytes { blob throws in
        #expect(try layout(element, finite.count).vector(blob: blob).bytes.starts(with: blob))
      }
      for bits in [exponent, exponent + 1, exponent | 0x8000] {
        #expect(throws: VectorError.notFinite) {
          try [bits].withUnsafeBytes { try layout(element, 1).vector(blob: $0) }
        }
      }
    }
    let rounded: Vector = try layout(.float16, 4).vector(numbers: [1 + 0x1p-11, -1 - 0x3p-11, 0x3p-25, 65519])
    #expect(rounded.bytes.starts(with: [0x00, 0x3C, 0x02, 0xBC, 0x02, 0x00, 0xFF, 0x7B]))
  }

  @Test(arguments: zip(VectorLayout.Element.allCases, [1e39, -.infinity, 3.4e38, 65520, 128, -1] as [Double]))
  func `wrong lengths and numbers out of range are refused`(element: VectorLayout.Element, outside: Double) {
    let layout: VectorLayout = layout(element, 2, .cosine)
    #expect(throws: VectorError.wrongLength) { try layout.vector(numbers: [1]) }
    #expect(throws: VectorError.wrongLength) {
      try [UInt8](repeating: 0, count: 3).withUnsafeBytes { try layout.vector(blob: $0) }
    }
    for number in [outside, .nan, .infinity] {
      #expect(throws: VectorError.notFinite) { try layout.vector(numbers: [1, number]) }
    }
  }
}
