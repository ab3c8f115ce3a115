package import TernWire

/// Finds the master of a group through its sentinels, like other Redis clients: it asks any sentinel for the address,
/// connects, and asks the server for its role, because the sentinel's information may be outdated.
///
/// Source: https://redis.io/docs/latest/develop/reference/sentinel-clients/
package struct SentinelDirectory: Sendable {
  package var sentinels: [ServerAddress]
  package var masterName: String
  /// The data servers' password.
  package var password: String?
  package var sentinelPassword: String?
  /// For each connection, and for each reply on connections made here.
  package var timeout: Duration

  package init(
    sentinels: [ServerAddress], masterName: String = "mymaster", password: String? = nil,
    sentinelPassword: String? = nil,
    timeout: Duration = .seconds(1)
  ) {
    self.sentinels = sentinels
    self.masterName = masterName
    self.password = password
    self.sentinelPassword = sentinelPassword
    self.timeout = timeout
  }

  /// The master according to one sentinel.
  package func masterAddress(from sentinel: ServerAddress) async throws(RedisClientError) -> ServerAddress {
    let connection = try await RedisConnection.connect(
      to: sentinel, password: sentinelPassword, timeout: timeout, commandTimeout: timeout)
    let reply = try await connection.command("SENTINEL", "GET-MASTER-ADDR-BY-NAME", masterName)
    if reply == .null {
      throw RedisClientError(.noMaster, "sentinel \(sentinel.bracketed) does not know a master named '\(masterName)'")
    }
    guard let elements = reply.elements, elements.count == 2, let host = elements[0].text,
      let port = elements[1].integerValue,
      (1...65535).contains(port)
    else {
      throw RedisClientError(.protocolViolation, "sentinel \(sentinel.bracketed) gave no address for '\(masterName)'")
    }
    return ServerAddress(host: host, port: Int(port))
  }

  /// The master according to the first sentinel that answers.
  package func masterAddress() async throws(RedisClientError) -> ServerAddress {
    var failures: [String] = []
    for sentinel in sentinels {
      do throws(RedisClientError) {
        return try await masterAddress(from: sentinel)
      } catch {
        if error.code == .cancelled { throw error }
        failures.append(error.message)
      }
    }
    throw RedisClientError(
      .noMaster, "no sentinel names the master of '\(masterName)': " + failures.joined(separator: "; "))
  }

  /// Connects to a server that a sentinel named and that reports itself as master. Asks each sentinel once. During an
  /// election none may know the answer, so the caller retries until its own deadline.
  package func connectToMaster() async throws(RedisClientError) -> RedisConnection {
    var failures: [String] = []
    var tried: Set<ServerAddress> = []
    for sentinel in sentinels {
      do throws(RedisClientError) {
        let address = try await masterAddress(from: sentinel)
        // A dead master costs its timeout once, not once per sentinel that still names it.
        guard tried.insert(address).inserted else { continue }
        let connection = try await RedisConnection.connect(
          to: address, password: password, timeout: timeout, commandTimeout: timeout)
        let role = try await connection.command("ROLE").elements?.first?.text
        if role == "master" { return connection }
        failures.append(
          """
          \(address.bracketed), named by sentinel \(sentinel.bracketed), reports that it is a \
          \(role ?? "server without a role")
          """
        )
      } catch {
        // With a wrong password no other sentinel's answer helps, and the caller must not take it for an election.
        if error.code == .cancelled || error.isWrongPassword { throw error }
        failures.append(error.message)
      }
    }
    throw RedisClientError(.noMaster, "no master: " + failures.joined(separator: "; "))
  }

  /// The addresses of new masters, as announced by all sentinels, until the task is cancelled. Clients need these
  /// events because a demoted master may continue to serve its existing clients until it learns of its demotion.
  package func followSwitches(_ onSwitch: @escaping @Sendable (ServerAddress) async -> Void) async {
    await withTaskGroup(of: Void.self) { group in
      for sentinel in sentinels {
        group.addTask {
          while !Task.isCancelled {
            if let connection = try? await RedisConnection.connect(
              to: sentinel, password: sentinelPassword, timeout: timeout),
              let messages = try? await connection.subscribe(channels: ["+switch-master"])
            {
              await deliver(messages, onSwitch)
            }
            try? await Task.sleep(for: .milliseconds(500))
          }
        }
      }
    }
  }

  /// A message reads `name old-host old-port new-host new-port`.
  private func deliver(_ messages: RedisConnection.Messages, _ onSwitch: @Sendable (ServerAddress) async -> Void) async
  {
    do {
      for try await message in messages {
        let words = message.payload.split(separator: " ")
        guard words.count == 5, words[0] == masterName, let port = Int(words[4]) else { continue }
        await onSwitch(ServerAddress(host: String(words[3]), port: port))
      }
    } catch {
      // The sentinel is not available; the caller tries it again.
    }
  }
}
