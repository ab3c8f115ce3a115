extension ServerCommands {
  static func time(_ call: Call) throws(CommandError) {
    let now = call.engine.dataTime
    // The clock of the batch has milliseconds. The monotonic clock adds digits, so that two calls rarely return the
    // same time. Within a script, the time does not change.
    let moment = call.engine.scripting.momentOfScript(call.engine) ?? call.engine.monotonicNanoseconds()
    let microseconds = (now % 1000) * 1000 + (moment / 1000) % 1000
    call.reply.array(2)
    call.reply.bulk(String(now / 1000))
    call.reply.bulk(String(microseconds))
  }

  static func monitor(_ call: Call) throws(CommandError) {
    guard !call.engine.isInTransaction else { throw CommandError("ERR MONITOR isn't allowed for DENY BLOCKING client") }
    // A replica already has its own stream.
    guard !call.session.gates.contains(.replica) else { return }
    call.engine.setMonitoring(true, of: call.session)
    call.reply.ok()
  }
}
