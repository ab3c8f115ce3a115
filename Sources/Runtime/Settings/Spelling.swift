/// Finds the name that a user has meant.
package enum Spelling {
  /// The most similar name; nil if none is close.
  static func nearest(to word: String, among names: [String]) -> String? {
    if let shuffled: String = names.first(where: { $0.sorted() == word.sorted() }) { return shuffled }
    // A short word gets only one edit, since two could match an unrelated name.
    let distanceMax: Int = word.count > 5 ? 2 : 1
    let close: [String] = names.filter { distance($0, word) <= distanceMax }
    return close.min { distance($0, word) < distance($1, word) }
  }

  /// The Levenshtein distance.
  package static func distance(_ first: String, _ second: String) -> Int {
    var row: [Int] = Array(0...second.utf8.count)
    for (i, a) in first.utf8.enumerated() {
      var next: [Int] = [i + 1]
      for (j, b) in second.utf8.enumerated() {
        next.append(min(next[j] + 1, row[j + 1] + 1, row[j] + (a == b ? 0 : 1)))
      }
      row = next
    }
    return row[second.utf8.count]
  }
}
