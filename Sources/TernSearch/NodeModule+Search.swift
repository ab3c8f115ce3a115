public import Tern
internal import TernQueryEngine

extension NodeModule {
  /// The module that adds indexes of hashes and JSON documents to a node. It provides the `FT.*` commands of Redis 8,
  /// both to clients and to the Swift methods of this product. Searches of a ``SearchableRecord`` do not need this
  /// module.
  ///
  /// An index is updated in the same transaction as the keys that it covers. If a query takes more than a millisecond,
  /// Tern restarts it on a snapshot, unless the query is inside a transaction or a script.
  ///
  /// If a language needs libstemmer and that library is missing, `FT.CREATE` refuses the language. A query in that
  /// language is refused too, unless it turns stemming off with `VERBATIM`.
  ///
  /// A cursor of `FT.AGGREGATE` counts towards `maxmemory`, and reads its pages from a snapshot. If cursors and the old
  /// values of snapshots exceed a quarter of `maxmemory`, the oldest cursor is closed. `FT.DROPINDEX … DD` blocks other
  /// clients while it deletes.
  ///
  /// As in Redis Stack, `ismissing` does not match a `null`, a line break does not separate words, and a negated word
  /// is not stemmed. The standard stop words are English in every language. In text fields, the Turkish letters `ı` and
  /// `İ` count as `i`.
  ///
  /// A Chinese, Japanese or Korean word in a query matches wherever its characters follow each other in the text. Such
  /// a word is never matched fuzzily, and as a wildcard it can have stars only at its ends.
  ///
  /// The commands differ from those of Redis Stack in these points:
  ///
  /// - Results that rank equally are ordered by their keys, not by the time of their last write.
  /// - A prefix or a fuzzy term finds all words that match it, not just 200 of them.
  /// - The scorer `BM25STD` takes `$weight` into account.
  /// - `COUNT_DISTINCTISH` and `QUANTILE` are exact.
  /// - `EPSILON` has an effect only in a query. `NOOFFSETS`, `NOFREQS`, `WITHSUFFIXTRIE` and `BATCH_SIZE` have no
  ///   effect.
  /// - An expired field of a hash is still found until it is removed, which usually takes less than 100 ms.
  /// - `COMMAND INFO` reports exact arities and key flags, and omits the flag `module`.
  public static var search: NodeModule { NodeModule(name: "search") { SearchCommands.make() } }
}
