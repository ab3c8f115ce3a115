/// Any generator behind a concrete type. Code that draws from an `any RandomNumberGenerator` is not specialized, and takes about twenty
/// times as long for a number in a range.
package struct RandomSource: RandomNumberGenerator {
  private var generator: any RandomNumberGenerator

  init(_ generator: some RandomNumberGenerator) { self.generator = generator }

  package mutating func next() -> UInt64 { generator.next() }
}
