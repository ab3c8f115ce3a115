import TernEngine
import TernMirror
import TernNode
import TernSharding

@testable import MirrorTrials

/// A mirror that follows a node with one key, whose value is 1, to a cluster of three shards. The first shard has the
/// key.
final class Scene: MirrorEnvironment, ServerNetwork, @unchecked Sendable {
  static let key: [UInt8] = Array("{3}n".utf8)

  let time: Timeline = Timeline(seed: 1)
  let cluster: ModelCluster
  let source: NodeCore
  private var mirror: MirrorMachine?
  private var hasSucceeded: Bool?
  /// Why the last switch or return has failed.
  private(set) var refusal: String = ""
  var leaseEnd: Int64 = .max
  var isDiskFull: Bool = false
  /// The value of the key in each snapshot that was saved.
  private(set) var saved: [String?] = []

  /// - Parameter shards: 1 for a single server
  init(shards: Int = 3) {
    source = time.makeCore()
    cluster = ModelCluster(time, shards: shards, hasReplicas: shards > 1)
    write("INCR {3}n")
    restartMirror()
    time.run(for: 3000)
  }

  /// Breaks the cycles of references.
  func end() {
    mirror.take()?.stop()
    for connection in cluster.shards.flatMap(\.connections) { connection.endAtServer() }
    time.end()
  }

  var targetValue: String? { cluster.holder(of: Self.key).call([words("GET {3}n")]).first?.text }

  /// The same after the mirror has had time.
  var settledValue: String? {
    time.run(for: 2000)
    return targetValue
  }

  var status: MirrorStatus? { source.mirrorStatus }

  /// Also after a switch.
  func sourceValue(_ key: String) -> String? {
    let reply: [UInt8]? = try? source.execute(forMirror: words("GET \(key)"), now: time.now)
    return RESPValue.all(in: reply ?? []).first?.text
  }

  func write(_ command: String) { source.call([words(command)], now: time.now) }

  func stopMirror() { mirror.take()?.stop() }

  func restartMirror() {
    stopMirror()
    mirror = MirrorMachine(self, to: cluster.shards.map(\.address))
  }

  /// Delays both directions: each call draws one.
  func stall(_ shard: ModelShard, milliseconds: Int64) {
    for connection in shard.connections { for _ in 0..<20 { connection.stall(milliseconds: milliseconds) } }
  }

  func switchOver(isForced: Bool = false) -> Bool {
    mirror?.switchOver(withinMilliseconds: 3000, isForced: isForced) { [self] in finish($0) }
    return outcome()
  }

  func returnHere(
    withinMilliseconds limit: Int64 = 3000, holdingMilliseconds hold: Int64 = 60_000, acceptsLoss: Bool = false
  ) -> Bool {
    mirror?.returnHere(withinMilliseconds: limit, holdingMilliseconds: hold, acceptsLoss: acceptsLoss) { [self] in
      finish($0)
    }
    return outcome()
  }

  private func finish<Value>(_ result: Result<Value, ServerFailure>) {
    if case .failure(let failure) = result { refusal = failure.description }
    hasSucceeded = (try? result.get()) != nil
  }

  private func outcome() -> Bool {
    time.run(for: 4000) { hasSucceeded != nil }
    return hasSucceeded.take() == true
  }

  var network: any ServerNetwork { self }
  var wallMilliseconds: Int64 { time.now }
  var monotonicNanoseconds: Int64 { time.now * 1_000_000 }
  func withCore<Value>(_ body: (NodeCore) throws -> Value) rethrows -> Value { try body(source) }
  func hasLed(until time: Int64) -> Bool { time < leaseEnd }
  func soon(_ body: @escaping @Sendable () -> Void) { time.after(0, body) }
  func schedule(inMilliseconds delay: Int64, _ body: @escaping @Sendable () -> Void) { time.after(delay, body) }
  func connection(to address: ServerAddress, readsReplica: Bool) -> any ServerChannel {
    ModelConnection(cluster, to: address)
  }
  func readLogFile(from offset: Int64, limit: Int) -> [UInt8]? { nil }
  func log(_ level: LogLevel, _ text: String) { time.note(text) }

  func saveSnapshot(_ completion: @escaping @Sendable (Result<String?, ServerFailure>) -> Void) {
    time.after(100) { [self] in
      guard !isDiskFull else { return completion(.failure(ServerFailure(description: "the disk is full"))) }
      saved.append(sourceValue("{3}n"))
      completion(.success("file \(saved.count)"))
    }
  }
}
