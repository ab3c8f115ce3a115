import SampleSupport
import TernWire

/// The status that a data server reports.
struct RedisStatus: Sendable {
  struct Replica: Sendable {
    var port: Int
    var state: String
    var offset: Int64
  }

  var role = ""
  /// `master_repl_offset`
  var offset: Int64 = 0
  var masterPort: Int?
  var masterLinkIsUp = false
  var syncInProgress = false
  /// As a master sees them.
  var replicas: [Replica] = []
  var isLoading = false
  var counter: Int64?

  init(info text: String, counter: Int64?) {
    let info: InfoText = InfoText(text)
    self.counter = counter
    role = info["role"] ?? ""
    offset = info.integer("master_repl_offset") ?? 0
    masterPort = info["master_port"].flatMap { Int($0) }
    masterLinkIsUp = info["master_link_status"] == "up"
    syncInProgress = info["master_sync_in_progress"] == "1"
    isLoading = info["loading"] == "1"
    replicas = info.fields.filter { $0.name.hasPrefix("slave") && $0.name.dropFirst(5).allSatisfy(\.isNumber) }.map {
      let parts: [String: String] = InfoText.parts($0.value)
      return Replica(
        port: Int(parts["port"] ?? "") ?? 0, state: parts["state"] ?? "", offset: Int64(parts["offset"] ?? "") ?? 0)
    }
  }
}

/// A sentinel's view of the master.
struct SentinelStatus: Sendable {
  var master: ServerAddress
  var flags: Set<String>
  var configEpoch: Int
  var replicaCount: Int
  var otherSentinelCount: Int

  init?(_ reply: RESPValue) {
    guard let elements = reply.elements else { return nil }
    var fields: [String: String] = [:]
    for index in stride(from: 0, to: elements.count - 1, by: 2) {
      if let name = elements[index].text { fields[name] = elements[index + 1].text }
    }
    guard let host = fields["ip"], let port = fields["port"].flatMap({ Int($0) }) else { return nil }
    master = ServerAddress(host: host, port: port)
    flags = Set((fields["flags"] ?? "").split(separator: ",").map(String.init))
    configEpoch = fields["config-epoch"].flatMap { Int($0) } ?? 0
    replicaCount = fields["num-slaves"].flatMap { Int($0) } ?? 0
    otherSentinelCount = fields["num-other-sentinels"].flatMap { Int($0) } ?? 0
  }
}

/// A connection to one member. It is opened on first use, and again after it broke.
actor Probe {
  let member: ClusterLayout.Member
  private var connection: RedisConnection?
  private static let timeout = Duration.milliseconds(800)

  init(member: ClusterLayout.Member) { self.member = member }

  private func pipeline(_ commands: [[String]]) async throws(RedisClientError) -> [RESPValue] {
    if let open: RedisConnection = connection {
      do throws(RedisClientError) {
        return try await open.pipeline(commands)
      } catch {
        if connection === open { connection = nil }
        // A change of role closes all connections of a healthy server. The commands only read, so they can be repeated.
        guard error.code == .connectionClosed else { throw error }
      }
    }
    let opened = try await RedisConnection.connect(
      to: member.endpoint, password: member.kind == .redis ? ClusterLayout.password : nil, timeout: Self.timeout,
      commandTimeout: Self.timeout)
    connection = opened
    return try await opened.pipeline(commands)
  }

  /// The pid of the server on the member's port; nil if it does not answer, or is loading its data.
  func pidIfLoaded() async -> Int64? {
    guard let text: String = try? await pipeline([["INFO"]]).first?.text else { return nil }
    let info = InfoText(text)
    return info["loading"] == "1" ? nil : info.integer("process_id")
  }

  func redisStatus() async throws(RedisClientError) -> RedisStatus {
    let replies = try await pipeline([
      ["INFO", "replication"], ["INFO", "persistence"], ["GET", ClusterLayout.counterKey],
    ])
    for reply in replies.prefix(2) where reply.isError {
      throw RedisClientError(reply: reply.text ?? "", from: member.endpoint)
    }
    guard replies.count == 3, let replication = replies[0].text, let persistence = replies[1].text else {
      throw RedisClientError(.protocolViolation, "\(member.name) answered INFO with something else")
    }
    // GET is refused while the server is loading; `isLoading` already reports that.
    return RedisStatus(
      info: replication + "\n" + persistence, counter: replies[2].isError ? nil : replies[2].integerValue)
  }

  func sentinelStatus() async throws(RedisClientError) -> SentinelStatus {
    let replies = try await pipeline([["SENTINEL", "MASTER", ClusterLayout.masterName]])
    guard let reply = replies.first else { throw RedisClientError(.protocolViolation, "no reply from \(member.name)") }
    if reply.isError { throw RedisClientError(reply: reply.text ?? "", from: member.endpoint) }
    guard let status = SentinelStatus(reply) else {
      throw RedisClientError(.protocolViolation, "\(member.name) answered SENTINEL MASTER with something else")
    }
    return status
  }

  /// nil when the sentinel can reach enough others for a failover, else its reason.
  func quorumTrouble() async throws(RedisClientError) -> String? {
    let reply = try await pipeline([["SENTINEL", "CKQUORUM", ClusterLayout.masterName]]).first
    return reply?.isError == true ? reply?.text : nil
  }

  func verdict() async -> String? { try? await pipeline([["TERN", "DOCTOR"]]).first?.elements?.first?.text }

  /// The digest of the whole dataset, all databases.
  func digest() async throws -> String {
    let replies = try await pipeline([["DEBUG", "DIGEST"]])
    guard let reply = replies.first, let text = reply.text, !reply.isError else {
      throw ClusterFailure(
        "\(member.name) does not answer DEBUG DIGEST (enable-debug-command local in its configuration allows it): "
          + (replies.first?.text ?? "no reply"))
    }
    return text
  }
}
