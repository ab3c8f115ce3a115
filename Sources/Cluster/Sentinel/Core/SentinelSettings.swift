import TernQuorum
import TernWire

/// Settings for all monitored groups. SENTINEL CONFIG SET can change some of them.
struct SentinelSettings: Sendable {
  let myID: String
  let port: Int
  var requirePass: [UInt8]?
  /// The words after AUTH with which the node in this process logs in to other members. They are not saved.
  var memberLogin: [[UInt8]]?
  /// The node in this sentinel's process.
  let ownNode: SentinelAddress?
  /// That node's last report.
  var ownGroup: GroupView = GroupView()
  var departures: Departures = Departures()
  var announceIP: String?
  /// 0: `port`.
  var announcePort: Int
  var resolveHostnames: Bool
  var announceHostnames: Bool
  var denyScriptsReconfig: Bool
  var sentinelUser: [UInt8]?
  var sentinelPass: [UInt8]?
  var logLevel: String

  init(_ configuration: SentinelConfiguration, myID: String) {
    self.myID = myID
    port = configuration.port
    requirePass = configuration.requirePass
    ownNode = configuration.ownNode.map {
      SentinelAddress(host: $0.host, ip: IPLiteral.canonical($0.host) ?? "", port: $0.port)
    }
    ownGroup.own = configuration.ownNode.map { ServerAddress(host: $0.host, port: $0.port) }
    announceIP = configuration.announceIP
    announcePort = configuration.announcePort
    resolveHostnames = configuration.resolveHostnames
    announceHostnames = configuration.announceHostnames
    denyScriptsReconfig = configuration.denyScriptsReconfig
    sentinelUser = configuration.sentinelUser
    sentinelPass = configuration.sentinelPass
    logLevel = configuration.logLevel
  }
}
