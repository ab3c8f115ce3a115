internal import CTern

/// A Lua 5.1 interpreter as Redis's scripts see it. This comment is its whole interface; everything else in the module
/// is internal.
///
/// ```swift
/// // 1. Setup: libraries of the host's, once.
/// var lua = try LuaInterpreter.make()
/// let redis = try lua.makeTable()
/// try lua.setField(redis, "call", try lua.makeFunction { lua, arguments throws(LuaError) in
///   // The bytes of argument 1. Numbers are converted, and other types raise "bad argument #1 to 'call' …".
///   let key = try lua.string(arguments, 0)
///   guard key.count > 0 else { throw lua.fail("no key") }   // "user_script:3: no key"
///   return lua.give(arguments, try lua.makeString(key))     // how many results there are
/// })
/// try lua.setGlobal("redis", redis)
/// let keysName = try lua.inputName("KEYS")
/// try lua.finishSetup()                                     // from now on scripts cannot change globals or libraries
///
/// // 2. Scripts: compiled once, run any number of times, released.
/// let script = try lua.compile(text, name: "@user_script")  // throws .raised; `errorText()` has the message
///
/// // 3. A run.
/// lua.setInput(keysName, try lua.makeTable(list: keys))     // a global until the run ends
/// do throws(LuaError) {
///   let results = try lua.run(script)                       // or `call(lua[reference], arguments)` for any function
///   … lua.getField(results.first, "ok"), lua.next(table, after: position) …
/// } catch { … lua.errorValue, lua.errorText() … }
/// lua.finishRun()                                           // every value of the run is gone
/// ```
///
/// **Values** are plain 8-byte words (`LuaValue`). Those that name objects are valid until `finishRun`; a
/// `LuaReference` keeps one for longer (`keep`, `release`). Garbage is only collected while Lua code runs. So a host
/// function may hold values and bytes in Swift variables as long as it does not call back into Lua; what it needs after
/// such a call has to be in its arguments, a kept reference or a reachable table.
///
/// **Errors.** `LuaError.raised` is Lua's own kind, which pcall catches: `fail` (a text with a position), `raise` (any
/// value), `badArgument`. `.stopped` and `.outOfMemory` end the script whatever it does.
///
/// **Limits** are in `LuaSettings`. `stepsLeft` may be set before each run. `stopFlag` ends a script from any thread;
/// `onPause` is called every 65 536 steps, for time limits. If it answers `.suspend`, `run` throws `.suspended` as soon
/// as the script is not within a comparison of table.sort, a function for gsub or a metamethod. Nothing is lost then:
/// `resume` goes on with the same run, whenever the host likes. Until then, only `finishRun` may be called, which gives
/// it up.
///
/// One thread at a time may use it. It holds no Swift object that a script could reach, so nothing here is reference
/// counted.
///
/// ```
/// text ─ Lexer ─ Compiler ─ CompiledFunction ─ Verifier ─ Loader ─▸ prototypes in the heap
/// prototypes in the heap ─ Run ─▸ values in registers
/// ```
///
/// Implementation notes: the state is one flat struct, so that the run loop finds each field at a fixed offset, without
/// reference counts or exclusivity checks. Methods are `mutating` even if they change nothing: Swift 6.3 copies the
/// whole struct to the stack for a call of any other method that is not inlined. Code that only reads the heap belongs
/// to `Cage`, which is one word.
package struct LuaInterpreter: ~Copyable {
  let cage: Cage
  let cageSize: Int
  var settings: LuaSettings

  /// See `LuaSettings`. Existing values stay if the limit becomes lower.
  package var memoryLimit: Int {
    get { settings.memoryLimit }
    set { settings.memoryLimit = newValue }
  }

  // MARK: heap (see Heap.swift)

  /// The free stretch that objects are cut from.
  var bump: UInt32 = 0
  var bumpEnd: UInt32 = 0
  /// The stretch is a hole that the collector left; beyond `heapTop` there is fresh memory.
  var isInHole = false
  var heapTop: UInt32 = 0
  let heapStart: UInt32
  /// Everything below stays for good: the libraries.
  var libraryEnd: UInt32 = 0
  /// Everything below this offset outlives the run: libraries, compiled scripts, and kept values.
  var watermark: UInt32 = 0
  /// An object below the watermark names one above: the run's memory cannot be dropped whole.
  var hasEscaped = false
  var committed: UInt32 = 0
  /// How many bytes may still be taken before garbage is worth collecting. Counted when a stretch is taken, not for
  /// each object.
  var allowance = 0
  /// Free stretches, each with the offset of the next stretch in its second word.
  var holes = Holes()
  /// Those below the watermark: for what outlives runs.
  var tenuredHoles = Holes()
  var reuse: HoleReuse = HoleReuse()
  /// How much was added below the watermark since it was last collected.
  var tenuredSinceCollection = 0
  var tenuredInUse = 0
  var gray: UInt32 = 0
  /// While the collector marks: objects below are not looked at.
  var markFloor: UInt32 = 0
  /// How often garbage was collected, for tests.
  package internal(set) var collections = 0
  /// For tests: collects after each so many steps, whether it is worth it or not.
  package var collectsEvery = 0

  // MARK: running

  /// The frame of the function that runs.
  var frames: UnsafeMutablePointer<Frame>
  let registers: Registers
  /// How far registers have been used; those beyond are nil. Grows by doubling, up to `registersMax`.
  var registersEnd: Registers
  /// The end of a list whose length is only known at run time: `f(g())`, `return ...`.
  var top: Registers
  /// Calls and backward jumps until `checkpoint`.
  var steps = 0
  var stepsHeld = 0
  var wantsCollection = false
  /// How many steps the next run may take: calls, rounds of loops, and what library functions go over.
  package var stepsLeft = Int.max
  /// Ends the running script from any thread.
  package let stopFlag = LuaStopFlag()
  /// Called every 65 536 steps, which take a fraction of a millisecond.
  package var onPause: (() -> LuaPause)?
  /// Runs inside of runs: metamethods, comparisons of sort, pcall. Each takes some of the host's stack.
  var depth = 0
  var openUpvalues: UInt32 = 0
  /// The last error: any value, usually a text.
  package internal(set) var errorValue = LuaValue.none
  /// Where the current error was raised: the instruction and the function.
  var errorOrigin = (pc: UInt32(0), function: LuaValue.none)
  /// The missing part of the last error's text.
  var pendingError = PendingError.complete

  // MARK: coroutines

  /// The coroutine that runs; 0 for the main program.
  var coroutine: UInt32 = 0
  /// The slot of the native function that an instruction has called directly. Only such a call can transfer
  /// (Transfers.swift).
  var directSlot: Registers
  var transfer = Transfer()
  /// Calls any other function: see `passOn`.
  var passingOn = LuaValue.none
  /// The interrupted run. `pc` is 0 without one.
  var suspension: Suspension

  // MARK: names and functions

  var globals = LuaValue.none
  /// Until `finishSetup`.
  var isSettingUp = true
  /// "__index" … as strings.
  var eventNames: [LuaValue] = []
  /// The results of `type`.
  var typeNames: [LuaValue] = []
  var stringMetatable: UInt32 = 0
  var emptyNodes: UInt32 = 0
  var names = InternedStrings()
  var hostFunctions: [HostFunction] = []
  /// The values of `LuaReference`s.
  var kept: [LuaValue] = []
  var freeReferences: [Int32] = []
  /// Functions that outlive the run, to which it gave an environment: with the prototype they had.
  var changedClosures: [(closure: UInt32, prototype: UInt32)] = []
  /// The globals of `inputName`, which are cleared at the run's end.
  var inputs: [InputGlobal] = []
  /// For numbers on their way to a text, and other things of at most `scratchSize` bytes.
  let scratch: UnsafeMutableRawPointer = .allocate(byteCount: scratchSize, alignment: 16)
  /// The captures of the pattern that is being matched.
  let captures: UnsafeMutablePointer<Matcher.Capture> = .allocate(capacity: Matcher.capturesMax)
  /// See `takeBuffer`.
  var buffer: [UInt8] = []
  var random = Random48()
  var json = JSONSettings()
  /// Empty arrays that cjson reuses, so that short documents need no allocation.
  var spareJSON: (reading: [JSONReader.Container], writing: [JSONWriter.Table]) = ([], [])
  /// During marking: tables with weak keys or values.
  var weakTables: [UInt32] = []

  /// A call moves on by one register at least, and has two frames at most.
  static let registersMax = 200_000
  static let registersAtFirst = 32
  static let depthMax = 190
  static let stepsPerSlice = 1 << 16
  static let scratchSize = 544

  static let framesStart: UInt32 = 64 << 10
  private static let registersStart = framesStart + UInt32((registersMax + 256) * 2 * MemoryLayout<Frame>.stride)
  private static let heapStart =
    (registersStart + UInt32((registersMax + 512) * MemoryLayout<Value>.stride) + 0xFFFF) & ~0xFFFF
  private static let committedAtFirst = heapStart + (1 << 20)

  /// Throws if the process may not reserve at least 32 MB of address space. (Not an initializer: Swift 6.3 has none
  /// that can fail halfway for a type that cannot be copied.)
  package static func make(_ settings: LuaSettings = LuaSettings()) throws(LuaSetupError) -> LuaInterpreter {
    guard let (cage, size) = Cage.reserve(sizeMax: settings.addressSpace) else {
      throw LuaSetupError("cannot reserve address space for scripts (32 MB at least)")
    }
    guard cage.commit(framesStart, Int(committedAtFirst - framesStart)) else {
      cage.release(size)
      throw LuaSetupError("no memory for the script interpreter")
    }
    var interpreter = LuaInterpreter(cage, size, settings)
    // Swift 6.2 does not allow this in the initializer of a noncopyable type.
    interpreter.clearRegisters()
    do throws(LuaError) {
      try interpreter.openLibraries()
      try interpreter.openDataLibraries()
    } catch { throw LuaSetupError("no memory for the script libraries") }
    interpreter.tenure()
    interpreter.libraryEnd = interpreter.watermark
    return interpreter
  }

  private init(_ cage: Cage, _ size: Int, _ settings: LuaSettings) {
    self.cage = cage
    cageSize = size
    self.settings = settings
    heapStart = LuaInterpreter.heapStart
    committed = LuaInterpreter.committedAtFirst
    frames = cage.at(LuaInterpreter.framesStart)
    registers = cage.at(LuaInterpreter.registersStart)
    registersEnd = registers
    top = registers
    directSlot = registers
    suspension = Suspension(pc: 0, r: registers, k: registers, base: registers, framesBefore: frames)
    bump = heapStart
    heapTop = heapStart
    watermark = heapStart
    libraryEnd = heapStart
    bumpEnd = committed
  }

  deinit {
    cage.release(cageSize)
    scratch.deallocate()
    captures.deallocate()
    names.destroy()
  }

  /// No register may name an object that is gone.
  @inline(__always)
  mutating func clearRegisters() {
    let end: Registers = registers + LuaInterpreter.registersAtFirst
    // With a constant count, these are a few wide stores.
    registers.update(repeating: .none, count: LuaInterpreter.registersAtFirst)
    if registersEnd > end { end.update(repeating: .none, count: registersEnd - end) }
    registersEnd = end
  }
}
