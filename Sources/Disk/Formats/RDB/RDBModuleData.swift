package import TernEngine

/// The kinds of items in the data of a module. Each item begins with its kind, so such data can be skipped without
/// being understood.
enum RDBModuleItem: UInt64 {
  case end, signed, unsigned, float, double, string
}

/// Reads the items of a module's data.
struct RDBModuleDecoder {
  let id: UInt64
  private var items: [ValueItem] = []
  private var bytes: Int = 0
  private var longString: RDBLongString?
  private var auxItems: [ValueItem] = []
  private var auxBytes: Int = 0

  init(id: UInt64) { self.id = id }

  /// Reads on until there are enough items for a part. Returns whether the last one was read.
  mutating func decode(_ input: inout RDBInput) throws(RDBStop) -> Bool {
    while bytes < RDBValueDecoder.partBytes {
      guard try next(&input) else { return true }
      input.commit()
      bytes += 16
    }
    return false
  }

  mutating func takeItems() -> [ValueItem] {
    defer { (items, bytes) = ([], 0) }
    return items
  }

  /// Like `decode`, for data beside the keys, which are passed on as a whole. Returns them at their end.
  mutating func decodeAux(_ input: inout RDBInput) throws(RDBStop) -> ModuleAux? {
    let isOver: Bool = try decode(&input)
    auxBytes += bytes
    let part: [ValueItem] = takeItems()
    if auxBytes <= ModuleAux.bytesMax { auxItems += part } else { auxItems = [] }
    return isOver ? ModuleAux(id: id, items: auxBytes <= ModuleAux.bytesMax ? auxItems : nil) : nil
  }

  /// Returns false at the end.
  private mutating func next(_ input: inout RDBInput) throws(RDBStop) -> Bool {
    if let piece: [UInt8] = try longString?.next(&input) {
      if longString?.isOver == true { longString = nil }
      add(piece)
      return true
    }
    let start: Int = input.offset
    let number: UInt64 = try input.length()
    switch RDBModuleItem(rawValue: number) {
    case .end: return false
    case .signed: items.append(.signed(Int64(bitPattern: try input.length())))
    case .unsigned: items.append(.unsigned(try input.length()))
    case .float: items.append(.float(Float(bitPattern: try input.littleEndian(UInt32.self))))
    case .double: items.append(.double(Double(bitPattern: try input.littleEndian(UInt64.self))))
    case .string:
      longString = try RDBLongString(&input)
      let short: [UInt8] = longString == nil ? try input.stringBytes() : []
      items.append(.string(count: longString?.total ?? short.count))
      add(short)
    case nil:
      throw input.failure(
        .malformed, at: start, "The module data of '\(ModuleID.name(id))' contains a value of unknown kind \(number)")
    }
    return true
  }

  private mutating func add(_ piece: [UInt8]) {
    if !piece.isEmpty { items.append(.piece(piece)) }
    bytes += piece.count
  }

  /// Begins to read data that a module stores beside the keys: its id, then the time of saving.
  init(aux input: inout RDBInput) throws(RDBStop) {
    self.init(id: try input.length())
    let start: Int = input.offset
    guard try input.length() == RDBModuleItem.unsigned.rawValue else {
      throw input.failure(
        .malformed, at: start, "The module data of '\(ModuleID.name(id))' does not begin with the time of saving")
    }
    _ = try input.length()
  }
}

extension RDBWriter {
  /// Writes the stored followers, if there are any. Call this before the first database. Returns the modules that had
  /// some.
  package mutating func definitions(_ followers: [any KeyFollower], of modules: [Module]) -> [Module] {
    var written: [Module] = []
    for module in modules {
      guard let format = module.definitions, case let items = format.items(of: followers), !items.isEmpty else {
        continue
      }
      aux(DefinitionLoader.requirementField, module.name)
      write(atMost: 1 + RDBOutput.lengthBytesMax) { output in
        output.byte(RDBOpcode.moduleAux.rawValue)
        output.length(format.id)
      }
      // 1 stands for data in front of the keys.
      for item in [.unsigned(1)] + items { moduleItem(item) }
      moduleItem(nil)
      written.append(module)
    }
    return written
  }

  /// Writes the id of a module's value, and returns the items that follow it.
  mutating func beginModuleValue(_ entry: Entry) -> (any IteratorProtocol<ValueItem>)? {
    guard let (type, root) = entry.moduleValue else { return nil }
    write(atMost: RDBOutput.lengthBytesMax) { $0.length(type.id) }
    return type.items(root)
  }

  /// Writes an item of a module's value, or for nil the end.
  mutating func moduleItem(_ item: ValueItem?) {
    if case .piece(let bytes)? = item {
      return bytes.withUnsafeBytes { piece in write(atMost: piece.count) { $0.copy(piece) } }
    }
    write(atMost: 1 + RDBOutput.lengthBytesMax) { output in
      func begin(_ kind: RDBModuleItem) { output.length(kind.rawValue) }
      switch item {
      case .signed(let value):
        begin(.signed)
        output.length(UInt64(bitPattern: value))
      case .unsigned(let value):
        begin(.unsigned)
        output.length(value)
      case .float(let value):
        begin(.float)
        output.littleEndian(value.bitPattern)
      case .double(let value):
        begin(.double)
        output.littleEndian(value.bitPattern)
      case .string(let count):
        begin(.string)
        output.length(UInt64(count))
      case .piece, nil: begin(.end)
      }
    }
  }
}
