import TernWire

extension SentinelCore {
  /// SENTINEL HELP, in Redis's layout: a line for each form, with indented explanations.
  static var help: RESPValue {
    let entries: [(String, [String])] = [
      (
        "CKQUORUM <master-name>",
        ["Check whether enough Sentinels are available to agree on a failover and to authorize it."]
      ),
      ("CONFIG SET <param> <value> [<param> <value> ...]", ["Change settings that apply to all masters."]),
      ("CONFIG GET <param> [<param> ...]", ["Show the settings that match the patterns."]),
      ("DEBUG [<param> <value> ...]", ["Show the periods and timeouts in milliseconds, or change them."]),
      ("GET-MASTER-ADDR-BY-NAME <master-name>", ["Return the address and port of the master."]),
      (
        "FAILOVER <master-name> [COORDINATED [TIMEOUT <milliseconds>]|FORCE]",
        [
          "Start a failover now, without the agreement of other Sentinels.",
          "COORDINATED: the master itself hands over to a replica, and no write is lost.",
          "TIMEOUT: how long it may delay writes at a time.",
          "FORCE: members of a quorum may be missing, and acknowledged writes lost.",
        ]
      ),
      ("FLUSHCONFIG", ["Save the configuration and the state to disk now."]),
      ("INFO-CACHE <master-name>", ["Return the latest INFO of the master and of its replicas, with its age."]),
      (
        "IS-MASTER-DOWN-BY-ADDR <ip> <port> <current-epoch> <runid>",
        ["Report whether this Sentinel considers the master down, and vote if requested."]
      ),
      ("MASTER <master-name>", ["Show the state of a master."]),
      ("MASTERS", ["Show the state of all masters."]),
      ("MONITOR <name> <ip> <port> <quorum>", ["Start monitoring a master."]),
      ("MYID", ["Return the id of this Sentinel."]),
      ("PENDING-SCRIPTS", ["Show waiting and running scripts."]),
      ("REMOVE <master-name>", ["Stop monitoring a master."]),
      ("REPLICAS <master-name>", ["Show the state of the master's replicas."]),
      (
        "RESET <pattern>",
        ["Reset the state of the masters whose names match, and discover their replicas and Sentinels again."]
      ),
      ("SENTINELS <master-name>", ["Show the state of the other Sentinels of the master."]),
      ("SET <master-name> <option> <value> [<option> <value> ...]", ["Change settings of a master."]),
      (
        "SIMULATE-FAILURE [CRASH-AFTER-ELECTION] [CRASH-AFTER-PROMOTION] [HELP]",
        ["End this process at the named point of a failover."]
      ),
      ("HELP", ["Print this help."]),
    ]
    let lines =
      ["SENTINEL <subcommand> [<arg> [value] [opt] ...]. Subcommands are:"]
      + entries.flatMap { [$0.0] + $0.1.map { "    " + $0 } }
    return .array(lines.map { .simpleString(Array($0.utf8)) })
  }
}
