internal import TernEngine

/// A command of an untidy client, with the replies that it may get.
struct Request {
  enum Shape {
    case ok, okOrNull, integer, null, textOrNull
    case text(String)
    /// The reply of BLPOP on this key.
    case job(queue: String)
    /// The reply of SCAN.
    case page
    /// The reply of EXEC. Its elements are checked with the queued commands.
    case results
  }

  /// The part of the command that the checks follow.
  enum Meaning: Equatable {
    /// Adds the request's number to the connection's journal.
    case append
    /// Reads the last entry of the journal.
    case readLast
    /// Stores the request's number with `SET key NX`.
    case lock(key: String)
    case select(Int)
    case watch, multi, exec
    /// Blocks until its timeout.
    case pause
    case other
  }

  let words: [String]
  let shape: Shape
  let meaning: Meaning
  /// Sent as a line of text instead of an array.
  var isInline: Bool = false

  init(_ words: [String], _ shape: Shape, _ meaning: Meaning = .other) {
    (self.words, self.shape, self.meaning) = (words, shape, meaning)
  }

  var bytes: [UInt8] {
    isInline ? Array((words.joined(separator: " ") + "\r\n").utf8) : RESPCommand.encode(words.map { Array($0.utf8) })
  }

  /// Whether a correct server may send this reply. `ERR` and `WRONGTYPE` mean that it has misread the request.
  func accepts(_ reply: RESPValue) -> Bool {
    switch (shape, reply) {
    // A member may refuse the cursor of another.
    case (.page, .error): true
    case (_, .error(let line)): !line.starts(with: "ERR ".utf8) && !line.starts(with: "WRONGTYPE".utf8)
    case (.ok, .simpleString), (.okOrNull, .simpleString): reply.text == "OK"
    case (.okOrNull, .null), (.null, .null), (.textOrNull, .null), (.results, .null): true
    case (.integer, .integer), (.textOrNull, .bulkString), (.results, .array): true
    case (.text(let text), .bulkString): reply.text == text
    case (.job(let queue), .array(let pair)): pair.count == 2 && pair[0].text == queue && pair[1].bytes != nil
    case (.page, .array(let pair)): pair.count == 2 && pair[0].bytes != nil && pair[1].elements != nil
    default: false
    }
  }
}

/// A request and its reply. Times are milliseconds since the world began.
struct Exchange: CustomStringConvertible {
  enum Outcome: Equatable {
    case done(RESPValue)
    /// Any error but `UNCERTAIN`: nothing was applied.
    case refused
    /// `UNCERTAIN`, or no reply.
    case unknown

    init(_ reply: RESPValue?) {
      switch reply {
      case nil: self = .unknown
      case .error(let line)?: self = line.starts(with: "UNCERTAIN".utf8) ? .unknown : .refused
      case let value?: self = .done(value)
      }
    }

    var value: RESPValue? { if case .done(let value) = self { value } else { nil } }
  }

  let request: Request
  let sentAt: Int64
  var reply: RESPValue?
  var repliedAt: Int64?

  var outcome: Outcome { Outcome(reply) }

  var description: String {
    let command: String = request.words.prefix(6).map { $0.prefix(24) }.joined(separator: " ")
    return "[\(sentAt)-\(repliedAt.map { "\($0)" } ?? "…")] \(command): \(reply.map(Self.summary) ?? "no reply")"
  }

  static func summary(_ value: RESPValue) -> String {
    if let elements = value.elements { return "[\(elements.prefix(6).map(summary).joined(separator: " "))]" }
    if case .integer(let number) = value { return "\(number)" }
    return value.text.map { String($0.prefix(40)) } ?? "\(value)"
  }
}
