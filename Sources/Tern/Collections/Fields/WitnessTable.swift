/// A type's conformance to a protocol, as generic code passes it around: the address of the conformance's descriptor,
/// and then a word for each requirement. These layouts are part of Swift's ABI.
struct WitnessTable {
  // The kinds of requirements.
  private static let baseProtocol: UInt32 = 0
  private static let instanceGetter: UInt32 = 0x13

  /// With Objective-C, a class begins with an address, as a table does. Only symbols can then tell them apart.
  private static let classesBeginWithAddress: Bool =
    RuntimeImitation.current == .darwin || unsafeBitCast(FieldIdentity.self, to: UnsafePointer<UInt>.self).pointee != 0

  private let words: UnsafePointer<UInt>
  private let protocolDescriptor: UnsafeRawPointer
  private let requirements: UnsafeRawPointer
  private let count: Int

  /// The tables among the arguments of generic code; nil if one of the arguments may or may not be a table.
  static func all(in arguments: [UInt]) -> [WitnessTable]? {
    var tables: [WitnessTable] = []
    for argument in arguments {
      guard let head: UInt = leadingAddress(of: argument) else { continue }
      if classesBeginWithAddress {
        let symbol: String = GetterName.symbol(at: head, isFunction: false)
        if symbol.hasPrefix("metaclass for ") { continue }
        guard symbol.hasPrefix(descriptorPrefix) else { return nil }
      }
      if let table = WitnessTable(at: argument) { tables.append(table) }
    }
    return tables
  }

  /// The first word at an address. nil for a number, a pack, or a type that begins with its kind.
  private static func leadingAddress(of address: UInt) -> UInt? {
    guard address % 8 == 0, address > 1 << 22, let words = UnsafePointer<UInt>(bitPattern: address) else { return nil }
    return words[0] > 0xFFFF ? words[0] : nil
  }

  private init?(at address: UInt) {
    guard let words = UnsafePointer<UInt>(bitPattern: address),
      let conformance = Self.leadingAddress(of: address).flatMap(UnsafeRawPointer.init(bitPattern:))
    else { return nil }
    self.words = words
    protocolDescriptor = Self.target(of: conformance)
    requirements = protocolDescriptor + 24 + 12 * Int(protocolDescriptor.load(fromByteOffset: 12, as: UInt32.self))
    count = Int(protocolDescriptor.load(fromByteOffset: 16, as: UInt32.self))
  }

  /// Follows a relative pointer. An odd one leads to an absolute pointer.
  private static func target(of field: UnsafeRawPointer) -> UnsafeRawPointer {
    let distance = Int(field.load(as: Int32.self))
    return distance & 1 == 0 ? field + distance : (field + (distance - 1)).load(as: UnsafeRawPointer.self)
  }

  private static var descriptorPrefix: String { "protocol conformance descriptor for " }

  /// `Blog.Post : Blog.Liked in Blog`; nil in a stripped program.
  var conformanceName: Substring? {
    let symbol: String = GetterName.symbol(at: words[0], isFunction: false)
    return symbol.hasPrefix(Self.descriptorPrefix) ? symbol.dropFirst(Self.descriptorPrefix.count) : nil
  }

  /// `Blog.Liked`; nil in a stripped program.
  var protocolName: String? {
    conformanceName?.split(separator: " : ").last?.split(separator: " in ").dropLast().joined(separator: " in ")
  }

  /// Symbols cannot tell, since Debian strips that library. A descriptor has its kind, its parent and its name, and a
  /// module's kind is 0.
  var isOfStandardLibrary: Bool {
    let parent: UnsafeRawPointer = Self.target(of: protocolDescriptor + 4)
    guard parent.load(as: UInt32.self) & 0x1F == 0 else { return false }
    let name: UnsafeRawPointer = parent + 8 + Int(parent.load(fromByteOffset: 8, as: Int32.self))
    return String(cString: name.assumingMemoryBound(to: CChar.self)) == "Swift"
  }

  private func kind(at position: Int) -> UInt32 {
    requirements.load(fromByteOffset: 8 * position, as: UInt32.self) & 0x1F
  }

  /// The tables of the protocols that this one refines.
  var inherited: [WitnessTable] {
    (0..<count).filter { kind(at: $0) == Self.baseProtocol }.compactMap { WitnessTable(at: words[$0 + 1]) }
  }

  /// The address of the function that meets a requirement; nil unless the requirement is a property's getter.
  func getter(at position: Int) -> UInt? {
    (0..<count).contains(position) && kind(at: position) == Self.instanceGetter ? words[position + 1] : nil
  }
}
