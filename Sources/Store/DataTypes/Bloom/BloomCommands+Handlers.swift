internal import CTern
internal import TernEngine

/// The errors are RedisBloom's, also those without a code: libraries go by their words.
extension BloomCommands {
  /// How to create a filter. The defaults are constants, since a replica must make the same filter of the same command.
  private struct Options {
    var capacity: Int64 = 100
    var errorRate: Double = 0.01
    var expansion: Int64 = 2
    var isScaling: Bool = true
    var creates: Bool = true

    static var expansionMax: Int64 { 32_768 }

    @inline(never)
    func filter(_ call: Call, in heap: ValueHeap) throws(CommandError) -> BloomFilter {
      guard creates else { throw notFound }
      // The further layers share the other half of the rate.
      guard let layer = BloomFilter.Layer(capacity: UInt64(capacity), errorRate: isScaling ? errorRate / 2 : errorRate)
      else {
        throw CommandError("ERR could not create filter: it would need more than 1 GB")
      }
      return try create(BloomFilter.Header(isScaling: isScaling, expansion: UInt64(expansion)), [layer], call, in: heap)
    }
  }

  private static let notFound: CommandError = CommandError("ERR not found")

  /// A filter allocates memory as it fills, so one that could never fit is refused here, unless the command comes from
  /// a primary.
  private static func create(
    _ header: BloomFilter.Header, _ layers: [BloomFilter.Layer], _ call: Call, in heap: ValueHeap
  ) throws(CommandError) -> BloomFilter {
    let limit: Int = call.engine.settings.memory.bytesMax
    if limit > 0, layers.reduce(0, { $0 + $1.bits.byteCount }) > limit,
      call.session.gates.isDisjoint(with: [.primaryLink, .loader])
    {
      throw CommandError("OOM the filter would need more than 'maxmemory'.")
    }
    return BloomFilter(header, layers, in: heap)
  }

  private static func filter(_ call: Call) throws(CommandError) -> BloomFilter {
    guard let root: ValueBlock = try call.value(of: BloomFilter.self) else { throw notFound }
    return BloomFilter(root)
  }

  // MARK: writes

  static func reserve(_ call: Call) throws(CommandError) {
    guard call.count <= 7 else { throw .wrongArity(call.name) }
    var options: Options = Options()
    options.errorRate = try call.double(2, or: CommandError("ERR bad error rate"))
    guard options.errorRate > 0, options.errorRate < 1 else { throw CommandError("ERR (0 < error rate range < 1) ") }
    options.capacity = try call.integer(3, or: CommandError("ERR bad capacity"))
    guard options.capacity > 0 else { throw CommandError("ERR (capacity should be larger than 0)") }
    options.isScaling = !(4..<call.count).contains { call.is($0, "NONSCALING") }
    if let word: Int = (4..<call.count).first(where: { call.is($0, "EXPANSION") }) {
      guard word + 1 < call.count else { throw CommandError("ERR no expansion") }
      options.expansion = try call.integer(word + 1, or: CommandError("ERR bad expansion"))
      guard options.expansion >= 1 else { throw CommandError("ERR expansion should be greater or equal to 1") }
      guard options.expansion <= Options.expansionMax else {
        throw CommandError("ERR expansion must be at most \(Options.expansionMax)")
      }
      guard options.isScaling else { throw CommandError("Nonscaling filters cannot expand") }
    }
    try call.changeValue(of: BloomFilter.self) { (root, heap) throws(CommandError) in
      guard root == nil else { throw CommandError("ERR item exists") }
      return try options.filter(call, in: heap).root
    }
    call.reply.ok()
  }

  static func add(_ call: Call) throws(CommandError) {
    let item: ArgumentView = call.arguments[2]
    let hash: BloomFilter.Hash = BloomFilter.Hash(UnsafeRawBufferPointer(start: item.bytes, count: item.count))
    var isNew: Bool = false
    try call.changeValue(of: BloomFilter.self) { (root, heap) throws(CommandError) in
      var filter: BloomFilter = if let root { BloomFilter(root) } else { try Options().filter(call, in: heap) }
      isNew = try filter.insert(hash, in: heap)
      return isNew ? filter.root : nil
    }
    call.reply.boolean(isNew)
  }

  static func addMany(_ call: Call) throws(CommandError) { try add(call, from: 2, Options()) }

  static func insert(_ call: Call) throws(CommandError) {
    var options: Options = Options()
    var i: Int = 2
    while i < call.count, !call.is(i, "ITEMS") {
      if call.is(i, "NOCREATE") {
        options.creates = false
      } else if call.is(i, "NONSCALING") {
        options.isScaling = false
      } else {
        guard call.is(i, "CAPACITY") || call.is(i, "ERROR") || call.is(i, "EXPANSION") else {
          throw CommandError("Unknown argument received")
        }
        guard i + 1 < call.count else { throw .wrongArity(call.name) }
        if call.is(i, "CAPACITY") { options.capacity = try call.integer(i + 1, or: CommandError("Bad capacity")) }
        if call.is(i, "ERROR") { options.errorRate = try call.double(i + 1, or: CommandError("Bad error rate")) }
        if call.is(i, "EXPANSION") { options.expansion = try call.integer(i + 1, or: CommandError("Bad expansion")) }
        i += 1
      }
      i += 1
    }
    guard i + 1 < call.count else { throw .wrongArity(call.name) }
    guard options.capacity > 0, options.errorRate > 0, options.errorRate < 1,
      (1...Options.expansionMax).contains(options.expansion)
    else {
      throw CommandError("Bad argument received")
    }
    try add(call, from: i + 1, options)
  }

  /// A full filter ends the reply with an error. The items before it stay.
  private static func add(_ call: Call, from first: Int, _ options: Options) throws(CommandError) {
    var results: [Bool] = []
    var failure: CommandError?
    try call.changeValue(of: BloomFilter.self) { (root, heap) throws(CommandError) in
      var filter: BloomFilter = if let root { BloomFilter(root) } else { try options.filter(call, in: heap) }
      do throws(CommandError) {
        for i in first..<call.count { results.append(try filter.insert(BloomFilter.Hash(call[i].buffer), in: heap)) }
      } catch {
        failure = error
      }
      return results.contains(true) ? filter.root : nil
    }
    call.reply.array(results.count + (failure == nil ? 0 : 1))
    for isNew in results { call.reply.boolean(isNew) }
    if let failure { call.reply.error(failure) }
  }

  static func loadChunk(_ call: Call) throws(CommandError) {
    let cursor: Int = Int(try call.integer(2, or: CommandError("ERR Second argument must be numeric")))
    try call.changeValue(of: BloomFilter.self) { (root, heap) throws(CommandError) in
      guard var filter: BloomFilter = root.map(BloomFilter.init) else {
        guard cursor == 1 else { throw notFound }
        guard let (header, layers) = BloomFilter.parse(call[3].buffer) else { throw .badChunk }
        return try create(header, layers, call, in: heap).root
      }
      try filter.load(call[3].buffer, cursor: cursor, in: heap)
      return filter.root
    }
    call.reply.ok()
  }

  // MARK: reads

  /// As in RedisBloom, a value of another type has no items.
  private static func answer(_ call: Call) {
    let filter: BloomFilter? = (try? call.value(of: BloomFilter.self)).map(BloomFilter.init)
    for i in 2..<call.count { call.reply.boolean(filter?.contains(BloomFilter.Hash(call[i].buffer)) ?? false) }
  }

  static func exists(_ call: Call) throws(CommandError) { answer(call) }

  static func existMany(_ call: Call) throws(CommandError) {
    call.reply.array(call.count - 2)
    answer(call)
  }

  static func count(_ call: Call) throws(CommandError) {
    call.reply.integer(
      Int64(clamping: try call.value(of: BloomFilter.self).map { BloomFilter($0).header.itemCount } ?? 0))
  }

  static func info(_ call: Call) throws(CommandError) {
    guard call.count <= 3 else { throw .wrongArity(call.name) }
    let filter: BloomFilter = try filter(call)
    let header: BloomFilter.Header = filter.header
    let all: [(word: StaticString, name: StaticString, value: UInt64?)] = [
      ("CAPACITY", "Capacity", filter.layers.reduce(0) { $0 &+ $1.capacity }),
      // As RedisBloom counts it. MEMORY USAGE has the memory that is in use here.
      ("SIZE", "Size", UInt64(32 + 64 * header.layerCount + filter.fullBytes)),
      ("FILTERS", "Number of filters", UInt64(header.layerCount)),
      ("ITEMS", "Number of items inserted", header.itemCount),
      ("EXPANSION", "Expansion rate", header.isScaling ? header.expansion : nil),
    ]
    let fields = all.filter { call.count == 2 || call.is(2, $0.word) }
    guard !fields.isEmpty else { throw CommandError("Invalid information value") }
    let hasNames: Bool = call.count == 2 || call.reply.isRESP3
    if hasNames { call.reply.map(fields.count) } else { call.reply.array(1) }
    for (_, name, value) in fields {
      if hasNames { call.reply.simple(name) }
      if let value { call.reply.integer(Int64(clamping: value)) } else { call.reply.null() }
    }
  }

  static func debug(_ call: Call) throws(CommandError) {
    let filter: BloomFilter = try filter(call)
    call.reply.array(1 + filter.layers.count)
    call.reply.bulk("size:\(filter.header.itemCount)")
    for layer in filter.layers {
      let rate: String = String(unsafeUninitializedCapacity: 32) { text in
        text.withMemoryRebound(to: CChar.self) { Int(tern_format_short(layer.errorRate, $0.baseAddress)) }
      }
      call.reply.bulk(
        "bytes:\(layer.bits.byteCount) bits:\(layer.bitCount) hashes:\(layer.hashCount) hashwidth:64 "
          + "capacity:\(layer.capacity) size:\(layer.itemCount) ratio:\(rate)")
    }
  }

  static func scanDump(_ call: Call) throws(CommandError) {
    let filter: BloomFilter = try filter(call)
    let chunk = filter.chunk(at: Int(try call.integer(2, or: CommandError("Second argument must be numeric"))))
    call.reply.array(2)
    call.reply.integer(chunk?.cursor ?? 0)
    call.reply.bulk(chunk?.bytes ?? [])
  }
}
