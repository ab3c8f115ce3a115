/// Reusable buffers for executing a batch of commands.
final class Round {
  static let commandsMax = 64
  static let argumentsMax = 1024

  struct Parsed {
    var input: UnsafeMutablePointer<Engine.Input>
    var first: Int
    var count: Int
    /// An offset in the input.
    var end: Int
    var hash: UInt64
    var record: UnsafeMutablePointer<CommandRecord>?
    /// The key's bucket, until a command changes the table; nil without a key, or in an empty table.
    var bucket: Block?

    /// After a command that did not take the fast path: the size of the session's replies. It is stored in the
    /// field `hash`.
    var replyEnd: Int? {
      get { Int(exactly: hash) }
      set { hash = newValue.map { UInt64(truncatingIfNeeded: $0) } ?? .max }
    }
  }

  let commands = UnsafeMutablePointer<Parsed>.allocate(capacity: Round.commandsMax)
  let arguments = UnsafeMutablePointer<ArgumentView>.allocate(capacity: Round.argumentsMax)
  let members = UnsafeMutablePointer<Member>.allocate(capacity: Round.commandsMax)
  /// The time of those commands in the present round that were measured individually.
  @exclusivity(unchecked) var timedNanoseconds: Int64 = 0
  /// The error of the primary's last failed command.
  var streamFailure: String = ""
  /// When the present measured command began.
  @exclusivity(unchecked) var startedAt: Int64 = 0
  /// The last reading of the clock: at the start of the round, or at the end of a measured script.
  @exclusivity(unchecked) var lastReading: Int64 = 0
  /// See `Engine.standStill`.
  @exclusivity(unchecked) var owedNanoseconds: Int64 = 0
  /// The same for all commands of the present unit.
  var stoodStillNanoseconds: Int64 = 0
  /// The time of a script's commands since the script last checked whether to continue.
  @exclusivity(unchecked) var scriptedNanoseconds: Int64 = 0

  func destroy() {
    commands.deallocate()
    arguments.deallocate()
    members.deallocate()
  }
}

/// The command that was looked up last. In a pipeline, the next one is usually the same.
private struct RepeatedName {
  /// The bytes of the name and their number, which is 1 to 8, or 0 at first.
  private var word: UInt64 = 0
  private var count = 0
  private var record: UnsafeMutablePointer<CommandRecord>?

  /// The command with this name, which is the first of the arguments.
  @inline(__always)
  mutating func record(_ name: ArgumentView, of arguments: Int, in table: CommandTable) -> UnsafeMutablePointer<
    CommandRecord
  >? {
    // Another argument follows the name, so at least eight bytes can be read.
    guard arguments > 1, UInt(bitPattern: name.count &- 1) < 8 else { return Self.find(name, in: table) }
    let word = load8(name.bytes, 0) &<< UInt64(truncatingIfNeeded: 64 &- name.count &* 8)
    if word != self.word || name.count != count {
      (self.word, count, record) = (word, name.count, Self.find(name, in: table))
    }
    return record
  }

  @inline(never)
  private static func find(_ name: ArgumentView, in table: CommandTable) -> UnsafeMutablePointer<CommandRecord>? {
    table.find(name.bytes, name.count)
  }
}

extension Engine {
  package typealias Input = SessionInput

  /// Executes the complete requests in `input`, and writes the replies to the session's buffer. Returns the number of
  /// consumed bytes. Pass the rest again with more input, once there are `session.neededBytes`. Afterwards the driver
  /// checks `session.gates` for `blocked` (stop until the session is among `resumed`) and `closing` (send the output,
  /// then close).
  package func execute(_ session: Session, _ input: UnsafeRawBufferPointer, now: Int64, isTimed: Bool = false) -> Int {
    var one = Input(session, input.baseAddress ?? emptyBytes, input.count, isTimed: isTimed)
    return withUnsafeMutablePointer(to: &one) {
      execute(UnsafeMutableBufferPointer(start: $0, count: 1), now: now)
      return $0.pointee.consumed
    }
  }

  /// Executes the input of several sessions in order.
  ///
  /// Commands run in rounds of up to 64. All of them are parsed and hashed, and the directories of their keys are
  /// prefetched. Then each bucket and each entry is prefetched, and finally the commands run. If the data exceed the
  /// cache, this hides most of the memory latency. A round continues with the next session's input, so it is as long
  /// without pipelining.
  package func execute(_ inputs: UnsafeMutableBufferPointer<Input>, now: Int64) {
    setTime(now)
    guard let first = inputs.baseAddress else { return }
    for i in 0..<inputs.count {
      let session = first[i].session.hot
      session.pointee.lastInteraction = now
      session.pointee.committedBytes = 0
      first[i].initialGates = session.pointee.gates
      first[i].replyStart = first[i].session.reply.count
      // Relative to the present output. Replies that are held for durability must not block the next command.
      first[i].replyCountMax = first[i].replyStart &+ hot.pointee.timeSliceReplyBytesMax
    }
    var next = 0
    while next < inputs.count {
      let input = first + next
      let session = input.pointee.session
      guard input.pointee.consumed < input.pointee.count, !input.pointee.isFull,
        session.gates.isDisjoint(with: [.blocked, .closing])
      else {
        next += 1
        continue
      }
      if Self.isRegular(input) {
        let (reached, isIrregular) = executeRound(first, next, inputs.count)
        next = reached
        // The request may be complete, but too long for a round, or in a form that only the other parser supports.
        guard isIrregular else { continue }
      }
      if !executeIrregular(first + next) { next += 1 }
    }
    var consumed = 0
    for i in 0..<inputs.count {
      let session = first[i].session.hot
      let isWhole = first[i].consumed > 0 && first[i].consumed == first[i].count
      if first[i].isFull || isWhole && !session.pointee.hasPartial { session.pointee.neededBytes = 0 }
      if session.pointee.gates.contains(.closing) { first[i].consumed = first[i].count }
      consumed &+= first[i].consumed
    }
    hot.pointee.consumedBytes = consumed
  }

  /// A request in the usual array format begins there.
  @inline(__always)
  private static func isRegular(_ input: UnsafeMutablePointer<Input>) -> Bool {
    let at = input.pointee.consumed
    return at < input.pointee.count && !input.pointee.session.hot.pointee.hasPartial
      && input.pointee.bytes.load(fromByteOffset: at, as: UInt8.self) == UInt8(ascii: "*")
  }

  /// Executes a request that does not fit into a round. Returns false if it is incomplete, or must not be executed.
  private func executeIrregular(_ input: UnsafeMutablePointer<Input>) -> Bool {
    let session = input.pointee.session
    let at = input.pointee.consumed
    guard at < input.pointee.count, session.gates.isDisjoint(with: [.blocked, .closing]) else { return false }
    let rest = UnsafeRawBufferPointer(start: input.pointee.bytes + at, count: input.pointee.count - at)
    if session.gates.contains(.deferring), !Routing.beginsWithWholeRequest(rest, limits: requestLimits(session)) {
      return false
    }
    round.timedNanoseconds = 0
    if session.skipsInput { input.pointee.hasSkippedBytes = true }
    let consumed = executeIrregular(session, rest)
    if consumed > 0 { input.pointee.spend(round.timedNanoseconds) }
    input.pointee.consumed += consumed
    if session.reply.count > input.pointee.replyCountMax { input.pointee.isFull = true }
    if consumed > 0, session.gates.contains(.primaryLink), !session.gates.contains(.inMulti) {
      session.committedBytes = input.pointee.consumed
    }
    return consumed > 0
  }

  /// Executes a round of requests, from the input at `start` on. Returns the input at which it ended, and whether that
  /// input continues with a request that is incomplete, malformed or too long for a round.
  @inline(never)
  private func executeRound(_ inputs: UnsafeMutablePointer<Input>, _ start: Int, _ end: Int) -> (Int, Bool) {
    let arguments = round.arguments
    let commands = round.commands
    var commandCount = 0
    var argumentCount = 0
    var index = start
    var isIrregular = false
    var lastName = RepeatedName()

    fill: while index < end {
      let input = inputs + index
      guard Self.isRegular(input), input.pointee.session.gates.isDisjoint(with: [.blocked, .closing]) else { break }
      let base = input.pointee.bytes
      let count = input.pointee.count
      let keys = tables[input.pointee.session.databaseIndex]
      let limits = requestLimits(input.pointee.session)
      let firstCommand = commandCount
      var position = input.pointee.consumed
      while position < count {
        guard commandCount < Round.commandsMax, base.load(fromByteOffset: position, as: UInt8.self) == UInt8(ascii: "*")
        else {
          break fill
        }
        let parsed = RequestParser.parse(
          base, position, count, into: arguments + argumentCount, capacity: Round.argumentsMax &- argumentCount,
          limits: limits)
        guard parsed.next > 0 else {
          // The round has no space left for the arguments, so they belong to the next one.
          isIrregular = !(parsed.next == RequestParser.noRoom && commandCount > 0)
          break fill
        }
        position = parsed.next
        if parsed.count == 0 {
          // An empty request. Its bytes count for the command before it.
          if commandCount > firstCommand {
            commands[commandCount &- 1].end = position
          } else {
            input.pointee.consumed = position
          }
          continue
        }
        var hash: UInt64 = 0
        if parsed.count > 1 {
          let key = arguments[argumentCount &+ 1]
          hash = keys.hash(key.bytes, key.count)
          keys.prefetchDirectory(hash)
        }
        commands[commandCount] = Round.Parsed(
          input: input, first: argumentCount, count: parsed.count, end: position, hash: hash,
          record: lastName.record(arguments[argumentCount], of: parsed.count, in: table), bucket: nil)
        commandCount &+= 1
        argumentCount &+= parsed.count
      }
      index &+= 1
    }

    if commandCount > 1 { prefetch(commandCount) }

    let started = monotonicNanoseconds()
    round.lastReading = started
    round.timedNanoseconds = 0
    var direct: Int64 = 0
    var i = 0
    while i < commandCount {
      let input = commands[i].input
      // Retained once for all requests, as reference counting takes as long as a short command.
      let session = input.pointee.session
      let (first, consumedBefore, repliedBefore): (Int, Int, Int) = (i, input.pointee.consumed, session.reply.count)
      repeat {
        let command = commands + i
        i &+= 1
        // The session was blocked or closed, so its further requests are not executed. A request that was answered
        // during a script is complete.
        if input.pointee.isFull || !session.gates.isDisjoint(with: [.blocked, .closing])
          || command.pointee.end <= input.pointee.consumed
        {
          command.pointee.record = nil
          command.pointee.replyEnd = nil
          continue
        }
        if dispatch(
          session, command.pointee.record, arguments + command.pointee.first, command.pointee.count,
          command.pointee.hash)
        {
          direct &+= 1
        } else {
          command.pointee.record = nil
          command.pointee.replyEnd = session.reply.count
          if round.timedNanoseconds > input.pointee.nanosecondsLeft { input.pointee.isFull = true }
        }
        input.pointee.consumed = command.pointee.end
        if session.reply.count > input.pointee.replyCountMax { input.pointee.isFull = true }
        if session.gates.contains(.primaryLink), !session.gates.contains(.inMulti) {
          session.committedBytes = command.pointee.end
        }
      } while i < commandCount && commands[i].input == input
      if max(input.pointee.consumed &- consumedBefore, session.reply.count &- repliedBefore)
        >= hot.pointee.largeBytesMin
      {
        noteLarge(first..<i, of: session, repliesFrom: repliedBefore)
      }
    }
    let elapsed: Int64 = direct > 0 ? max(0, monotonicNanoseconds() &- started &- round.timedNanoseconds) : 0
    if direct > 0 { noteRound(commandCount, nanosecondsEach: elapsed / direct) }
    // Only the last input of a round continues in the next.
    if commandCount > 0 { commands[commandCount &- 1].input.pointee.spend(elapsed &+ round.timedNanoseconds) }
    return (index, isIrregular)
  }

  /// Fast commands are not measured individually, since reading the clock twice takes as long as one of them. The time
  /// of the round, without individually measured commands, is divided among them.
  @inline(__always)
  private func noteRound(_ count: Int, nanosecondsEach share: Int64) {
    var i = 0
    while i < count {
      let record = round.commands[i].record
      let first = i
      repeat { i &+= 1 } while i < count && round.commands[i].record == record
      record?.pointee.noteTime(share, calls: i &- first, inHistogram: hot.pointee.tracksLatency)
    }
  }

  @inline(__always)
  private func requestLimits(_ session: Session) -> RequestParser.Limits {
    if session.gates.contains(.unauthenticated) { return .unauthenticated }
    // Requests from the primary were accepted under its own limit. Refusing one here would prevent any sync.
    let isTrusted = !session.gates.isDisjoint(with: [.primaryLink, .loader])
    return .authenticated(bulkBytes: isTrusted ? Engine.valueBytesMax : hot.pointee.bulkBytesMax)
  }

  // MARK: commands outside a round

  /// Handles inline commands, requests with many arguments, incomplete and malformed ones. Returns the number of
  /// consumed bytes, or 0.
  func executeIrregular(_ session: Session, _ input: UnsafeRawBufferPointer) -> Int {
    guard let base = input.baseAddress else { return 0 }
    if session.partial == nil, base.load(as: UInt8.self) != UInt8(ascii: "*") { return executeInline(session, input) }
    // Taken out of the session, since appending through a second reference would copy the arguments each time.
    var partial = session.partial ?? PartialRequest()
    session.partial = nil
    let limits = requestLimits(session)
    // Another member has applied its own limit.
    let room: WriteLimit =
      session.origin == nil && session.gates.isDisjoint(with: [.primaryLink, .loader])
      ? memory.writeLimit : WriteLimit()
    switch partial.resume(
      input, limits: limits, bulkBytesMax: max(hot.pointee.bulkBytesMax, limits.bulkBytes), room: room)
    {
    case .skipped(let consumed, let error):
      session.neededBytes = 0
      if let error {
        reject(session, nil, error)
        endCommandOfSkippedReply(session, wasSkipped: session.gates.contains(.replySkipped))
      } else {
        session.partial = partial
      }
      return consumed
    case .failed(let reason):
      protocolError(session, reason)
      return input.count
    case .needs(let bytes):
      session.partial = partial
      session.neededBytes = bytes
      return 0
    case .complete(let consumed):
      session.neededBytes = 0
      guard !partial.arguments.isEmpty else { return consumed }
      let views = partial.arguments.map { ArgumentView(base + $0.offset, $0.count) }
      executeOne(session, views)
      return consumed
    }
  }

  private func executeInline(_ session: Session, _ input: UnsafeRawBufferPointer) -> Int {
    if session.gates.contains(.primaryLink) {
      protocolError(session, "expected '*', got '\(printable(input.prefix(1)))'")
      return input.count
    }
    guard let newline = input.firstIndex(of: 10) else {
      // The driver passes on limited portions. Without this check, a line without an end would fill its buffer.
      if input.count > RequestParser.inlineBytesMax {
        protocolError(session, "too big inline request")
      } else {
        session.neededBytes = input.count + 1
      }
      return 0
    }
    session.neededBytes = 0
    guard newline <= RequestParser.inlineBytesMax else {
      protocolError(session, "too big inline request")
      return input.count
    }
    let end = newline > 0 && input[newline - 1] == 13 ? newline - 1 : newline
    guard let words = QuotedArguments.split(input[..<end]) else {
      protocolError(session, "unbalanced quotes in request")
      return input.count
    }
    // An empty line from a client has no meaning. From a replica, it is a sign of life during loading.
    if words.isEmpty {
      session.emptyLines &+= 1
      sessions.hasEmptyLines = true
    } else {
      execute(session, words)
    }
    return newline + 1
  }

  /// Executes a command with copied arguments. The caller has set the time.
  package func execute(_ session: Session, _ arguments: [[UInt8]]) {
    // One large value is used in place.
    let large: Int? = arguments.firstIndex { $0.count > WriteLimit.floor }
    var flat: [UInt8] = []
    var offsets: [(Int, Int)] = []
    for (index, argument) in arguments.enumerated() {
      offsets.append((flat.count, argument.count))
      if index != large { flat.append(contentsOf: argument) }
    }
    flat.withUnsafeBytes { bytes in
      let base = bytes.baseAddress ?? emptyBytes
      var views: [ArgumentView] = offsets.map { ArgumentView(base + $0.0, $0.1) }
      guard let large else { return executeOne(session, views) }
      arguments[large].withUnsafeBytes { value in
        views[large] = ArgumentView(value.baseAddress ?? emptyBytes, value.count)
        executeOne(session, views)
      }
    }
  }

  func executeOne(_ session: Session, _ arguments: [ArgumentView]) {
    arguments.withUnsafeBufferPointer { views in
      guard let first = views.baseAddress else { return }
      let hash = views.count > 1 ? self.hash(views[1].bytes, views[1].count) : 0
      let started = monotonicNanoseconds()
      round.lastReading = started
      let record = table.find(first.pointee.bytes, first.pointee.count)
      let repliedBefore: Int = session.reply.count
      defer { noteLarge(first, views.count, of: session, replyBytes: session.reply.count - repliedBefore) }
      if dispatch(session, record, first, views.count, hash), let record {
        let elapsed: Int64 = monotonicNanoseconds() &- started
        record.pointee.noteTime(elapsed, inHistogram: hot.pointee.tracksLatency)
        round.timedNanoseconds &+= elapsed
      }
    }
  }

  package func protocolError(_ session: Session, _ reason: String) {
    // The primary gets no replies, so the reason is logged when the link is closed.
    if session.gates.contains(.primaryLink) { session.reply.isMuted = false }
    session.reply.error("ERR Protocol error: \(reason)")
    statistics.noteError("ERR")
    session.gates.insert(.closing)
  }
}
