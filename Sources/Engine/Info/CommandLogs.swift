/// The logs of SLOWLOG and COMMANDLOG.
package struct CommandLogs {
  package var slow: CommandLog = CommandLog()
  package var largeRequests: CommandLog = CommandLog()
  package var largeReplies: CommandLog = CommandLog()

  package struct Limits: Sendable {
    let bytesMin: Int
    package let lengthMax: Int

    /// - Parameter bytesMin: a negative number switches the log off
    package init(bytesMin: Int = 1 << 20, lengthMax: Int = 128) {
      self.bytesMin = bytesMin < 0 || lengthMax == 0 ? .max : bytesMin
      self.lengthMax = lengthMax
    }
  }

  var count: Int { slow.items.count + largeRequests.items.count + largeReplies.items.count }
}

/// Finds large requests and replies. Short commands cannot afford to be measured one by one, so the sizes are only worked out when all
/// requests or all replies of a session in a round are large together.
extension Engine {
  /// - Parameter start: the size of the session's replies before the first of these commands
  @inline(never)
  func noteLarge(_ commands: Range<Int>, of session: Session, repliesFrom start: Int) {
    var position: Int = start
    for i in commands {
      let command: Round.Parsed = round.commands[i]
      guard command.end <= command.input.pointee.consumed else { return }
      // A command on the fast path has exactly one reply.
      let end: Int = (command.record == nil ? command.replyEnd : ReplyScan.end(of: session.reply.bytes, from: position)) ?? position
      noteLarge(round.arguments + command.first, command.count, of: session, replyBytes: end - position)
      position = end
    }
  }

  func noteLarge(_ arguments: UnsafePointer<ArgumentView>, _ count: Int, of session: Session, replyBytes: Int) {
    func lineBytes(_ number: Int) -> Int { Decimal.digitCount(UInt64(number)) + 3 }
    var requestBytes: Int = lineBytes(count)
    for i in 0..<count { requestBytes += lineBytes(arguments[i].count) + arguments[i].count + 2 }
    guard max(requestBytes, replyBytes) >= hot.pointee.largeBytesMin, session.gates.isDisjoint(with: [.primaryLink, .loader]),
      let record = find(arguments, count), !record.pointee.flags.contains(.skipSlowlog)
    else { return }
    let call = Call(engine: self, session: session, command: record, arguments: arguments, count: count, firstHash: 0, reply: session.reply)
    if requestBytes >= settings.largeRequests.bytesMin {
      commandLogs.largeRequests.add(call, amount: Int64(requestBytes), time: now / 1000, lengthMax: settings.largeRequests.lengthMax)
    }
    if replyBytes >= settings.largeReplies.bytesMin {
      commandLogs.largeReplies.add(call, amount: Int64(replyBytes), time: now / 1000, lengthMax: settings.largeReplies.lengthMax)
    }
  }
}
