internal import TernEngine

/// Compares the replies on one `JournalWriter`'s connection with the final data.
struct JournalCheck {
  /// The final contents of the connection's keys in one database, as the numbers of the requests that wrote them.
  private struct Contents {
    var journal: [Int] = []
    var locks: [String: Int] = [:]
  }

  private let conversation: Conversation
  private let journal: String
  private let locks: [String]
  private var contents: [Contents] = []
  /// By request. A queued command has its element of the reply to EXEC.
  private var outcomes: [Exchange.Outcome]
  /// The requests between each MULTI and its EXEC.
  private var transactions: [Range<Int>] = []

  init(_ writer: JournalWriter) {
    (conversation, journal) = (writer.conversation, writer.journal)
    let exchanges: [Exchange] = conversation.exchanges
    locks = Set(exchanges.compactMap { if case .lock(let key) = $0.request.meaning { key } else { nil } }).sorted()
    outcomes = exchanges.map(\.outcome)
    var start: Int = 0
    for (index, exchange) in exchanges.enumerated() {
      if exchange.request.meaning == .multi { start = index + 1 }
      guard exchange.request.meaning == .exec else { continue }
      transactions.append(start..<index)
      for queued in start..<index where outcomes[queued] != .refused {
        let result: RESPValue? = exchange.reply?.elements?.dropFirst(queued - start).first
        outcomes[queued] = exchange.outcome == .refused || exchange.reply == .null ? .refused : Exchange.Outcome(result)
      }
    }
  }

  /// The commands that read the final data.
  var queries: [[String]] {
    JournalWriter.databases.flatMap {
      [["SELECT", "\($0)"], ["LRANGE", journal, "0", "-1"], ["MGET", "nothing"] + locks]
    }
  }

  /// The first violation, given the replies to `queries`.
  mutating func violation(given replies: [RESPValue]) -> Trial.Violation? {
    for database in JournalWriter.databases {
      var found: Contents = Contents(journal: (replies[3 * database + 1].elements ?? []).map(Self.number))
      for (key, value) in zip(locks, (replies[3 * database + 2].elements ?? []).dropFirst()) where value != .null {
        found.locks[key] = Self.number(value)
      }
      contents.append(found)
    }
    return misplacedEntry() ?? contradictedReply() ?? tornTransaction()
  }

  private static func number(_ value: RESPValue) -> Int { value.text.flatMap { Int($0.prefix { $0 != "." }) } ?? -1 }

  /// The databases in which a request has left its number.
  private func databases(of index: Int) -> [Int] {
    contents.indices.filter { contents[$0].journal.contains(index) || contents[$0].locks.values.contains(index) }
  }

  private func misplacedEntry() -> Trial.Violation? {
    for entries in contents.map(\.journal) {
      if let stray = entries.first(where: {
        !outcomes.indices.contains($0) || conversation.exchanges[$0].request.meaning != .append
      }) {
        return conversation.violation(.effect, "the journal has an entry that was never sent", at: max(0, stray))
      }
      for (first, second) in zip(entries, entries.dropFirst()) where second <= first {
        let text: String =
          entries.count { $0 == second } > 1 ? "#\(second) was applied twice" : "#\(second) took effect after #\(first)"
        return conversation.violation(.order, text, at: second)
      }
    }
    return nil
  }

  private func contradictedReply() -> Trial.Violation? {
    // More than one after a SELECT with an unknown outcome.
    var selected: [Int] = [0]
    var isSelectRefused: Bool = false
    for (index, outcome) in outcomes.enumerated() {
      let meaning: Request.Meaning = conversation.exchanges[index].request.meaning
      if case .select(let database) = meaning {
        if outcome != .refused { selected = outcome == .unknown ? selected + [database] : [database] }
        isSelectRefused = outcome == .refused || outcome == .unknown && isSelectRefused
      }
      let databases: [Int] = databases(of: index)
      if outcome == .refused, !databases.isEmpty {
        return conversation.violation(.refusal, "#\(index) was refused, but applied", at: index)
      }
      if databases.count > 1 { return conversation.violation(.order, "#\(index) was applied twice", at: index) }
      if let database = databases.first, !selected.contains(database) {
        let text: String =
          "#\(index) was applied in database \(database)" + (isSelectRefused ? ", after a refused SELECT" : "")
        return conversation.violation(isSelectRefused ? .refusal : .effect, text, at: index)
      }
      guard let reply = outcome.value, !selected.contains(where: { explains(contents[$0], reply, to: meaning, index) })
      else { continue }
      return conversation.violation(.effect, "the final data contradict the reply to #\(index)", at: index)
    }
    return nil
  }

  private func explains(_ data: Contents, _ reply: RESPValue, to meaning: Request.Meaning, _ index: Int) -> Bool {
    switch meaning {
    case .append: return data.journal.firstIndex(of: index).map { reply == .integer(Int64($0 + 1)) } ?? false
    case .lock(let key): return data.locks[key].map { reply == .null ? $0 < index : $0 == index } ?? false
    case .readLast:
      // A write with an unknown outcome may take effect after a later read.
      let acknowledged: Int? = data.journal.last { $0 < index && outcomes[$0] != .unknown }
      guard reply != .null else { return acknowledged == nil }
      let seen: Int = Self.number(reply)
      return data.journal.contains(seen) && seen < index && seen >= acknowledged ?? 0
    default: return true
    }
  }

  private func tornTransaction() -> Trial.Violation? {
    for range in transactions {
      let appends: [Int] = range.filter { conversation.exchanges[$0].request.meaning == .append }
      let applied: Int = appends.count { !databases(of: $0).isEmpty }
      guard applied > 0, applied < appends.count else { continue }
      return conversation.violation(.effect, "a transaction was applied in part", at: range.upperBound)
    }
    return nil
  }
}
