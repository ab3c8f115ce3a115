/// An argument of a command that is a key, found by the command's key specs.
package struct KeyReference: Equatable {
  /// The index of the argument. The command's name has index 0.
  package var index: Int
  package var flags: KeySpec.Flags

  /// Finds all keys of a command with a valid number of arguments. Keys that no spec describes (`unknown`,
  /// `incomplete`) are omitted. Returns none if an argument is missing where there must be a key.
  package static func find(_ spec: CommandSpec, _ arguments: UnsafePointer<ArgumentView>, _ count: Int)
    -> [KeyReference]
  {
    switch "\(spec.name)" {
    case "MIGRATE": return keysOfMigrate(spec, arguments, count)
    case "SORT": return keysOfSort(spec, arguments, count)
    case "GEORADIUS": return keysOfRadius(spec, arguments, count, options: 6)
    case "GEORADIUSBYMEMBER": return keysOfRadius(spec, arguments, count, options: 5)
    case "XREAD", "XREADGROUP": return keysOfStreams(spec, arguments, count)
    default: break
    }
    var found: [KeyReference] = []
    for key in spec.keys where !key.flags.contains(.notKey) {
      guard let first = key.begin.position(arguments, count) else {
        // PFMERGE can have no sources. Redis then finds no keys at all, so any user may write to the target.
        if case .index = key.begin, found.isEmpty { return [] }
        continue
      }
      var flags = key.flags
      flags.subtract([.incomplete, .variableFlags])
      if key.flags.contains(.variableFlags) { flags = sharpened(flags, spec, arguments, count) }
      let positions = key.find.positions(from: first, arguments, count)
      if case .keyCount = key.find, positions.isEmpty { return [] }
      found += positions.map { KeyReference(index: $0, flags: flags) }
    }
    return found
  }

  /// The flags for this particular call, where the spec covers all calls.
  private static func sharpened(
    _ flags: KeySpec.Flags, _ spec: CommandSpec, _ arguments: UnsafePointer<ArgumentView>, _ count: Int
  ) -> KeySpec.Flags {
    switch "\(spec.name)" {
    case "SET":
      (3..<max(3, count)).contains { arguments[$0].is("GET") || asksForValue(arguments[$0]) }
        ? flags : [.overwrite, .update]
    case "DELEX": count > 2 ? flags : [.remove, .delete]
    case "BITFIELD": isBitfieldReading(arguments, count) ? [.readOnly, .access] : flags
    default: flags
    }
  }
}

extension KeyReference {
  /// Whether the argument is a condition on the present value.
  private static func asksForValue(_ argument: ArgumentView) -> Bool {
    argument.is("IFEQ") || argument.is("IFNE") || argument.is("IFDEQ") || argument.is("IFDNE")
  }

  /// Options of MIGRATE and SORT whose arguments may look like keywords, with the number of these arguments.
  private static func skipped(_ argument: ArgumentView) -> Int {
    if argument.is("AUTH") || argument.is("GET") || argument.is("BY") { return 1 }
    return argument.is("AUTH2") || argument.is("LIMIT") ? 2 : 0
  }

  /// The single key, or the keys after KEYS if it is empty.
  private static func keysOfMigrate(_ spec: CommandSpec, _ arguments: UnsafePointer<ArgumentView>, _ count: Int)
    -> [KeyReference]
  {
    guard count > 3, let first = spec.keys.first else { return [] }
    var i = 6
    while i < count {
      if arguments[i].is("KEYS") {
        // MIGRATE refuses a call that has both.
        return arguments[3].count > 0
          ? [] : (i + 1..<max(i + 1, count)).map { KeyReference(index: $0, flags: first.flags) }
      }
      i += 1 + skipped(arguments[i])
    }
    return [KeyReference(index: 3, flags: first.flags)]
  }

  /// The key, and the destination after the last STORE.
  private static func keysOfSort(_ spec: CommandSpec, _ arguments: UnsafePointer<ArgumentView>, _ count: Int)
    -> [KeyReference]
  {
    guard count > 1, let source = spec.keys.first, let target = spec.keys.last else { return [] }
    var store: Int?
    var i = 2
    while i < count {
      if arguments[i].is("STORE"), i + 1 < count {
        // The destination can have the name of an option.
        store = i + 1
        i += 2
      } else {
        i += 1 + skipped(arguments[i])
      }
    }
    let key = KeyReference(index: 1, flags: source.flags)
    return store.map { [key, KeyReference(index: $0, flags: target.flags)] } ?? [key]
  }

  /// The key, and the destination after the last STORE or STOREDIST. Earlier ones have no effect.
  private static func keysOfRadius(
    _ spec: CommandSpec, _ arguments: UnsafePointer<ArgumentView>, _ count: Int, options: Int
  ) -> [KeyReference] {
    guard count > 1, let source = spec.keys.first, let target = spec.keys.last else { return [] }
    var store: Int?
    var i = options
    while i + 1 < count {
      let isStore = arguments[i].is("STORE") || arguments[i].is("STOREDIST")
      if isStore { store = i + 1 }
      i += isStore ? 2 : 1
    }
    let key = KeyReference(index: 1, flags: source.flags)
    return store.map { [key, KeyReference(index: $0, flags: target.flags)] } ?? [key]
  }

  /// The keys after STREAMS. A group or a consumer can be called STREAMS, too.
  private static func keysOfStreams(_ spec: CommandSpec, _ arguments: UnsafePointer<ArgumentView>, _ count: Int)
    -> [KeyReference]
  {
    guard let streams = spec.keys.first else { return [] }
    var i = 1
    while i + 1 < count, !arguments[i].is("STREAMS") {
      let hasValue = arguments[i].is("COUNT") || arguments[i].is("BLOCK") || arguments[i].is("CLAIM")
      i += arguments[i].is("GROUP") ? 3 : hasValue ? 2 : 1
    }
    // A call without STREAMS fails, but Redis reports keys for it.
    guard let first = i + 1 < count ? i + 1 : streams.begin.position(arguments, count) else { return [] }
    return streams.find.positions(from: first, arguments, count).map { KeyReference(index: $0, flags: streams.flags) }
  }

  /// Whether all operations of a BITFIELD are GETs. Invalid operations count as writes.
  fileprivate static func isBitfieldReading(_ arguments: UnsafePointer<ArgumentView>, _ count: Int) -> Bool {
    var i = 2
    while i < count {
      if arguments[i].is("GET"), i + 2 < count {
        i += 3
      } else if arguments[i].is("OVERFLOW"), i + 1 < count {
        i += 2
      } else {
        return false
      }
    }
    return true
  }
}

extension ArgumentView {
  /// Whether the argument equals `word`, which is given in upper case. Ignores case.
  func `is`(_ word: StaticString) -> Bool {
    guard count == word.utf8CodeUnitCount else { return false }
    for i in 0..<count where uppercased(bytes.load(fromByteOffset: i, as: UInt8.self)) != word.utf8Start[i] {
      return false
    }
    return true
  }
}

extension KeySpec.Begin {
  func position(_ arguments: UnsafePointer<ArgumentView>, _ count: Int) -> Int? {
    switch self {
    case .index(let index): return index < count ? index : nil
    case .keyword(let word, let startFrom):
      // A negative start counts from the end, and searches backwards.
      let start = startFrom < 0 ? count + startFrom : startFrom
      guard start >= 1, start < count else { return nil }
      let hit =
        startFrom < 0
        ? (1...start).reversed().first { arguments[$0].is(word) } : (start..<count).first { arguments[$0].is(word) }
      guard let hit, hit + 1 < count else { return nil }
      return hit + 1
    case .unknown: return nil
    }
  }
}

extension KeySpec.Find {
  func positions(from first: Int, _ arguments: UnsafePointer<ArgumentView>, _ count: Int) -> [Int] {
    switch self {
    case .range(let last, let step, let limit):
      guard step > 0 else { return [] }
      // Counted from the end; only the first half, third … of the arguments if there is a limit.
      let end = last >= 0 ? first + last : limit <= 1 ? count + last : first + (count - first) / limit + last
      return end < first ? [] : Array(stride(from: first, through: min(end, count - 1), by: step))
    case .keyCount(let at, let offset, let step):
      guard step > 0, first + at < count, let keys = Decimal.parse(arguments[first + at].buffer), keys > 0 else {
        return []
      }
      let start = first + offset
      guard start < count, keys <= (count - start + step - 1) / step else { return [] }
      return (0..<Int(keys)).map { start + $0 * step }
    case .unknown: return []
    }
  }
}
