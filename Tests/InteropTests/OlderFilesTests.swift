import Foundation
import SampleSupport
import TernEngine
import TestSupport
import Testing

/// Servers start from the files that earlier versions wrote: Tests/DataFiles/make.sh wrote them.
@Suite struct OlderFilesTests {
  private static let versions: [String] = ["b95f921", "0161af38"]

  private func start(_ directory: TemporaryDirectory) async throws -> ServerProcess {
    try await ServerProcess.start(.tern, configuration: ["dir \(directory.path)"], in: directory)
  }

  private func digest(_ directory: TemporaryDirectory) throws -> String {
    String(decoding: try directory.read("digest").prefix { $0 != 10 }, as: UTF8.self)
  }

  @Test(arguments: versions, ["rdb", "aof"]) func `data of every type are read whole`(version: String, kind: String) async throws {
    let directory = try TemporaryDirectory(dataFiles: "\(version)/\(kind)")
    let server = try await start(directory)
    #expect(try await server.ask("DEBUG", "DIGEST").text == digest(directory))
    #expect(try await server.ask("XPENDING", "stream", "group").elements?.first == .integer(1))
    #expect(try await server.ask("HPEXPIRETIME", "fields", "FIELDS", "1", "goes") == .array([.integer(4_102_444_800_123)]))
    #expect(try await server.ask("GET", "elsewhere", database: 3).text == "1")
    if kind == "aof" { #expect(try await server.ask("GET", "after").text == "1") }
    // It writes such files as well.
    let expected = try await server.ask("DEBUG", "DIGEST").text
    #expect(try await server.ask(kind == "rdb" ? "SAVE" : "BGREWRITEAOF").isError == false)
    await server.stop()
    let again = try await server.restarted()
    #expect(try await again.ask("DEBUG", "DIGEST").text == expected)
  }

  @Test(arguments: versions) func `a member of a quorum keeps its promise and its data`(version: String) async throws {
    let directory = try TemporaryDirectory(dataFiles: "\(version)/quorum")
    let server = try await start(directory)
    let status = try await server.info()
    #expect(status["tern_promise"] == "5" && status["tern_history_epoch"] == "5", "\(status.text)")
    #expect(status["tern_trusted"] == "1" && status["tern_state"] == "idle", "\(status.text)")
    #expect(try await server.ask("TERN", "FENCE", "5").text?.hasPrefix("STALEEPOCH") == true)
    let answer = try await server.ask("TERN", "FENCE", "6").elements ?? []
    let numbers = answer.prefix(4).compactMap(\.integerValue)
    try #require(numbers.count == 4)
    #expect(try await server.ask("TERN", "PROMOTE", "6", "\(numbers[0])", "\(numbers[1])", "\(numbers[3])").text == "OK")
    #expect(try await server.ask("DEBUG", "DIGEST").text == digest(directory))
  }

  @Test(arguments: versions) func `a sentinel knows its group, its epoch and the replicas`(version: String) async throws {
    let directory = try TemporaryDirectory(dataFiles: "\(version)/sentinel")
    let sentinel = try await ServerProcess.start(.tern, as: .sentinel, configuration: ["dir \(directory.path)"], in: directory)
    let fields = try await sentinel.ask("SENTINEL", "MASTER", "mymaster").elements?.compactMap(\.text) ?? []
    func field(_ name: String) -> String? { fields.firstIndex(of: name).map { fields[$0 + 1] } }
    #expect(field("num-slaves") == "1" && field("config-epoch") == "3" && field("down-after-milliseconds") == "2500", "\(fields)")
  }

  @Test func `users keep their passwords and rules`() async throws {
    let server: ServerProcess = try await start(TemporaryDirectory(dataFiles: "0161af38/users"))
    let commands: [[String]] = [
      ["AUTH", "shop", "wrong"], ["AUTH", "gone", "secret"], ["AUTH", "shop", "secret"], ["SET", "shop:a", "1"], ["GET", "other"],
      ["STRLEN", "report:a"], ["SET", "report:a", "1"], ["FLUSHALL"],
    ]
    let codes: [Substring] = try await server.connect().pipeline(commands).map { ($0.text ?? "number").prefix { $0 != " " } }
    #expect(codes == ["WRONGPASS", "WRONGPASS", "OK", "OK", "NOPERM", "number", "NOPERM", "NOPERM"])
  }

  @Test func `a mirror continues from its place in the target`() async throws {
    let target: ServerProcess = try await start(TemporaryDirectory(dataFiles: "0161af38/mirror-target"))
    let directory: TemporaryDirectory = try TemporaryDirectory(dataFiles: "0161af38/mirror")
    let server: ServerProcess = try await start(directory)
    #expect(try await server.ask("CONFIG", "SET", "mirror-to", "127.0.0.1:\(target.port)").text == "OK")
    try await target.wait("the write that it lacked", within: .seconds(30)) {
      try await target.ask("MGET", "mirrored", "later").elements?.map(\.text) == ["1", "2"] ? nil : server.log
    }
    #expect(!server.log.contains("copies"), "\(server.log)")
  }

  @Test func `a node that has switched still sends clients away`() async throws {
    let directory: TemporaryDirectory = try TemporaryDirectory(dataFiles: "0161af38/switched")
    let server: ServerProcess = try await start(directory)
    #expect(try await server.connect().send("GET", "mirrored").text?.hasPrefix("MOVED") == true)
  }

  @Test func `all commands and directives still exist`() async throws {
    let names: TemporaryDirectory = try TemporaryDirectory(dataFiles: "0161af38/names")
    let server: ServerProcess = try await ServerProcess.start(.tern)
    for (file, question) in [("commands", ["COMMAND", "LIST"]), ("directives", ["CONFIG", "GET", "*"])] {
      let recorded: [String] = String(decoding: try names.read(file), as: UTF8.self).split(separator: "\n").map(String.init)
      let present: [String] = try await server.ask(question).elements?.compactMap(\.text) ?? []
      #expect(recorded.count > 100 && Set(recorded).subtracting(present) == [])
    }
  }
}
