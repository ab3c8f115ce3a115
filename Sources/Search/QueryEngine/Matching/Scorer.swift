internal import CTern
internal import TernIndex
internal import TernQueryLanguage

/// How relevant a document is. The formulas are those of
/// https://redis.io/docs/latest/develop/ai/search-and-query/advanced-concepts/scoring/ with the constants, and the
/// rounding, of recorded replies.
package struct Scorer {
  package enum Kind: Sendable {
    case tfidf, tfidfByLength, bm25, standardBM25, disMax, documentScore

    /// In the order of the cases.
    static let names: [(Kind, String)] = [
      (.tfidf, "TFIDF"), (.tfidfByLength, "TFIDF.DOCNORM"), (.bm25, "BM25"), (.standardBM25, "BM25STD"),
      (.disMax, "DISMAX"),
      (.documentScore, "DOCSCORE"),
    ]
  }

  private static let saturation: Double = Double(Float(1.2))

  let kind: Kind
  private let root: SearchRoot
  private let averageLength: Double
  /// nil if documents have their own.
  private let documentScore: Double?

  init(_ kind: Kind, _ reader: IndexReader) {
    (self.kind, root) = (kind, reader.root)
    averageLength = root.header.pointee.totalLength.value / Double(max(1, root.count))
    documentScore = reader.index.definition.scoreField == nil ? reader.index.definition.score : nil
  }

  /// The inverse document frequency of a term that this many documents have. Except for BM25STD, Redis Stack counts one
  /// more in the index.
  func rarity(_ count: Int) -> Double {
    guard kind == .standardBM25 else { return Double((1 + Double(root.count + 1) / Double(max(1, count))).exponent) }
    return tern_log(Double(1 + (Float(root.count - count) + 0.5) / (Float(count) + 0.5)))
  }

  @inline(__always)
  func score(frequency: Double, rarity: Double, of slot: UInt32) -> Double {
    switch kind {
    case .tfidf, .tfidfByLength: return frequency * rarity
    case .bm25: return rarity * frequency / (frequency + Self.saturation * (0.5 + 0.5 * averageLength))
    case .standardBM25:
      let share: Double = averageLength > 0 ? 0.5 * Double(root.record(slot)?.length ?? 0) / averageLength : 0.5
      return rarity * frequency * (Self.saturation + 1) / (frequency + Self.saturation * (0.5 + share))
    case .disMax, .documentScore: return frequency
    }
  }

  /// The score of two alternatives.
  func combine(_ a: Double, _ b: Double) -> Double { kind == .disMax ? max(a, b) : a + b }

  /// As in Redis Stack, TFIDF is infinite for a document without any word.
  func scores(of slots: [UInt32], _ matcher: Matcher, _ limit: WorkLimit) -> [Double] {
    let dividesBySpread: Bool =
      kind != .disMax && kind != .standardBM25 && type(of: matcher) == AllMatcher.self && matcher.hasPositions
    let all: AllMatcher? = dividesBySpread ? unsafeDowncast(matcher, to: AllMatcher.self) : nil
    let uniform: Double? =
      kind != .standardBM25 && matcher.hasUniformScore ? slots.first.map { matcher.score($0, self) } : nil
    var scores: [Double] = [Double](repeating: 0, count: slots.count)
    for start in stride(from: 0, to: slots.count, by: 64)
    where limit.allows(nanoseconds: 64 * (uniform == nil ? 100 : 5)) {
      let batch: Range<Int> = start..<min(start + 64, slots.count)
      root.prefetch(slots[batch], withRecords: uniform == nil || kind == .tfidfByLength)
      for row in batch {
        let slot: UInt32 = slots[row]
        let own: Double = documentScore ?? Double(root.header.pointee.scores.address(Int(slot))?.pointee ?? 0)
        var score: Double = kind == .documentScore ? 1 : matcher.weight * (uniform ?? matcher.score(slot, self))
        if kind != .disMax { score *= own }
        if kind == .tfidf { score /= Double(root.document(slot)?.frequencyMax ?? 0) }
        if kind == .tfidfByLength { score /= Double(root.record(slot)?.length ?? 0) }
        if let all, kind != .documentScore { score /= all.spread(slot) }
        scores[row] = score.isNaN ? 0 : score
      }
    }
    return scores
  }
}
