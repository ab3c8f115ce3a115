import TernEngine

@testable import TernReplication

func id(_ digit: Character) -> ReplicationID { ReplicationID(String(repeating: digit, count: 40)) ?? .none }
func bytes(_ text: String) -> [UInt8] { Array(text.utf8) }
func words(_ texts: String...) -> [[UInt8]] { texts.map { Array($0.utf8) } }

extension Sequence<DownstreamAction> {
  var lines: [String] { compactMap { if case .log(_, let line) = $0 { line } else { nil } } }
  var withoutLog: [DownstreamAction] { filter { if case .log = $0 { false } else { true } } }
  func sent(to id: Int) -> String {
    reduce(into: "") { if case .send(id, let bytes) = $1 { $0 += String(decoding: bytes, as: UTF8.self) } }
  }
}

extension Sequence<UpstreamAction> {
  var lines: [String] { compactMap { if case .log(_, let line) = $0 { line } else { nil } } }
  var withoutLog: [UpstreamAction] { filter { if case .log = $0 { false } else { true } } }
  var sent: String {
    reduce(into: "") { if case .send(_, let bytes) = $1 { $0 += String(decoding: bytes, as: UTF8.self) } }
  }
}

extension UpstreamMachine {
  mutating func receive(_ bytes: [UInt8], link: Int = 1, now: Int64) -> [UpstreamAction] {
    var actions: [UpstreamAction] = []
    bytes.withUnsafeBytes { received($0, link: link, now: now, into: &actions) }
    return actions
  }
  mutating func receive(_ text: String, link: Int = 1, now: Int64) -> [UpstreamAction] {
    receive(Array(text.utf8), link: link, now: now)
  }
}
