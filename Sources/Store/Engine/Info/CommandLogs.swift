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
