/// What Swift's runtime knows about types, but offers no API for.
enum Reflection {
  private static var word: Int { 8 }
  /// The first word of a struct's metadata.
  private static var structKind: UInt { 0x200 }
  private static var enumKind: UInt { 0x201 }

  /// nil unless the owner is a struct with this stored property. `Mirror` would need a value.
  static func type(ofStoredProperty name: Substring, in owner: Any.Type) -> Any.Type? {
    owner is AnyClass ? nil : storedProperties(of: owner).first { $0.name == name }?.type
  }

  /// In their declared order. Empty unless the owner is a struct or a class.
  static func storedProperties(of owner: Any.Type) -> [(name: String, type: Any.Type)] {
    // For some other kinds of types, the runtime would read a value, and crash.
    guard owner is AnyClass || unsafeBitCast(owner, to: UnsafeRawPointer.self).load(as: UInt.self) == structKind else {
      return []
    }
    return (0..<storedPropertyCount(owner)).compactMap { index in
      var property = StoredProperty()
      let type: Any.Type = storedProperty(owner, index, &property)
      defer { property.free?(property.name) }
      return property.name.map { (String(cString: $0), type) }
    }
  }

  /// Empty unless the type is an enum without payloads, whose values are then the numbers of its cases.
  ///
  /// An enum's descriptor has the distance to its field records at byte 16, and then its numbers of cases with and
  /// without a payload. The records follow a header of 16 bytes. Each has 12 bytes, and ends with the distance to its
  /// name.
  static func cases<Key: CodingKey>(of type: Key.Type) -> [(name: String, value: Key)] {
    let metadata: UnsafeRawPointer = unsafeBitCast(type as Any.Type, to: UnsafeRawPointer.self)
    guard metadata.load(as: UInt.self) == enumKind, MemoryLayout<Key>.size <= 2 else { return [] }
    let descriptor: UnsafeRawPointer = metadata.load(fromByteOffset: word, as: UnsafeRawPointer.self)
    func target(of address: UnsafeRawPointer) -> UnsafeRawPointer? {
      address.load(as: Int32.self) == 0 ? nil : address + Int(address.load(as: Int32.self))
    }
    guard descriptor.load(fromByteOffset: 20, as: UInt32.self) == 0,
      let fields: UnsafeRawPointer = target(of: descriptor + 16)
    else {
      return []
    }
    return (0..<Int(fields.load(fromByteOffset: 12, as: UInt32.self))).compactMap { number in
      guard let name: UnsafeRawPointer = target(of: fields + (24 + 12 * number)) else { return nil }
      return (
        String(cString: name.assumingMemoryBound(to: CChar.self)), withUnsafeBytes(of: number) { $0.load(as: Key.self) }
      )
    }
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
private func storedProperty(_ owner: Any.Type, _ index: Int, _ property: UnsafeMutablePointer<StoredProperty>)
  -> Any.Type
