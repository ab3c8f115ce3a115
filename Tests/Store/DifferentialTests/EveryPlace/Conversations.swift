/// Scripts for what the random ones lack: commands that act on the connection, and clients that wait for each other.
enum Conversations {
  static let all: [Script] = (texts.map { Script(text: $0) } + [longValues] + protocolErrors).flatMap { script in
    [script, Script((1...3).map { Step($0, "HELLO", "3") } + script.steps)]
  }

  /// Each connection has some state, and uses it under three leaders.
  static let handovers = Script(
    text: listening + """
      EVAL "return 1" 0
      2> SELECT 2
      2> HELLO 3
      2> CLIENT SETNAME ada
      2> CLIENT TRACKING ON
      2> MULTI
      2> SCRIPT LOAD "return 2"
      2> EXEC
      3> SUBSCRIBE news
      4> CLIENT REPLY OFF

      """
      + String(
        repeating: """
          2> GET cached
          5> BLPOP jobs 0
          6> CLIENT REPLY SKIP
          MULTI
          INCR debits
          7> \(Transcript.handover)
          EVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0
          EVALSHA 7f923f79fe76194c868d7e1d0820de36700eb649 0
          EXEC
          2> SCRIPT EXISTS e0e1f9fabfc9d4800c877a703b823ac0578ff8db 7f923f79fe76194c868d7e1d0820de36700eb649
          2> ZINCRBY z 0.5 a
          2> CLIENT GETNAME
          4> INCR quiet
          4> CLIENT REPLY ON
          4> CLIENT REPLY OFF
          6> INCR quiet
          6> INCR quiet
          INCR cached
          PUBLISH news hello
          RPUSH jobs a

          """, count: 2))

  private static let listening = """
    CONFIG SET notify-keyspace-events AKEn
    9> PSUBSCRIBE __key*__:*

    """
  /// Lets 10 ms pass.
  private static let pause = "BLPOP nothing 0.01"

  private static let texts = [
    """
    SET lock first
    GET lock
    SET lock second NX
    WATCH lock
    2> SET lock third
    MULTI
    INCR n
    EXEC
    WATCH lock n
    GET lock
    MULTI
    SELECT 1
    INCR n
    LPUSH n wrong
    EXEC
    GET n
    WATCH n
    UNWATCH
    MULTI
    INCR
    INCR n
    EXEC
    MULTI
    WATCH n
    MULTI
    GET n
    EXEC
    EXEC
    WATCH n
    INCR n
    MULTI
    EXEC
    WATCH n
    MULTI
    DISCARD
    INCR n
    MULTI
    INCR n
    EXEC
    WATCH n
    RESET
    2> SELECT 1
    2> INCR n
    MULTI
    INCR n
    EXEC
    """,
    """
    BLPOP jobs 0
    GET done
    INCR done
    2> BLMOVE jobs taken LEFT LEFT 0
    3> BRPOP taken 0
    4> RPUSH jobs a b c
    BZPOPMIN z 0
    2> XREAD BLOCK 0 STREAMS x $
    2> XLEN x
    3> XGROUP CREATE x g $ MKSTREAM
    3> XREADGROUP GROUP g c BLOCK 0 STREAMS x >
    4> MULTI
    4> BLPOP nothing 0
    4> ZADD z 1 a
    4> XADD x 1-1 f v
    4> EXEC
    3> XREADGROUP GROUP g c BLOCK 0 STREAMS x >
    4> DEL x
    \(pause)
    LLEN jobs
    """,
    """
    SUBSCRIBE a b
    2> PSUBSCRIBE a*
    3> SUBSCRIBE a
    3> SSUBSCRIBE s
    4> PUBLISH a one
    5> PUBLISH ab two
    6> SPUBLISH s three
    4> PUBSUB NUMSUB a b c
    5> PUBSUB CHANNELS
    6> PUBSUB NUMPAT
    4> PUBSUB SHARDNUMSUB s
    5> PUBSUB SHARDCHANNELS
    GET k
    PING
    UNSUBSCRIBE a
    4> EVAL "return redis.call('PUBLISH', 'a', 'four')" 0
    5> MULTI
    5> PUBLISH b five
    5> EXEC
    3> RESET
    3> PUBLISH a six
    UNSUBSCRIBE
    SET k v
    """,
    """
    SCRIPT LOAD "return 1"
    2> EVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0
    3> EVALSHA_RO e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0
    2> SCRIPT EXISTS e0e1f9fabfc9d4800c877a703b823ac0578ff8db
    3> SCRIPT FLUSH
    EVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0
    EVAL_RO "return 1" 0
    2> EVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0
    FUNCTION LOAD "#!lua name=l\\nredis.register_function('up', function(k) return redis.call('INCR', k[1]) end)"
    2> FCALL up 1 n
    3> FUNCTION LIST
    3> FCALL_RO up 1 n
    2> FUNCTION DELETE l
    3> FUNCTION LIST
    FCALL up 1 n
    """,
    """
    CLIENT SETNAME ada
    SET k 1
    CLIENT GETNAME
    CLIENT REPLY SKIP
    INCR k
    CLIENT REPLY SKIP
    GET k
    CLIENT REPLY OFF
    INCR k
    GET k
    CLIENT REPLY ON
    GET k
    NOTHING
    INCR k
    QUIT
    2> GET k
    """,
    """
    ACL SETUSER ada reset on >secret ~own:* +@all -del
    AUTH ada secret
    SET own:k v
    SET other v
    DEL own:k
    EVAL "return redis.pcall('GET', 'other')" 0
    MULTI
    SET other v
    EXEC
    ACL WHOAMI
    RESET
    SET other v
    """,
    """
    HELLO 3
    CLIENT TRACKING ON
    MGET a b
    2> SET a 1
    GET a
    3> DEL a
    2> SET b 1
    GET b
    CLIENT TRACKING OFF
    CLIENT TRACKING ON BCAST PREFIX p NOLOOP
    SET p1 1
    2> SET p2 1
    """,
    """
    MULTI
    CLIENT SETNAME ada
    INCR n
    CLIENT GETNAME
    HELLO 3
    ZINCRBY z 0.5 a
    EXEC
    WATCH n
    2> INCR n
    MULTI
    CLIENT SETNAME never
    EXEC
    MULTI
    INCR n
    CLIENT GETNAME
    EXEC
    INCR n
    CLIENT GETNAME
    SCRIPT DEBUG YES
    INCR n
    EVAL "return redis.call('DEL', 'n')" 0
    MULTI
    SCRIPT DEBUG SYNC
    EVAL "return redis.call('DEL', 'n')" 0
    EVAL "return redis.call('INCR', 'n')" 0
    EXEC
    """,
    """
    HELLO 3
    CLIENT TRACKING ON
    EVAL "return redis.call('GET', 'a')" 0
    2> SET a 1
    MULTI
    SET b 1
    GET b
    EXEC
    HSCAN h 0
    2> SET b 2
    2> HSET h f v
    CLIENT TRACKING OFF
    CLIENT TRACKING ON OPTIN
    EVAL "return redis.call('GET', 'a')" 0
    CLIENT CACHING YES
    EVAL "return redis.call('GET', 'b')" 0
    2> MSET a 3 b 3
    """,
    listening + """
      SET k v PX 1
      \(pause)
      DEL k
      HSET h f 1 g 2
      HPEXPIRE h 1 FIELDS 1 f
      \(pause)
      HDEL h f
      HINCRBYFLOAT h g 0.5
      INCRBYFLOAT n 0.5
      SADD s a b c
      SPOP s
      SPOP s 5
      RPUSH l a
      LTRIM l 0 -1
      """,
    """
    CONFIG GET port
    CLIENT ID
    CLIENT INFO
    CLIENT LIST
    INFO
    ROLE
    SET k v
    WAIT 0 0
    """,
  ]

  /// Requests and replies that are longer than a socket's buffer.
  private static let longValues = Script(
    [100, 20_000, 70_000, 400_000].flatMap { size in
      [
        Step(1, "GET", "k"), Step(1, "SET", "k", String(repeating: "v", count: size)), Step(1, "STRLEN", "k"),
        Step(1, "APPEND", "k", "w"),
      ]
    } + (0..<200).map { Step(1, "GETRANGE", "k", "0", "\($0)") })

  /// The commands before the error are answered, and then the connection is closed.
  private static let protocolErrors = [Step(1, "GET", "k"), Step(1, "INCR", "k")].map { last in
    Script([
      Step(1, "INCR", "k"), Step(1, "GET", "k"), last, Step(1, Transcript.rawBytes, "*1\r\n$x\r\n"),
      Step(2, "GET", "k"),
    ])
  }
}
