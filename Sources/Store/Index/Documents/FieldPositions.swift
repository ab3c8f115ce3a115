/// Where the indexes have a field. It holds no references, so a query can read it for each entry.
struct FieldPositions {
  struct Home {
    let index: Int
    let position: Int
    let fieldCount: Int
    /// It has an entry for each value of the field. A document has none if another array of the index is empty.
    let isComplete: Bool
  }

  let isArray: Bool
  /// The index in which it comes earliest, preferably a complete one.
  let home: Home?
  /// A bit for each index that has it.
  let indexes: UInt64

  init(of field: Int, in layout: DocumentLayout) {
    let homes: [Home] = layout.indexes.enumerated().compactMap { number, index in
      let isComplete: Bool = !index.fields.contains { $0 != field && layout.fields[$0].isArray }
      return index.fields.firstIndex(of: field).map {
        Home(index: number, position: $0, fieldCount: index.fields.count, isComplete: isComplete)
      }
    }
    func rank(_ home: Home) -> (Int, Int, Int) { (home.isComplete ? 0 : 1, home.position, home.fieldCount) }
    isArray = layout.fields[field].isArray
    home = homes.min { rank($0) < rank($1) }
    indexes = homes.reduce(0) { $0 | 1 << $1.index }
  }
}
