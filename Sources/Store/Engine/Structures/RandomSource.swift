/// Wraps a generator in a concrete type. The compiler cannot specialize code that uses an `any RandomNumberGenerator`,
/// which makes it much slower.
package struct RandomSource: RandomNumberGenerator {
  private var generator: any RandomNumberGenerator

  init(_ generator: some RandomNumberGenerator) { self.generator = generator }

  package mutating func next() -> UInt64 { generator.next() }
}
