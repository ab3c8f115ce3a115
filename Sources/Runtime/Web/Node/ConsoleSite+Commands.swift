internal import TernDrivers
internal import TernEngine

/// `api/command` and `api/scan`.
extension ConsoleSite {
  private static let batchMax = 500

  func json(_ request: WebRequest) throws(WebError) -> JSON {
    guard request.headers["content-type"]?.hasPrefix(WebResponse.json) == true else {
      throw WebError(status: 415, text: "The request must be JSON (Content-Type: application/json).")
    }
    do throws(JSONError) { return try JSON(parsing: request.body) } catch {
      throw .badRequest("The request is not valid JSON: \(error).")
    }
  }

  func command(_ request: WebRequest) async throws(WebError) -> WebResponse {
    let viewer = try admit(request)
    let body = try json(request)
    let isBatch = body["batch"] != nil
    let commands = isBatch ? try Self.batch(body["batch"] ?? .null) : [try Self.arguments(body["args"] ?? .null)]
    let node = try node(body)
    let policy = CommandPolicy(table: node.commandTable, mayWrite: settings.mayWrite)
    var elements: [ReplyTranslator.Element] = []
    var bytes: [UInt8] = []
    prepare(body, node, &elements, &bytes)
    let preparations = elements.count
    var isPaced = false
    for command in commands {
      if let refusal = policy.refusal(command) {
        elements.append(.fixed(["refused": .string(refusal)]))
        continue
      }
      elements.append(.reply)
      let isScan = CommandPolicy.isScan(command)
      isPaced = isPaced || isScan
      RESPCommand.encode(isScan ? CommandPolicy.limited(command) : command, into: &bytes)
    }
    let began = ContinuousClock.now
    let replies: ReplyTranslator
    if elements.contains(where: \.isReply) {
      let waits: Bool = body["isFresh"] == .bool(true) || commands.contains(where: policy.mayChangeKeys)
      replies = try await exchange(
        bytes, ReplyTranslator(elements), viewer, node, isPaced: isPaced, waitsForQuorum: waits)
    } else {
      // Every command was refused.
      replies = ReplyTranslator(Array(elements.dropFirst(preparations)))
    }
    let elapsed = JSON.integer((ContinuousClock.now - began).microseconds)
    guard !isBatch else { return WebResponse(["replies": .text(replies.json), "micros": elapsed]) }
    return WebResponse(["reply": .text(Array(replies.json.dropFirst().dropLast())), "micros": elapsed])
  }

  /// RESP3 tells maps from arrays.
  private func prepare(
    _ body: JSON, _ node: NodeHost, _ elements: inout [ReplyTranslator.Element], _ bytes: inout [UInt8]
  ) {
    RESPCommand.encode(["HELLO", "3"].map { Array($0.utf8) }, into: &bytes)
    elements.append(.preparation)
    guard let database = body["db"]?.integer, database != 0 else { return }
    RESPCommand.encode(["SELECT", "\(database)"].map { Array($0.utf8) }, into: &bytes)
    elements.append(.preparation)
  }

  /// The node, or the sentinel in its process.
  private func node(_ body: JSON) throws(WebError) -> NodeHost {
    guard body["to"]?.string == "sentinel" else { return host }
    guard let sentinel = host.sentinelInProcess else { throw .badRequest("There is no sentinel in this process.") }
    return sentinel
  }

  /// Each request has a connection of its own, so that it cannot disturb another one. Opening it takes less than a
  /// tenth of a millisecond.
  private func exchange<Reader: ReplyReader>(
    _ request: [UInt8], _ reader: Reader, _ viewer: Viewer, _ node: NodeHost, isPaced: Bool, waitsForQuorum: Bool
  ) async throws(WebError) -> Reader {
    let group = group
    let run: @Sendable () async throws -> Reader = {
      let connection = try await NodeConnection.open(
        to: node, from: viewer.address, as: viewer.user, waitsForQuorum: waitsForQuorum, on: group)
      defer { connection.close() }
      return try await connection.exchange(request, reader)
    }
    do {
      return isPaced ? try await scans.run(run) : try await run()
    } catch let refusal as ReplyTranslator.Refusal {
      let mustLogIn = refusal.text.hasPrefix("NOAUTH") || refusal.text.hasPrefix("WRONGPASS")
      // Without a quorum, all replies that were held together become errors, also that of HELLO.
      let isTemporary: Bool = ["ERR max number of clients", "UNCERTAIN", "NOLEADER"].contains {
        refusal.text.hasPrefix($0)
      }
      if isTemporary { throw WebError(status: 503, text: refusal.text) }
      throw mustLogIn ? .mustLogIn : .badRequest(refusal.text)
    } catch {
      throw WebError(status: 503, text: "\(error)")
    }
  }

  private static func batch(_ list: JSON) throws(WebError) -> [[[UInt8]]] {
    guard let list = list.array, !list.isEmpty, list.count <= batchMax else {
      throw .badRequest("'batch' must be an array of 1 to \(batchMax) commands.")
    }
    var commands: [[[UInt8]]] = []
    for command in list { commands.append(try arguments(command)) }
    return commands
  }

  private static func arguments(_ list: JSON) throws(WebError) -> [[UInt8]] {
    guard let list = list.array, !list.isEmpty else {
      throw .badRequest("A command is an array of at least one argument.")
    }
    var arguments: [[UInt8]] = []
    for argument in list {
      switch argument {
      case .string(let text): arguments.append(Array(text.utf8))
      case .integer, .double: arguments.append(argument.bytes)
      default:
        guard let bytes = argument["b64"]?.string.flatMap({ Base64.decode($0.utf8) }) else {
          throw .badRequest("An argument is a string, a number or {\"b64\": \"…\"}.")
        }
        arguments.append(bytes)
      }
    }
    return arguments
  }

  // MARK: scanning

  /// SCAN until enough keys are found, so that a page with a rare pattern needs few requests.
  func scan(_ request: WebRequest) async throws(WebError) -> WebResponse {
    let viewer = try admit(request)
    let body = try json(request)
    let wanted = Int(clamping: min(max(1, body["want"]?.integer ?? 100), 10_000))
    var options: [[UInt8]] = []
    if let pattern = body["match"], pattern != .null {
      options += [Array("MATCH".utf8)] + (try Self.arguments([pattern]))
    }
    if let type = body["type"]?.string { options += [Array("TYPE".utf8), Array(type.utf8)] }
    var cursor = Array((body["cursor"]?.string ?? "0").utf8)
    let database = body["db"]?.integer ?? 0
    var found: [RESPValue] = []
    var looked: Int64 = 0
    let end = ContinuousClock.now + .milliseconds(300)
    let connection: NodeConnection
    do {
      connection = try await NodeConnection.open(to: host, from: viewer.address, as: viewer.user, on: group)
    } catch {
      throw WebError(status: 503, text: "\(error)")
    }
    defer { connection.close() }
    repeat {
      let command =
        [Array("SCAN".utf8), cursor, Array("COUNT".utf8), Array("\(CommandPolicy.scanCountMax)".utf8)] + options
      // Not everybody may run SELECT.
      let select = database == 0 ? [] : RESPCommand.encode("SELECT", "\(database)")
      let request = select + RESPCommand.encode(command)
      let replies: [RESPValue]
      do {
        replies = try await scans.run {
          try await connection.exchange(request, PlainReplies(count: database == 0 ? 1 : 2)).replies
        }
      } catch {
        throw WebError(status: 503, text: "\(error)")
      }
      if let refusal = replies.first(where: \.isError)?.text {
        throw refusal.hasPrefix("NOAUTH") ? .mustLogIn : .badRequest(refusal)
      }
      guard let parts = replies.last?.elements, parts.count == 2, let next = parts[0].bytes else { break }
      cursor = next
      found += parts[1].elements ?? []
      looked += CommandPolicy.scanCountMax
    } while cursor != [UInt8(ascii: "0")] && found.count < wanted && ContinuousClock.now < end
    var keys: [UInt8] = [UInt8(ascii: "[")]
    for (i, key) in found.enumerated() {
      if i > 0 { keys.append(UInt8(ascii: ",")) }
      ReplyTranslator.write((key.bytes ?? [])[...], to: &keys)
    }
    keys.append(UInt8(ascii: "]"))
    return WebResponse([
      "cursor": .string(String(decoding: cursor, as: UTF8.self)), "keys": .text(keys), "looked": .integer(looked),
    ])
  }
}

extension Duration {
  var microseconds: Int64 { components.seconds * 1_000_000 + components.attoseconds / 1_000_000_000_000 }
}
