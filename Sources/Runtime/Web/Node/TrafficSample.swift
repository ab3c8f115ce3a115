internal import NIOCore
internal import Synchronization
internal import TernDrivers
internal import TernEngine

/// Counts what the node executes for a moment, by MONITOR.
final class TrafficSample: Sendable {
  static let millisecondsMax: Int64 = 1000
  private static let shownMax = 30
  /// Different names that are counted; later ones are not.
  private static let namesMax = 50_000

  private struct Counts {
    var commands = 0
    var names: [String: Int] = [:]
    var keys: [[UInt8]: Int] = [:]
    var clients: [String: Int] = [:]
  }
  private let counts = Mutex(Counts())
  private let table: CommandTable

  init(_ table: CommandTable) { self.table = table }

  /// `1700000000.123456 [0 127.0.0.1:50000] "get" "key"`
  private func count(_ line: [UInt8]) {
    // An IPv6 address has brackets, too.
    guard let open = line.firstIndex(of: UInt8(ascii: "[")),
      let quote = line[open...].firstIndex(of: UInt8(ascii: "\"")),
      let close = line[open..<quote].lastIndex(of: UInt8(ascii: "]")),
      let arguments = QuotedArguments.split(line[(close + 1)...]), let name = arguments.first
    else { return }
    let client =
      line[open..<close].split(separator: UInt8(ascii: " ")).last.map { String(decoding: $0, as: UTF8.self) } ?? "?"
    let command = String(decoding: name, as: UTF8.self).uppercased()
    let key = key(arguments)
    counts.withLock { counts in
      counts.commands += 1
      Self.add(command, to: &counts.names)
      Self.add(client, to: &counts.clients)
      if let key { Self.add(key, to: &counts.keys) }
    }
  }

  private static func add<Name: Hashable>(_ name: Name, to counts: inout [Name: Int]) {
    if counts[name] != nil || counts.count < namesMax { counts[name, default: 0] += 1 }
  }

  /// The first key.
  private func key(_ arguments: [[UInt8]]) -> [UInt8]? {
    guard
      let record = arguments[0].withUnsafeBytes({ bytes in bytes.baseAddress.flatMap { table.find($0, bytes.count) } }),
      case .index(let index)? = record.pointee.spec.keys.first?.begin, index < arguments.count
    else { return nil }
    return arguments[index]
  }

  var json: JSON {
    func busiest<Name: Hashable>(_ counts: [Name: Int], _ member: String, _ value: (Name) -> JSON) -> JSON {
      let sorted = counts.sorted { $0.value > $1.value }.prefix(Self.shownMax)
      return .array(
        sorted.map {
          .object([.init(name: member, value: value($0.key)), .init(name: "count", value: JSON($0.value))])
        })
    }
    let counts = counts.withLock { $0 }
    return [
      "commands": JSON(counts.commands), "names": busiest(counts.names, "name") { .string($0) },
      "keys": busiest(counts.keys, "key") { key in
        var text: [UInt8] = []
        ReplyTranslator.write(key[...], to: &text)
        return .text(text)
      }, "clients": busiest(counts.clients, "address") { .string($0) },
    ]
  }

  /// Takes the lines of MONITOR until the connection is closed.
  struct Reader: ReplyReader {
    let sample: TrafficSample
    private var parser = RESPReplyParser()

    init(_ sample: TrafficSample) { self.sample = sample }

    mutating func take(_ bytes: UnsafeRawBufferPointer) throws -> Bool {
      parser.append(bytes)
      while let value = try parser.next() {
        if case .error(let line) = value { throw ReplyTranslator.Refusal(text: String(decoding: line, as: UTF8.self)) }
        if let line = value.bytes { sample.count(line) }
      }
      return false
    }
  }
}

extension ConsoleSite {
  /// `api/sample`: MONITOR costs the node time for each command, so there is one sample at a time, and it is short.
  func sample(_ request: WebRequest) async throws(WebError) -> WebResponse {
    let viewer = try admit(request)
    let milliseconds = min(max(1, try json(request)["millis"]?.integer ?? 500), TrafficSample.millisecondsMax)
    guard !isSampling.exchange(true, ordering: .acquiring) else {
      throw WebError(status: 429, text: "Another page is taking a sample.", headers: [("Retry-After", "1")])
    }
    defer { isSampling.store(false, ordering: .releasing) }
    let sample = TrafficSample(host.commandTable)
    do {
      let connection = try await NodeConnection.open(to: host, from: viewer.address, as: viewer.user, on: group)
      let end = Task {
        _ = try? await Task.sleep(for: .milliseconds(milliseconds))
        connection.close()
      }
      defer { end.cancel() }
      _ = try await connection.exchange(RESPCommand.encode("MONITOR"), TrafficSample.Reader(sample), within: nil)
    } catch let refusal as ReplyTranslator.Refusal {
      throw .forbidden(refusal.text)
    } catch {
      // The time is over.
    }
    guard case .object(let members) = sample.json else { throw .notFound }
    return WebResponse(.object([.init(name: "millis", value: .integer(milliseconds))] + members))
  }
}
