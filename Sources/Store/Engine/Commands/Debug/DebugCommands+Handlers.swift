extension DebugCommands {
  private static let showsKeys: [StaticString] = [
    "OBJECT", "DIGEST-VALUE", "LISTPACK", "QUICKLIST", "SDSLEN", "HTSTATS", "HTSTATS-KEY",
  ]

  static func debug(_ call: Call) throws(CommandError) {
    if call.is(1, "HELP"), call.count == 2 { return help(call) }
    // DIGEST is left out: it compares the copies of members, whatever their role is.
    if Self.showsKeys.contains(where: { call.is(1, $0) }) { try call.showData() }
    if try inspect(call) { return }
    if try inspectTables(call) { return }
    if try change(call) { return }
    if try call.engine.delegate?.debug(call) == true { return }
    throw .subcommandSyntax(call)
  }

  /// The subcommands without side effects.
  private static func inspect(_ call: Call) throws(CommandError) -> Bool {
    if call.is(1, "DIGEST"), call.count == 2 {
      call.reply.simple(Hex.text(call.engine.datasetDigest()))
    } else if call.is(1, "DIGEST-VALUE"), call.count >= 2 {
      call.reply.array(call.count - 2)
      for i in 2..<call.count {
        var digest = DatasetDigest()
        if let entry = call.database.peek(call.key(i)) { digest.mixValue(of: entry) }
        call.reply.simple(Hex.text(digest.bytes))
      }
    } else if call.is(1, "OBJECT"), call.count >= 3 {
      guard let entry = call.database.peek(call.key(2)) else { throw .noSuchKey }
      call.reply.simple(describe(entry, clock: call.engine.hot.pointee.lruClock))
    } else if call.is(1, "LISTPACK"), call.count == 3 {
      guard let entry = call.database.peek(call.key(2)) else { throw .noSuchKey }
      guard "\(KeyCommands.encoding(entry))" == "listpack" else {
        throw CommandError("ERR Not a listpack encoded object.")
      }
      call.reply.simple("Listpack structure printed on stdout")
    } else if call.is(1, "STRINGMATCH-LEN"), call.count == 4 {
      let length = try call.integer(2, in: 0...(1 << 24), or: .notInteger)
      let text = (0..<Int(length)).map { _ in UInt8.random(in: 0..<128, using: &call.engine.random) }
      call.reply.integer(Glob.matches(call.bytes(3), text) ? 1 : 0)
    } else if call.is(1, "STRINGMATCH-TEST"), call.count == 2 {
      let text = (0..<32).map { _ in UInt8.random(in: 0..<128, using: &call.engine.random) }
      for _ in 0..<1000 {
        _ = Glob.matches((0..<32).map { _ in UInt8.random(in: 0..<128, using: &call.engine.random) }, text)
      }
      call.reply.simple("Apparently Redis did not crash: test passed")
    } else if call.is(1, "ERROR"), call.count == 3 {
      throw CommandError(call.text(2))
    } else if call.is(1, "PROTOCOL"), call.count == 3 {
      try DebugProtocol.reply(call)
    } else {
      return false
    }
    return true
  }

  /// The subcommands with side effects.
  private static func change(_ call: Call) throws(CommandError) -> Bool {
    if call.is(1, "SLEEP"), call.count == 3 {
      try sleep(call)
      return true
    }
    if call.is(1, "SET-ACTIVE-EXPIRE"), call.count == 3 {
      call.engine.settings.activeExpireEnabled = number(call, 2) != 0
    } else if call.is(1, "PAUSE-CRON"), call.count == 3 {
      call.engine.settings.isCronPaused = number(call, 2) != 0
    } else if call.is(1, "SET-SKIP-CHECKSUM-VALIDATION"), call.count == 3 {
      call.engine.settings.skipsChecksums = number(call, 2) != 0
    } else if call.is(1, "LOG"), call.count == 3 {
      call.engine.delegate?.report(.log(.warning, "DEBUG LOG: \(call.text(2))"))
    } else if call.is(1, "POPULATE"), call.count >= 3 {
      try populate(call)
    } else if call.is(1, "QUICKLIST-PACKED-THRESHOLD"), call.count == 3 {
      // Test suites set these, but Tern has no such settings.
      guard isMemory(call[2].buffer) else {
        throw CommandError("ERR argument must be a memory value bigger than 1 and smaller than 4gb")
      }
    } else if call.is(1, "SET-DISABLE-DENY-SCRIPTS"), call.count == 3 {
      call.engine.scripting.settings.allowsAllCommands = number(call, 2) != 0
    } else if call.is(1, "DICT-RESIZING"), call.count == 3 {
    } else if call.is(1, "JMAP"), call.count == 2 {
    } else if call.is(1, "REPLYBUFFER"), call.count == 4, call.is(2, "PEAK-RESET-TIME") || call.is(2, "RESIZING") {
      if call.is(2, "PEAK-RESET-TIME"), !call.is(3, "NEVER"), !call.is(3, "RESET") { _ = try call.integer(3) }
    } else if call.is(1, "AOF-FLUSH-SLEEP"), call.count == 3 {
    } else if call.is(1, "LEAK"), call.count == 3 {
      // The text is freed with the request, so leak checkers find nothing.
    } else {
      return false
    }
    call.reply.ok()
    return true
  }

  /// A number of bytes below 4 GB, with or without a unit.
  private static func isMemory(_ bytes: UnsafeRawBufferPointer) -> Bool {
    let digits = bytes.prefix { $0 >= 0x30 && $0 <= 0x39 }
    let unit = String(decoding: bytes.dropFirst(digits.count), as: UTF8.self).lowercased()
    let units: [String: Int64] = [
      "": 1, "b": 1, "k": 1000, "kb": 1 << 10, "m": 1_000_000, "mb": 1 << 20, "g": 1_000_000_000, "gb": 1 << 30,
    ]
    guard digits.count < 12, let factor = units[unit] else { return false }
    let value = digits.reduce(Int64(0)) { $0 * 10 + Int64($1 - 0x30) }
    return value.multipliedReportingOverflow(by: factor).partialValue < 4 << 30
  }

  /// As with C's atoi, a text without leading digits is 0.
  private static func number(_ call: Call, _ index: Int) -> Int {
    Int(call.text(index).prefix { $0.isASCII && ($0.isNumber || $0 == "-") }) ?? 0
  }

  private static func sleep(_ call: Call) throws(CommandError) {
    // As with C's strtod, an invalid number counts as 0.
    let seconds = Double(call.text(2)) ?? 0
    let microseconds = Int64(max(0, min(seconds.isNaN ? 0 : seconds, 1e9)) * 1e6)
    if microseconds > 0 {
      if call.engine.isInTransaction { try checkSleepWithinTransaction(call.engine, microseconds) }
      guard let debugSleep = call.engine.settings.debugSleep else {
        throw CommandError("ERR DEBUG SLEEP is not available here")
      }
      debugSleep(call.engine, call.session, microseconds)
    }
    if !call.session.gates.contains(.blocked) { call.reply.ok() }
  }

  /// A transaction may contain many sleeps, so their sum is limited.
  private static func checkSleepWithinTransaction(_ engine: Engine, _ microseconds: Int64) throws(CommandError) {
    guard engine.settings.sleepStandsStill else {
      throw CommandError("ERR DEBUG SLEEP isn't allowed for DENY BLOCKING client")
    }
    guard engine.stoodStillNanoseconds / 1000 + microseconds <= 10_000_000 else {
      throw CommandError("ERR DEBUG SLEEP may take 10 seconds in all within MULTI")
    }
  }

  /// Creates missing keys `prefix:0` … with values `value:0` …. As in Redis, they are not logged.
  private static func populate(_ call: Call) throws(CommandError) {
    try call.refuseOnMember("POPULATE", advice: "Write the keys with MSET or a script")
    let error = CommandError("ERR value is out of range, must be positive")
    guard call.count <= 5 else { throw .subcommandSyntax(call) }
    let count = try call.integer(2, or: error)
    let size = call.count == 5 ? try call.integer(4, or: error) : 0
    guard count >= 0, size >= 0, size <= call.engine.settings.bulkBytesMax else { throw error }
    let prefix = call.count > 3 ? call.bytes(3) : Array("key".utf8)
    let effects = call.engine.effects
    let wasSuspended = effects.isSuspended
    effects.isSuspended = true
    defer { effects.isSuspended = wasSuspended }
    let database = call.database
    for i in 0..<count {
      let key = prefix + Array(":\(i)".utf8)
      var value = Array("value:\(i)".utf8)
      if size > 0 {
        value = Array(value.prefix(Int(size))) + [UInt8](repeating: 0, count: max(0, Int(size) - value.count))
      }
      key.withUnsafeBytes { bytes in
        let view = database.key(bytes)
        guard database.peek(view) == nil else { return }
        value.withUnsafeBytes { database.setString(view, $0) }
      }
    }
  }

  // MARK: OBJECT

  private static func describe(_ entry: Entry, clock: UInt32) -> String {
    let encoding: String
    let references: Int
    switch entry.string {
    case .integer(let value):
      encoding = "int"
      // Redis shares the objects of small integers, and shows it with this count.
      references = (0..<10_000).contains(value) ? 2_147_483_647 : 1
    case .bytes(let bytes):
      encoding = bytes.count <= 44 && entry.layout != .inlineRaw ? "embstr" : "raw"
      references = 1
    case nil:
      encoding = "\(KeyCommands.encoding(entry))"
      references = 1
    }
    let address = String(UInt(bitPattern: entry.block), radix: 16)
    let idle = Int((clock &- entry.access) & 0x00ff_ffff)
    return
      "Value at:0x\(address) refcount:\(references) encoding:\(encoding) serializedlength:\(serializedCount(entry))"
      + " lru:\(entry.access) lru_seconds_idle:\(idle)"
  }

  /// The length in an RDB file, before compression. Source: https://rdb.fnordig.de/file_format.html#string-encoding
  private static func serializedCount(_ entry: Entry) -> Int {
    switch entry.string {
    case .integer(let value):
      if Int8(exactly: value) != nil { return 2 }
      if Int16(exactly: value) != nil { return 3 }
      if Int32(exactly: value) != nil { return 5 }
      return 1 + String(value).utf8.count
    case .bytes(let bytes): return bytes.count + (bytes.count < 64 ? 1 : bytes.count < 16384 ? 2 : 5)
    case nil: return 0
    }
  }

  private static func help(_ call: Call) {
    call.reply.help(
      "DEBUG",
      [
        ("CRASH-AND-RECOVER [<milliseconds>]", ["Ends the process as it is, and starts it again."]),
        ("DIGEST", ["A fingerprint of all data, equal for equal data."]),
        ("DIGEST-VALUE <key> [<key> ...]", ["A fingerprint of each key's value."]),
        ("ERROR <string>", ["An error reply with that text."]),
        ("DICT-RESIZING <0|1>", ["Accepted; tables grow and shrink by segments here."]),
        ("HTSTATS <dbid>", ["The size of a database's table."]),
        ("HTSTATS-KEY <key>", ["The size of the table that is the key's value."]),
        ("JMAP", ["Accepted; some test suites ask for it."]),
        ("LISTPACK <key>", ["Whether the key's value is one listpack."]),
        ("LOG <message>", ["Writes <message> to the log."]),
        ("OBJECT <key>", ["How the key's value is held."]),
        ("PANIC", ["Ends the process as a bug of the server would."]),
        ("PAUSE-CRON <0|1>", ["Stops the periodic work, or lets it go on."]),
        (
          "POPULATE <count> [<prefix>] [<size>]",
          ["Makes <count> string keys that are not there yet; replicas do not hear of it."]
        ),
        (
          "PROTOCOL <type>",
          [
            "A reply of that type: string, integer, double, bignum, null, array, set, map, attrib, push, verbatim,",
            "true, false.",
          ]
        ),
        ("QUICKLIST-PACKED-THRESHOLD <size>", ["Accepted; there are no plain nodes here."]),
        ("QUICKLIST <key>", ["Whether the key's value is a list in several pieces."]),
        ("REPLYBUFFER PEAK-RESET-TIME <NEVER|RESET|milliseconds>", ["Accepted; buffers are exchanged, not resized."]),
        ("REPLYBUFFER RESIZING <0|1>", ["Accepted."]),
        ("RESTART [<milliseconds>]", ["Saves what SHUTDOWN would, and starts the process again."]),
        ("SDSLEN <key>", ["The lengths of a key and of its string."]),
        ("SEGFAULT", ["Ends the process by an invalid access to memory."]),
        ("SET-ACTIVE-EXPIRE <0|1>", ["Whether expired keys are taken out before somebody asks for them."]),
        ("SET-SKIP-CHECKSUM-VALIDATION <0|1>", ["Whether RDB files are read without looking at their checksums."]),
        ("SLEEP <seconds>", ["Does nothing for so long. Decimals allowed."]),
        ("STRINGMATCH-LEN <length> <pattern>", ["Whether a random text of that length matches."]),
        ("STRINGMATCH-TEST", ["Matches random patterns against a random text."]),
      ])
  }
}
