import TernEngine

/// Random writes of all data types to few keys, so that they meet each other and the faults.
struct MirrorWorkload {
  static let tags: [String] = (0..<6).map { "{\($0)}" }

  /// `@` and `&` stand for two hash tags, `#` for a small number, `~` for a number of milliseconds, and `;` separates
  /// commands.
  private static let inOneSlot: [String] = [
    "SET @s v#", "SET @s v# PX ~", "APPEND @s #", "GETEX @s PX ~", "GETDEL @s", "INCR @n", "INCRBYFLOAT @f 0.#",
    "SETBIT @b # 1",
    "SET @k# # KEEPTTL", "DEL @k#", "PFADD @p #", "BF.INSERT @o CAPACITY 2 ITEMS #",
    "RPUSH @l # #", "LPOP @l", "LMOVE @l @m LEFT RIGHT", "RPOP @m", "SADD @e #", "SPOP @e",
    "SMOVE @e @d #", "HINCRBY @h f# 1", "HDEL @h f#", "HPEXPIRE @h ~ FIELDS 1 f#", "HPERSIST @h FIELDS 1 f#",
    "ZINCRBY @z 1 m#",
    "ZPOPMIN @z", "GEOADD @g 1# 2# m#", "XADD @x MAXLEN 5 * f #", "XGROUP CREATE @x g 0",
    "XREADGROUP GROUP g c COUNT 1 STREAMS @x >",
    "PEXPIRE @l ~", "PEXPIRE @e ~", "PEXPIRE @h ~", "PEXPIRE @z ~", "PERSIST @s", "PERSIST @l", "PERSIST @h",
    "RENAME @k# @k#",
    "MSET @k# # @k# #", "MULTI;INCR @n;RPUSH @l #;PEXPIRE @l ~;EXEC",
    "EVAL redis.call('INCR',KEYS[1])redis.call('SADD',KEYS[2],ARGV[1]) 2 @n @e #",
  ]
  private static let acrossSlots: [String] = [
    "RENAME @s &s", "MSET @k# # &k# #", "DEL @l &z", "SUNIONSTORE @d @e &e", "LMOVE @l &l LEFT LEFT",
    "COPY @h &h REPLACE",
    "SORT @l STORE &m", "MULTI;INCR @n;INCR &n;EXEC",
  ]
  private static let records: [String] = ["plain", "owned"].flatMap { name in
    ["SET \(name):# {#,#}", "SET \(name):# {#,#}", "SET \(name):# {#,#} PX ~", "DEL \(name):#"]
  }
  /// Clients of the target leave `still` keys alone, and keep to the collections' rules.
  private static let still: String = "SET @still #"
  private static let recordsAtSource: [String] = ["SET plain:# #", "PEXPIRE owned:# ~", "RENAME owned:# owned:#"]
  private static let inOtherDatabases: [String] = [
    "SELECT 1;SET @k# #", "SELECT 1;DEL @k#", "SELECT 1;INCR @n", "MOVE @k# 1",
  ]

  let time: Timeline
  /// The target is a single server.
  let usesDatabases: Bool
  let usesRecords: Bool

  /// - Parameter isAtSource: any keys may be used together, and all of them may be removed
  func next(isAtSource: Bool) -> [[[UInt8]]] {
    if isAtSource, time.oneIn(150) {
      let code: String = "#!lua name=l\nredis.register_function('f', function() return \(time.pick(0...99)) end)"
      return
        (time.oneIn(3)
        ? [words(time.pick(from: usesDatabases ? ["FLUSHALL", "FLUSHDB", "SWAPDB 0 1"] : ["FLUSHALL"]))] : [])
        + [words("FUNCTION LOAD REPLACE") + [Array(code.utf8)]]
    }
    let choices: [String] =
      Self.inOneSlot + (isAtSource ? Self.acrossSlots + [Self.still] : [])
      + (usesDatabases ? Self.inOtherDatabases : [])
      + (usesRecords ? Self.records + (isAtSource ? Self.recordsAtSource : []) : [])
    let tags: [String] = [time.pick(from: Self.tags), time.pick(from: Self.tags)]
    let text: String = time.pick(from: choices).map {
      switch $0 {
      case "@": tags[0]
      case "&": tags[1]
      case "#": "\(time.pick(0...5))"
      case "~": "\(time.pick(from: [20, 200, 1000, 100_000]) + time.pick(0...50))"
      default: String($0)
      }
    }.joined()
    return text.split(separator: ";").map { words(String($0)) }
  }
}
