/// A block of a `DataType`'s value, aligned to 8 bytes. Its first `ValueHeap.headerBytes` belong to the heap.
@usableFromInline package typealias ValueBlock = UnsafeMutableRawPointer

/// The heap, as a `DataType` sees it.
@usableFromInline
package struct ValueHeap {
  @inlinable package static var headerBytes: Int { 8 }
  /// A root also names its type.
  @inlinable package static var rootHeaderBytes: Int { 16 }

  private let heap: Heap
  /// Copies of the heap's, so that other modules can inline `editable`. They do not change during a command.
  @usableFromInline let frozen: UInt32
  @usableFromInline let birthBase: UInt32

  init(_ heap: Heap) {
    self.heap = heap
    frozen = heap.state.pointee.frozen
    birthBase = heap.state.pointee.birthBase
  }

  /// Room for `bytes` after the header, filled with zeros.
  package func allocate(_ bytes: Int) -> ValueBlock {
    let block: Block = heap.allocateSized(Self.headerBytes + bytes)
    (block + Self.headerBytes).initializeMemory(as: UInt8.self, repeating: 0, count: Heap.rounded(bytes))
    return block
  }

  /// Room for `bytes` after the header, with any content.
  package func allocateUninitialized(_ bytes: Int) -> ValueBlock { heap.allocateSized(Self.headerBytes + bytes) }

  /// Room for `bytes` after the root's header, filled with zeros unless `isZeroed` is false.
  package func allocateRoot(of type: any DataType.Type, _ bytes: Int, isZeroed: Bool = true) -> ValueBlock {
    let size: Int = Self.rootHeaderBytes - Self.headerBytes + bytes
    let root: Block = isZeroed ? allocate(size) : allocateUninitialized(size)
    root.storeBytes(of: type, toByteOffset: Self.headerBytes, as: Any.Type.self)
    return root
  }

  @inline(__always) static func typeID(of root: Block) -> ObjectIdentifier {
    root.load(fromByteOffset: headerBytes, as: ObjectIdentifier.self)
  }

  /// Looks up the conformance, which would take another word in each root.
  static func type(of root: Block) -> any DataType.Type {
    guard let type = root.load(fromByteOffset: headerBytes, as: Any.Type.self) as? any DataType.Type else {
      preconditionFailure("the block is not a root")
    }
    return type
  }

  /// The size of a block, with its header.
  @inlinable package static func byteCount(_ block: ValueBlock) -> Int {
    Int(block.load(fromByteOffset: 4, as: UInt32.self)) &<< 3
  }

  /// A new block with the same bytes.
  package func copy(_ block: ValueBlock) -> ValueBlock {
    let bytes: Int = Heap.sizedBytes(block)
    let copy: Block = heap.allocateSized(bytes)
    (copy + Self.headerBytes).copyMemory(from: block + Self.headerBytes, byteCount: bytes - Self.headerBytes)
    return copy
  }

  /// The block itself, or a copy that replaces it if a snapshot can reach it. The caller stores the result where it had
  /// the block, so it makes the root editable first.
  @inlinable
  package func editable(_ block: ValueBlock) -> ValueBlock {
    block.load(as: UInt32.self) &- birthBase > frozen ? block : replaced(block)
  }

  @usableFromInline
  func replaced(_ block: ValueBlock) -> ValueBlock {
    defer { discard(block) }
    return copy(block)
  }

  /// The value no longer uses the block.
  package func discard(_ block: ValueBlock) { heap.discard(block, .sized) }

  /// The same for a whole tree of blocks. A large one is freed in steps, after the command.
  package func discard(_ root: ValueBlock, of owner: any HeapValue.Type) { heap.discard(root, of: owner) }
}
