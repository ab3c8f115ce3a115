/// What Swift's runtime knows about key paths and types, but offers no API for.
enum Reflection {
  /// The addresses of the getters in a key path, from its root on.
  ///
  /// A key path's components follow its object header, one word, and a word with their size. Each begins with its kind and flags, and a
  /// type separates it from the next. A computed one continues with an id, a getter, perhaps a setter, and perhaps arguments.
  ///
  /// - Parameter onlyRequirements: only those whose id is a position in a table of methods
  static func getters(in path: AnyKeyPath, onlyRequirements: Bool = false) -> [UInt] {
    defer { withExtendedLifetime(path) {} }
    let start = UnsafeRawPointer(Unmanaged.passUnretained(path).toOpaque()) + 4 * word
    let end = Int(start.load(fromByteOffset: -word, as: UInt32.self) & 0xFF_FFFF)
    var getters: [UInt] = []
    var offset: Int = 0
    while offset + 3 * word <= end {
      let header = ComponentHeader(bits: start.load(fromByteOffset: offset, as: UInt32.self))
      offset += word
      if header.isComputed {
        if header.isRequirement || !onlyRequirements { getters.append(start.load(fromByteOffset: offset + word, as: UInt.self)) }
        offset += (header.hasSetter ? 3 : 2) * word
        if header.hasArguments, offset + word <= end {
          let size = Int(start.load(fromByteOffset: offset, as: UInt32.self))
          offset += ((header.hasExternalArguments ? 3 : 2) + (size + word - 1) / word) * word
        }
      }
      offset += word
    }
    return getters
  }

  private static var word: Int { 8 }

  private struct ComponentHeader {
    let bits: UInt32

    var isComputed: Bool { bits >> 24 & 0x7F == 2 }
    var hasSetter: Bool { bits & 0x40_0000 != 0 }
    var isRequirement: Bool { bits & 0x10_0000 != 0 }
    var hasArguments: Bool { bits & 0x8_0000 != 0 }
    var hasExternalArguments: Bool { bits & 0x10 != 0 }
  }

  /// nil if there is no such stored property. `Mirror` would need a value.
  static func type(ofStoredProperty name: Substring, in owner: Any.Type) -> Any.Type? {
    for index in 0..<storedPropertyCount(owner) {
      var property = StoredProperty()
      let type: Any.Type = storedProperty(owner, index, &property)
      defer { property.free?(property.name) }
      if let found: UnsafePointer<CChar> = property.name, String(cString: found) == name { return type }
    }
    return nil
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
