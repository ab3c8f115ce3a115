package import TernIndex

/// A part of a bucket's index that a closure reads. A `SlotCommit` is only applied if the part is unchanged.
package struct RangeRead: Hashable, Sendable {
  package enum Extent: Hashable, Sendable {
    /// Only the number of entries.
    case count
    case all
    case first(Int)
  }

  /// What the range holds.
  package struct State: Sendable {
    /// The script compares it with that of the present entries.
    package let fingerprint: [UInt8]
    package let count: Int
    /// Empty if only the count was read.
    package let lastEntry: [UInt8]

    package init(fingerprint: [UInt8], count: Int, lastEntry: [UInt8]) {
      self.fingerprint = fingerprint
      self.count = count
      self.lastEntry = lastEntry
    }
  }

  package let placement: RecordPlacement
  package let bucket: Int
  /// nil unless it belongs to a query's plan.
  package let source: Plan.Source?
  package let extent: Extent
  /// Its bounds among the members of the index.
  let entries: ByteRange
  let words: [[UInt8]]

  package init(_ source: Plan.Source, _ extent: Extent, in bucket: Int, _ placement: RecordPlacement) {
    self.init(source, head: placement.head(tree: source.tree), extent, in: bucket, placement)
  }

  /// The entries with a head: see `BucketScript`.
  package init(head: [UInt8], _ extent: Extent, in bucket: Int, _ placement: RecordPlacement) {
    self.init(nil, head: head, extent, in: bucket, placement)
  }

  private init(_ source: Plan.Source?, head: [UInt8], _ extent: Extent, in bucket: Int, _ placement: RecordPlacement) {
    self.placement = placement
    self.bucket = bucket
    self.source = source
    self.extent = extent
    let range: ByteRange = source?.range ?? .all
    entries = ByteRange(lower: head + range.lower, upper: head + range.upper)
    let bounds: [[UInt8]] = RecordPlacement.words(head: head, range, isDescending: source?.isDescending == true)
    let limit: [UInt8] =
      switch extent {
      case .count: Array("count".utf8)
      case .all: ServerScript.text(-1)
      case .first(let count): ServerScript.text(count)
      }
    words = placement.names(of: bucket) + [placement.schema.clusterLayout.version] + bounds + [limit]
  }

  package var indexKey: [UInt8] { placement.indexKey(bucket) }

  /// It asks for all records of its bucket, and not for a query.
  package var isUnbounded: Bool { source == nil && entries.lower == placement.head(tree: 0) }

  /// Differs between any two ranges.
  package var name: [UInt8] { Array(words.joined()) }

  /// Its state if it has no entries.
  package var emptyState: State {
    State(fingerprint: extent == .count ? ServerScript.text(0) : ServerScript.fingerprint([]), count: 0, lastEntry: [])
  }

  /// Whether it may have more entries than were read.
  package func isCut(in state: State) -> Bool {
    if case .first(let limit) = extent { state.count >= limit } else { false }
  }

  package static func == (a: RangeRead, b: RangeRead) -> Bool { a.words == b.words }

  package func hash(into hasher: inout Hasher) { hasher.combine(words) }
}
