import Foundation
import TernEngine
import TernQueryLanguage

func bytes(_ text: String) -> [UInt8] { Array(text.utf8) }
func string(_ bytes: some Collection<UInt8>) -> String { String(decoding: bytes, as: UTF8.self) }

/// The result, or a minus and the error.
func outcome(_ body: () throws -> String) -> String {
  do { return try body() } catch { return "-\(error)" }
}

/// Lines of `input  ->  expected`.
func examples(_ table: String) -> [(input: String, expected: String)] {
  table.split(separator: "\n").map { $0.components(separatedBy: "  ->  ") }.map { ($0[0], $0[1]) }
}

/// A few random edits, mostly with pieces of the other examples.
func mutated(_ examples: [String], _ random: inout some RandomNumberGenerator) -> [UInt8] {
  var text: [UInt8] = bytes(examples.randomElement(using: &random)!)
  for _ in 0..<Int.random(in: 1...3, using: &random) {
    let other: [UInt8] = bytes(examples.randomElement(using: &random)!) + [UInt8.random(in: 0...255, using: &random)]
    let start: Int = Int.random(in: 0...text.count, using: &random)
    let piece = other.dropFirst(Int.random(in: 0...other.count, using: &random)).prefix(
      Int.random(in: 0...6, using: &random))
    text.replaceSubrange(start..<min(text.count, start + Int.random(in: 0...3, using: &random)), with: piece)
  }
  return text
}

/// Runs `body` on a thread with the smallest stack that Tern supports.
func onSmallStack(_ body: @escaping @Sendable () -> String) async -> String {
  await withCheckedContinuation { continuation in
    let thread: Thread = Thread { continuation.resume(returning: body()) }
    thread.stackSize = 512 << 10
    thread.start()
  }
}

func show(_ value: RowValue) -> String {
  if case .list(let values) = value { return "[" + values.map(show).joined(separator: ",") + "]" }
  return value.asText.map(string) ?? "null"
}

func written(isRESP3: Bool = false, _ body: (ReplyBuffer) throws -> Void) -> String {
  let reply: ReplyBuffer = ReplyBuffer()
  defer { reply.destroy() }
  reply.isRESP3 = isRESP3
  return outcome {
    try body(reply)
    return string(reply.bytes).components(separatedBy: "\r\n").dropLast().joined(separator: " ")
  }
}
