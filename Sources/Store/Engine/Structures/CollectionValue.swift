/// A collection that was built outside the keyspace and has no key yet.
package struct CollectionValue {
  package let type: ValueType
  let layout: ValueLayout
  let block: Block

  init(_ type: ValueType, _ layout: ValueLayout, _ block: Block) {
    self.type = type
    self.layout = layout
    self.block = block
  }
}
