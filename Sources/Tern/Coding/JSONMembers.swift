internal import TernIndex

/// Compares the names in two JSON texts without parsing them.
struct JSONMembers {
  private let json: UnsafeRawBufferPointer
  private var position: Int = 0
  private var depth: Int = 0

  /// Whether `new` has each member of `old`, in the same order and at the same depth, and the same versions. If so,
  /// replacing `old` erases no field. If not, a field may have become nil, or be unknown to the writer.
  static func areKept(of old: UnsafeRawBufferPointer, in new: UnsafeRawBufferPointer) -> Bool {
    var before = JSONMembers(json: old)
    var after = JSONMembers(json: new)
    while let wanted: UnsafeRawBufferPointer = before.nextName() {
      while true {
        guard let name: UnsafeRawBufferPointer = after.nextName() else { return false }
        if after.depth == before.depth, name.count == wanted.count, name.compare(wanted) == 0 { break }
      }
    }
    return true
  }

  /// The next name of a member. That of a version includes the number.
  private mutating func nextName() -> UnsafeRawBufferPointer? {
    while position < json.count {
      let byte: UInt8 = json[position]
      position &+= 1
      guard byte == UInt8(ascii: "\"") else {
        if byte == UInt8(ascii: "{") { depth &+= 1 }
        if byte == UInt8(ascii: "}") { depth &-= 1 }
        continue
      }
      let start: Int = position
      while position < json.count, json[position] != UInt8(ascii: "\"") {
        position &+= json[position] == UInt8(ascii: "\\") ? 2 : 1
      }
      var end: Int = position
      position &+= 1
      while position < json.count, json[position] <= UInt8(ascii: " ") { position &+= 1 }
      guard position < json.count, json[position] == UInt8(ascii: ":") else { continue }
      if end &- start == VersionField.name.utf8CodeUnitCount, json[start..<end].elementsEqual(VersionField.key.utf8) {
        end = json[position...].firstIndex { $0 == UInt8(ascii: ",") || $0 == UInt8(ascii: "}") } ?? json.count
      }
      return UnsafeRawBufferPointer(rebasing: json[start..<end])
    }
    return nil
  }
}
