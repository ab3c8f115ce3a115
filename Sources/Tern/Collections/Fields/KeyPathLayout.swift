internal import TernSystem

/// Finds the getters in a key path by reading its memory, since Swift has no API for that.
///
/// This layout is private to the runtime, and a release of Swift may change it. So the layout is first checked on key
/// paths whose contents are known. If the check fails, Tern treats every getter as unknown: queries that use one may
/// scan, and still return the same records.
enum KeyPathLayout {
  /// A part of a key path that calls a function: a computed or wrapped property, a subscript, or a requirement.
  struct Getter {
    /// The number of properties and subscripts that precede this part.
    let partIndex: Int
    /// The key path's own function. The optimizer may leave it without a symbol, or share it with another property.
    let address: UInt
    /// The address of the property's real getter. For a requirement, its negated position in the protocol.
    let id: UInt
    let isRequirement: Bool
    /// The values of a subscript, then the types of generic code, and then their conformances.
    let arguments: [UInt]
  }

  /// Whether this runtime lays out key paths as `readGetters` expects.
  static let isKnown: Bool = RuntimeImitation.current != .otherLayout && matchesProbes()

  /// The getters of a key path, beginning at its root. nil if the layout is unknown and the path may have some.
  static func getters(in path: AnyKeyPath) -> [Getter]? {
    if isKnown { return readGetters(in: path) }
    return isStoredInline(path) ? [] : nil
  }

  private static func isStoredInline(_ path: AnyKeyPath) -> Bool {
    func hasOffset<Root>(from root: Root.Type) -> Bool {
      guard let typed = path as? PartialKeyPath<Root> else { return false }
      return MemoryLayout<Root>.offset(of: typed) != nil
    }
    let root: Any.Type = type(of: path).rootType
    return _openExistential(root, do: hasOffset)
  }

  // MARK: the layout

  private static var word: Int { 8 }

  private struct ComponentHeader {
    let bits: UInt32

    private var kind: UInt32 { bits >> 24 & 0x7F }
    var isStoredInStruct: Bool { kind == 1 }
    var isComputed: Bool { kind == 2 }
    /// The `?` or `!` after a property.
    var isOptional: Bool { kind == 4 }
    var storedOffset: Int { Int(bits & 0x7F_FFFF) }
    var hasSetter: Bool { bits & 0x40_0000 != 0 }
    var isRequirement: Bool { bits & 0x10_0000 != 0 }
    var hasArguments: Bool { bits & 0x8_0000 != 0 }
    var hasExternalArguments: Bool { bits & 0x10 != 0 }
  }

  /// The components follow the object's header, one more word, and a word with their size.
  private static func components(of path: AnyKeyPath) -> UnsafeRawBufferPointer {
    let start: UnsafeRawPointer = UnsafeRawPointer(Unmanaged.passUnretained(path).toOpaque()) + 4 * word
    let size = Int(start.load(fromByteOffset: -word, as: UInt32.self) & 0xFF_FFFF)
    return UnsafeRawBufferPointer(start: start, count: size)
  }

  /// Each component begins with a header, and a type separates it from the next component. A computed component
  /// continues with an id, a getter, perhaps a setter, and perhaps arguments.
  private static func readGetters(in path: AnyKeyPath) -> [Getter] {
    defer { withExtendedLifetime(path) {} }
    let bytes: UnsafeRawBufferPointer = components(of: path)
    var getters: [Getter] = []
    var offset: Int = 0
    var partIndex: Int = 0
    while offset + 3 * word <= bytes.count {
      let header = ComponentHeader(bits: bytes.load(fromByteOffset: offset, as: UInt32.self))
      offset += word
      if header.isComputed {
        let id: UInt = bytes.load(fromByteOffset: offset, as: UInt.self)
        let address: UInt = bytes.load(fromByteOffset: offset + word, as: UInt.self)
        offset += (header.hasSetter ? 3 : 2) * word
        let arguments: [UInt] = header.hasArguments ? readArguments(in: bytes, at: &offset, header: header) : []
        getters.append(
          Getter(
            partIndex: partIndex, address: address, id: id, isRequirement: header.isRequirement, arguments: arguments))
      }
      if !header.isOptional { partIndex += 1 }
      offset += word
    }
    return getters
  }

  /// Moves `offset` past the arguments.
  private static func readArguments(
    in bytes: UnsafeRawBufferPointer, at offset: inout Int, header: ComponentHeader
  ) -> [UInt] {
    guard offset + word <= bytes.count else { return [] }
    let count: Int = (Int(bytes.load(fromByteOffset: offset, as: UInt32.self)) + word - 1) / word
    let start: Int = offset + (header.hasExternalArguments ? 3 : 2) * word
    offset = start + count * word
    guard offset <= bytes.count else { return [] }
    return (0..<count).map { bytes.load(fromByteOffset: start + $0 * word, as: UInt.self) }
  }

  // MARK: the check

  /// Begins with the simplest path, so that a wrong size is never used to read.
  @_optimize(none)
  private static func matchesProbes() -> Bool {
    let stored: AnyKeyPath = \LayoutProbe.inner
    defer { withExtendedLifetime(stored) {} }
    let bytes: UnsafeRawBufferPointer = components(of: stored)
    guard MemoryLayout<UInt>.size == word, bytes.count == 4 else { return false }
    let header = ComponentHeader(bits: bytes.load(as: UInt32.self))
    guard header.isStoredInStruct, header.storedOffset == word else { return false }

    let computed: [Getter] = readGetters(in: \LayoutProbe.inner?.settable)
    guard computed.map(\.partIndex) == [1], computed.allSatisfy({ !$0.isRequirement && $0.arguments.isEmpty }) else {
      return false
    }

    // The existential keeps the compiler from replacing the requirement by the property that meets it.
    let conformer: any ProbedProtocol.Type = LayoutProbe.self
    let generic: [Getter] = readGetters(in: conformer.requirementPath)
    guard generic.map(\.partIndex) == [0, 2], generic.map(\.isRequirement) == [true, false] else { return false }
    let root = UInt(bitPattern: ObjectIdentifier(LayoutProbe.self))
    return generic[0].arguments.count == 2 && generic[0].arguments[0] == root && generic[1].id == computed[0].id
  }
}

private protocol ProbedProtocol {
  var required: LayoutProbe { get }
}

extension ProbedProtocol {
  @_optimize(none)
  fileprivate static var requirementPath: AnyKeyPath { \Self.required.inner?.settable }
}

/// The root of the key paths on which the layout is checked.
private struct LayoutProbe: ProbedProtocol {
  struct Inner {
    var stored: Int
    var settable: Int {
      get { stored }
      set { stored = newValue }
    }
  }

  var first: Int
  var inner: Inner?
  var required: LayoutProbe { self }
}

/// Lets the test build behave like a runtime that it does not run on. See `Tests/Scripts/Platforms/builds.sh`.
enum RuntimeImitation: String {
  /// Conformances cannot be told from classes without symbols.
  case darwin
  /// A release of Swift has changed the layout of key paths.
  case otherLayout = "other-layout"

  #if TERN_PLANTED_BUGS
    static let current: RuntimeImitation? = CurrentProcess.variable("IMITATED_RUNTIME").flatMap(RuntimeImitation.init)
  #else
    static var current: RuntimeImitation? { nil }
  #endif
}
