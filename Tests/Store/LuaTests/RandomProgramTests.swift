import Foundation
import TernLua
import Testing

/// Randomly generated programs.
struct RandomProgramTests {
  /// More with a larger number in the environment: Tests/Scripts/lua.sh.
  private static let rounds = ProcessInfo.processInfo.environment["TERN_LUA_ROUNDS"].flatMap { Int($0) } ?? 1
  private static let firstSeed = ProcessInfo.processInfo.environment["TERN_LUA_SEED"].flatMap { UInt64($0) } ?? 1

  @Test func `random programs print what lua5.1 prints`() throws {
    var machine = try Machine()
    for seed in Self.firstSeed..<Self.firstSeed + UInt64(Self.rounds) {
      var programs = RandomPrograms(seed: seed)
      var text = RandomPrograms.prelude
      for i in 0..<300 {
        text += "print('program \(i)', pcall(loadstring([==[\(programs.program())]==], '=program')))\n"
      }
      let expected = try ReferenceLua.run(Array(text.utf8)).split(separator: "\n", omittingEmptySubsequences: false)
      #expect(expected.count > 300)
      let actual = machine.run(text).split(separator: "\n", omittingEmptySubsequences: false)
      guard let line = zip(expected, actual).enumerated().first(where: { $0.element.0 != $0.element.1 })?.offset else {
        #expect(actual.count == expected.count)
        continue
      }
      let program = expected[..<line].filter { $0.hasPrefix("program ") }.count
      Issue.record(
        """
        seed \(seed), program \(program), printed \(actual[line]), not \(expected[line]):\n\
        \(text.split(separator: "\n")[program + 3])
        """
      )
      return
    }
  }

  /// Valid programs with random changes: the interpreter has to survive them, and run the next one.
  @Test func `programs with random changes do no harm`() throws {
    var settings = LuaSettings()
    settings.memoryLimit = 32 << 20
    settings.collectionThreshold = 64 << 10
    var machine = try Machine(settings)
    let sources = try CorpusTests.programs.filter { $0 != "patterns.lua" && $0 != "limits.lua" }.map {
      try Array(Data(contentsOf: CorpusTests.folder.appendingPathComponent($0)))
    }
    var random = RandomPrograms(seed: Self.firstSeed + 41)
    for i in 0..<(1500 * Self.rounds) {
      let program = Self.changed(sources, &random)
      machine.lua.stepsLeft = 10_000
      machine.lua.collectsEvery = i % 7 == 0 ? 500 : 0
      let output = machine.run(program)
      #expect(!output.contains("internal error"), "\(String(decoding: program, as: UTF8.self))")
    }
    machine.lua.stepsLeft = .max
    machine.lua.collectsEvery = 0
    // It uses no global, since a changed program may have replaced any of them.
    let program = "local t = {} for i = 1, 100 do t[i] = i end return t[100].x"
    #expect(machine.run(program) == "stdin:1: attempt to index field '?' (a number value)")
  }

  private static func changed(_ sources: [[UInt8]], _ random: inout RandomPrograms) -> [UInt8] {
    let values = [
      "0", "-1", "1e308", "-1e308", "0/0", "1/0", "-1/0", "2147483648", "4294967296", "9007199254740993", "-0", "0.5",
      "255", "256", "nil",
      "{}",
      "''", "...", "print", "function() end", "#t", "1e-300", "coroutine.yield", "pcall",
      "setmetatable({}, {__index = print})",
    ]
    // Lines of all programs, or one whole program with only its numbers changed: that gets further.
    let isWhole = random.next(3) == 0
    var program: [UInt8] = []
    if isWhole {
      program = random.pick(sources)
    } else {
      for _ in 0..<(1 + random.next(10)) { program += random.pick(random.pick(sources).split(separator: 10)) + [10] }
    }
    for _ in 0..<random.next(6) where !program.isEmpty {
      let at = random.next(program.count)
      switch isWhole ? 2 : random.next(4) {
      case 0: program.remove(at: at)
      case 1: program[at] = program[random.next(program.count)]
      case 2:
        if let digit = program[at...].firstIndex(where: { $0 >= 48 && $0 < 58 }) {
          program.replaceSubrange(digit...digit, with: Array(random.pick(values).utf8))
        }
      default:
        program.insert(
          contentsOf: program[at..<min(program.count, at + random.next(20))], at: random.next(program.count))
      }
    }
    return program
  }
}
