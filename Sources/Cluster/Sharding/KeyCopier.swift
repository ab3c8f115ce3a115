package import TernEngine
internal import TernFormats

/// Writes keys as commands that set their whole values on another server, whatever it has there.
///
/// `RESTORE` copies a value of moderate size in one step. Larger ones are sent in parts, as servers refuse strings
/// above 512 MB and would stand still for long. A part that is lost does no harm, since the first one always begins
/// anew.
package struct KeyCopier {
  /// Encoded commands, and their number.
  package struct Commands: Sendable {
    package var bytes: [UInt8] = []
    package var count = 0
    /// The slot is on its way to the server, which takes a command for it only after `ASKING`.
    private let isAsking: Bool

    package init(isAsking: Bool = false) { self.isAsking = isAsking }

    package mutating func add(_ words: [[UInt8]]) {
      if isAsking { RESPCommand.encode([Array("ASKING".utf8)], into: &bytes) }
      RESPCommand.encode(words, into: &bytes)
      count += isAsking ? 2 : 1
    }
    mutating func add(_ name: String, _ key: [UInt8], _ rest: [[UInt8]] = []) { add([Array(name.utf8), key] + rest) }
  }

  /// Payloads above this size are sent in parts.
  package var restoreBytesMax = 32 << 20
  /// The target has another format of values (Redis before 7.0), or forbids RESTORE: every value is sent by its parts.
  package var avoidsRestore = false
  private static let partBytes = 1 << 20
  /// A script can pass about 8000 words to a command.
  package static let partWordsMax: Int = 4000
  private var writer = RDBWriter(options: .init(checksum: false, compression: false))

  package init() {}

  /// - Throws: why the value cannot be sent.
  package mutating func copy(_ key: [UInt8], _ entry: Entry, into commands: inout Commands) throws(Malformed) {
    let expiry = entry.expiry
    // Redis and Valkey have different payloads for fields that expire.
    // The payload of a module's value can be far larger than its memory.
    if !avoidsRestore, entry.type != .module, entry.nextFieldExpiry == nil, stringBytes(entry) <= restoreBytesMax {
      let payload = ValuePayload.encode(entry, with: &writer)
      if payload.count <= restoreBytesMax || entry.type == .stream {
        guard payload.count < 512 << 20 else {
          throw Malformed("the stream has more than 512 MB, the most that a server takes at once")
        }
        commands.add(
          "RESTORE", key,
          [Self.text(expiry ?? 0), payload, Array("REPLACE".utf8)] + (expiry == nil ? [] : [Array("ABSTTL".utf8)]))
        return
      }
    }
    try copyParts(key, entry, into: &commands)
    if let expiry { commands.add("PEXPIREAT", key, [Self.text(expiry)]) }
  }

  private func copyParts(_ key: [UInt8], _ entry: Entry, into commands: inout Commands) throws(Malformed) {
    commands.add("DEL", key)
    var part: [[UInt8]] = []
    var bytes = 0
    func flush(_ name: String) {
      if !part.isEmpty { commands.add(name, key, part) }
      part.removeAll(keepingCapacity: true)
      bytes = 0
    }
    func add(_ name: String, _ words: [UInt8]...) {
      part += words
      bytes += words.reduce(0) { $0 + $1.count + 16 }
      if bytes >= Self.partBytes || part.count >= Self.partWordsMax - 4 { flush(name) }
    }
    switch entry.type {
    case .string:
      switch entry.string {
      case .integer(let value): commands.add("SET", key, [Self.text(value)])
      case .bytes(let value):
        // An empty string exists, too.
        if value.isEmpty { commands.add("SET", key, [[]]) }
        for start in stride(from: 0, to: value.count, by: 16 << 20) {
          commands.add("APPEND", key, [Array(value[start..<min(start + 16 << 20, value.count)])])
        }
      case nil: break
      }
    case .list:
      entry.forEachElement { add("RPUSH", Array($0)) }
      flush("RPUSH")
    case .set:
      entry.forEachMember { add("SADD", Array($0)) }
      flush("SADD")
    case .sortedSet:
      entry.forEachScored { add("ZADD", DoubleText.with($1) { Array($0) }, Array($0)) }
      flush("ZADD")
    case .hash:
      var expiries: [(field: [UInt8], time: Int64)] = []
      entry.forEachField { field, value, expiry in
        add("HSET", Array(field), Array(value))
        if let expiry { expiries.append((Array(field), expiry)) }
      }
      flush("HSET")
      for (field, time) in expiries {
        commands.add("HPEXPIREAT", key, [Self.text(time), Array("FIELDS".utf8), Array("1".utf8), field])
      }
    case .module:
      guard let (type, root) = entry.moduleValue else { break }
      type.commands(root) { commands.add("\($0)", key, $1) }
    case .stream: throw Malformed("streams can only be copied with the RESTORE of Redis 7.0 or later, or of Valkey")
    }
  }

  private func stringBytes(_ entry: Entry) -> Int {
    if case .bytes(let value)? = entry.string { value.count } else { 0 }
  }

  private static func text(_ number: Int64) -> [UInt8] { Array(String(number).utf8) }
}
