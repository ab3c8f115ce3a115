/// What Swift's runtime knows about key paths and types, but offers no API for.
enum Reflection {
  /// A computed part of a key path.
  struct Getter {
    /// The key path's own function. In an optimized module with several files, it often has no symbol.
    let address: UInt
    let isRequirement: Bool
    /// The property's real getter. For a requirement, each getter of the root that it may be; none if they cannot be found.
    var targets: [UInt]
  }

  /// The getters in a key path, from its root on.
  ///
  /// A key path's components follow its object header, one word, and a word with their size. Each begins with its kind and flags, and a
  /// type separates it from the next. A computed one continues with an id, a getter, perhaps a setter, and perhaps arguments. The id is the
  /// real getter, or the negated position of a requirement in its protocol.
  static func getters(in path: AnyKeyPath) -> [Getter] {
    defer { withExtendedLifetime(path) {} }
    let start = UnsafeRawPointer(Unmanaged.passUnretained(path).toOpaque()) + 4 * word
    let end = Int(start.load(fromByteOffset: -word, as: UInt32.self) & 0xFF_FFFF)
    var getters: [Getter] = []
    var offset: Int = 0
    while offset + 3 * word <= end {
      let header = ComponentHeader(bits: start.load(fromByteOffset: offset, as: UInt32.self))
      let isFirst: Bool = offset == 0
      offset += word
      if header.isComputed {
        let id: UInt = start.load(fromByteOffset: offset, as: UInt.self)
        let address: UInt = start.load(fromByteOffset: offset + word, as: UInt.self)
        var getter = Getter(address: address, isRequirement: header.isRequirement, targets: header.isRequirement ? [] : [id])
        offset += (header.hasSetter ? 3 : 2) * word
        if header.hasArguments, offset + word <= end {
          let count: Int = (Int(start.load(fromByteOffset: offset, as: UInt32.self)) + word - 1) / word
          offset += (header.hasExternalArguments ? 3 : 2) * word
          if isFirst, header.isRequirement, offset + count * word <= end {
            let arguments: [UInt] = (0..<count).map { start.load(fromByteOffset: offset + $0 * word, as: UInt.self) }
            getter.targets = witnesses(at: -Int(Int32(truncatingIfNeeded: id)), of: Swift.type(of: path).rootType, arguments)
          }
          offset += count * word
        }
        getters.append(getter)
      }
      offset += word
    }
    return getters
  }

  /// The key path does not name its protocol, so this looks in all that its generic code knows.
  ///
  /// - Parameter arguments: the types of that code, and then their conformances. A subscript has its own values before them.
  private static func witnesses(at position: Int, of root: Any.Type, _ arguments: [UInt]) -> [UInt] {
    guard WitnessTable.isRecognizable, arguments.first == UInt(bitPattern: ObjectIdentifier(root)) else { return [] }
    var tables: [WitnessTable] = arguments.dropFirst().compactMap(WitnessTable.init)
    var found: [UInt] = []
    while let table: WitnessTable = tables.popLast() {
      // Key paths through the standard library's protocols are not marked as requirements.
      if table.isOfStandardLibrary { continue }
      tables += table.inherited
      if let getter: UInt = table.getter(at: position), !found.contains(getter) { found.append(getter) }
    }
    return found
  }

  private static var word: Int { 8 }
  /// The first word of a struct's metadata.
  private static var structKind: UInt { 0x200 }
  private static var enumKind: UInt { 0x201 }

  private struct ComponentHeader {
    let bits: UInt32

    var isComputed: Bool { bits >> 24 & 0x7F == 2 }
    var hasSetter: Bool { bits & 0x40_0000 != 0 }
    var isRequirement: Bool { bits & 0x10_0000 != 0 }
    var hasArguments: Bool { bits & 0x8_0000 != 0 }
    var hasExternalArguments: Bool { bits & 0x10 != 0 }
  }

  /// nil unless the owner is a struct with this stored property. `Mirror` would need a value.
  static func type(ofStoredProperty name: Substring, in owner: Any.Type) -> Any.Type? {
    owner is AnyClass ? nil : storedProperties(of: owner).first { $0.name == name }?.type
  }

  /// In their declared order. Empty unless the owner is a struct or a class.
  static func storedProperties(of owner: Any.Type) -> [(name: String, type: Any.Type)] {
    // For some other kinds of types, the runtime would read a value, and crash.
    guard owner is AnyClass || unsafeBitCast(owner, to: UnsafeRawPointer.self).load(as: UInt.self) == structKind else { return [] }
    return (0..<storedPropertyCount(owner)).compactMap { index in
      var property = StoredProperty()
      let type: Any.Type = storedProperty(owner, index, &property)
      defer { property.free?(property.name) }
      return property.name.map { (String(cString: $0), type) }
    }
  }

  /// Empty unless the type is an enum without payloads, whose values are then the numbers of its cases.
  ///
  /// An enum's descriptor has the distance to its field records at byte 16, and then its numbers of cases with and without a payload.
  /// The records follow a header of 16 bytes. Each has 12 bytes, and ends with the distance to its name.
  static func cases<Key: CodingKey>(of type: Key.Type) -> [(name: String, value: Key)] {
    let metadata: UnsafeRawPointer = unsafeBitCast(type as Any.Type, to: UnsafeRawPointer.self)
    guard metadata.load(as: UInt.self) == enumKind, MemoryLayout<Key>.size <= 2 else { return [] }
    let descriptor: UnsafeRawPointer = metadata.load(fromByteOffset: word, as: UnsafeRawPointer.self)
    func target(of place: UnsafeRawPointer) -> UnsafeRawPointer? {
      place.load(as: Int32.self) == 0 ? nil : place + Int(place.load(as: Int32.self))
    }
    guard descriptor.load(fromByteOffset: 20, as: UInt32.self) == 0, let fields: UnsafeRawPointer = target(of: descriptor + 16) else {
      return []
    }
    return (0..<Int(fields.load(fromByteOffset: 12, as: UInt32.self))).compactMap { number in
      guard let name: UnsafeRawPointer = target(of: fields + (24 + 12 * number)) else { return nil }
      return (String(cString: name.assumingMemoryBound(to: CChar.self)), withUnsafeBytes(of: number) { $0.load(as: Key.self) })
    }
  }
}

/// A conformance's descriptor, followed by a word for each requirement of its protocol. These layouts are part of Swift's ABI.
private struct WitnessTable {
  // The flags of a requirement.
  private static let baseProtocol: UInt32 = 0
  private static let instanceGetter: UInt32 = 0x13

  /// With Objective-C, a class begins with an address, as a table does.
  static let isRecognizable: Bool = unsafeBitCast(FieldIdentity.self, to: UnsafePointer<UInt>.self).pointee == 0

  private let words: UnsafePointer<UInt>
  /// The protocol's.
  private let descriptor: UnsafeRawPointer
  private let requirements: UnsafeRawPointer
  private let count: Int

  /// nil for a number, a pack or a type, which begins with a small number.
  init?(_ address: UInt) {
    guard address % 8 == 0, address > 1 << 22, let words = UnsafePointer<UInt>(bitPattern: address), words[0] > 0xFFFF,
      let conformance = UnsafeRawPointer(bitPattern: words[0])
    else { return nil }
    descriptor = Self.target(of: conformance)
    self.words = words
    requirements = descriptor + 24 + 12 * Int(descriptor.load(fromByteOffset: 12, as: UInt32.self))
    count = Int(descriptor.load(fromByteOffset: 16, as: UInt32.self))
  }

  /// Follows a relative pointer. An odd one leads to an absolute pointer.
  private static func target(of field: UnsafeRawPointer) -> UnsafeRawPointer {
    let distance = Int(field.load(as: Int32.self))
    return distance & 1 == 0 ? field + distance : (field + (distance - 1)).load(as: UnsafeRawPointer.self)
  }

  /// Symbols cannot tell, since Debian strips that library. A descriptor has its kind, its parent and its name, and a module's kind is 0.
  var isOfStandardLibrary: Bool {
    let parent: UnsafeRawPointer = Self.target(of: descriptor + 4)
    guard parent.load(as: UInt32.self) & 0x1F == 0 else { return false }
    let name: UnsafeRawPointer = parent + 8 + Int(parent.load(fromByteOffset: 8, as: Int32.self))
    return String(cString: name.assumingMemoryBound(to: CChar.self)) == "Swift"
  }

  private func kind(at position: Int) -> UInt32 { requirements.load(fromByteOffset: 8 * position, as: UInt32.self) & 0x1F }

  var inherited: [WitnessTable] { (0..<count).filter { kind(at: $0) == Self.baseProtocol }.compactMap { WitnessTable(words[$0 + 1]) } }

  func getter(at position: Int) -> UInt? {
    (0..<count).contains(position) && kind(at: position) == Self.instanceGetter ? words[position + 1] : nil
  }
}

/// The runtime fills this in.
private struct StoredProperty {
  var name: UnsafePointer<CChar>?
  var free: (@convention(c) (UnsafePointer<CChar>?) -> Void)?
  var flags: UInt64 = 0
}

@_silgen_name("swift_reflectionMirror_recursiveCount")
private func storedPropertyCount(_ owner: Any.Type) -> Int

@_silgen_name("swift_reflectionMirror_recursiveChildMetadata")
private func storedProperty(_ owner: Any.Type, _ index: Int, _ property: UnsafeMutablePointer<StoredProperty>) -> Any.Type
