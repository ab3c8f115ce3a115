import Foundation
import TernLua
import Testing

struct HostInterfaceTests {
  private func compile(_ lua: inout LuaInterpreter, _ text: String) throws -> LuaReference {
    try Array(text.utf8).withUnsafeBytes { try lua.compile($0, name: "@user_script") }
  }

  // MARK: protection

  @Test(arguments: [
    ("x = 1", "user_script:1: Attempt to modify a readonly table"),
    ("return x", "user_script:1: Script attempted to access nonexistent global variable 'x'"),
    ("return _G.x", "user_script:1: Script attempted to access nonexistent global variable 'x'"),
    ("string.len = nil", "user_script:1: Attempt to modify a readonly table"),
    ("rawset(_G, 'x', 1)", "Attempt to modify a readonly table"),
    ("table.insert(string, 1)", "Attempt to modify a readonly table"),
    ("setmetatable(_G, {})", "Attempt to modify a readonly table"),
    ("getmetatable('').__index = 1", "user_script:1: Attempt to modify a readonly table"), ("rawget(_G, 'x')", ""),
  ]) func `globals and libraries are protected as in Redis`(script: String, output: String) throws {
    var machine = try Machine(protected: true)
    #expect(machine.run(script, name: "@user_script") == output)
  }

  // MARK: values

  @Test func `inputs are there for one run`() throws {
    var lua = try LuaInterpreter.make()
    let keys = try lua.inputName("KEYS")
    try lua.finishSetup()
    let script = try compile(&lua, "return KEYS[1] .. #KEYS")
    for _ in 0..<3 {
      lua.setInput(keys, try lua.makeTable(list: [Array("a".utf8), Array("b".utf8)]))
      #expect(lua.text(try lua.run(script).first) == "a2")
      lua.finishRun()
    }
    #expect(throws: LuaError.raised) { try lua.run(script) }
    #expect(lua.errorText() == "user_script:1: Script attempted to access nonexistent global variable 'KEYS'")
  }

  @Test func `an error can be any value, and its place is known`() throws {
    var lua = try LuaInterpreter.make()
    try lua.setGlobal(
      "fail",
      try lua.makeFunction { lua, _ throws(LuaError) in
        let table = try lua.makeTable()
        try lua.setField(table, "err", try lua.makeString("ERR of the host"))
        throw lua.raise(table)
      })
    try lua.finishSetup()
    let script = try compile(&lua, "local x = 1\npcall(fail)\nfail()")
    #expect(throws: LuaError.raised) { try lua.run(script) }
    let error = lua.errorValue
    #expect(lua.text(lua.getField(error, "err")) == "ERR of the host")
    #expect(lua.errorLocation?.source == "@user_script" && lua.errorLocation?.line == 3)
    lua.finishRun()
    for (text, shown) in [
      ("error()", "nil"), ("error(true)", "true"), ("error(5)", "user_script:1: 5"), ("error(5, 0)", "5"),
      ("error('x', 0)", "x"),
    ] {
      let script = try compile(&lua, text)
      #expect(throws: LuaError.raised) { try lua.run(script) }
      #expect(lua.errorText() == shown)
      lua.finishRun()
    }
  }

  @Test func `pcall answers the text of an error table, as in Redis`() throws {
    var machine = try Machine()
    #expect(
      machine.run("print(pcall(error, {err = 'text'})) print(type(select(2, pcall(error, {5}))))")
        == "false\ttext\ntable\n")
  }

  @Test func `only objects that a function keeps outlive the run`() throws {
    var lua = try LuaInterpreter.make()
    try lua.finishSetup()
    let library = try compile(
      &lua, "local n, log = 0, {} return function(x) n = n + 1 log[#log + 1] = x .. n return log[#log], #log end")
    let counter = lua.keep(try lua.run(library).first)
    lua.finishRun()
    for i in 1...500 {
      let results = try lua.run(counter, [try lua.makeString("entry ")])
      #expect(lua.text(results.first) == "entry \(i)")
      lua.finishRun()
    }
    let other = try compile(&lua, "local t = {} for i = 1, 1000 do t[i] = {i} end return #t")
    _ = try lua.run(other)
    lua.finishRun()
    let before = lua.memoryInUse
    for _ in 0..<100 {
      _ = try lua.run(other)
      lua.finishRun()
    }
    #expect(lua.memoryInUse == before)
  }

  @Test func `a coroutine that a function keeps continues in later runs`() throws {
    var lua = try LuaInterpreter.make()
    try lua.finishSetup()
    let library = try compile(
      &lua,
      """
      local last
      local next = coroutine.wrap(function(x) local n, log = 0, {} while true do n = n + 1 log[n] = x .. n last = {x, \
      n} x = coroutine.yield(log[n]) end end)
      return function(x) return next(x) .. last[1] end
      """)
    let function = lua.keep(try lua.run(library).first)
    lua.finishRun()
    let other = try compile(&lua, "local t = {} for i = 1, 1000 do t[i] = {i, 'other ' .. i} end return #t")
    for i in 1...200 {
      #expect(lua.text(try lua.run(function, [try lua.makeString("entry ")]).first) == "entry \(i)entry ")
      lua.finishRun()
      _ = try lua.run(other)
      lua.finishRun()
    }
  }

  @Test func `memory stays bounded when each script is new`() throws {
    var lua = try LuaInterpreter.make()
    try lua.finishSetup()
    var largest = 0
    for i in 0..<5000 {
      let script = try compile(&lua, "local name\(i) = {'value \(i)', field\(i) = \(i)} return name\(i).field\(i)")
      #expect(try lua.run(script).first.asNumber == Double(i))
      lua.finishRun()
      lua.release(script)
      largest = max(largest, lua.memoryInUse)
    }
    #expect(largest < 5 << 20)
  }

  // MARK: stopping and suspending

  @Test func `another thread can stop a script`() throws {
    var lua = try LuaInterpreter.make()
    try lua.finishSetup()
    let script = try compile(&lua, "while true do pcall(error) end")
    let flag = lua.stopFlag
    Thread.detachNewThread { flag.stop() }
    #expect(throws: LuaError.stopped) { try lua.run(script) }
    flag.clear()
    lua.finishRun()
    let next = try compile(&lua, "return 5")
    #expect(try lua.run(next).first.asNumber == 5)
  }

  @Test func `a run can be suspended anywhere in Lua code, and continued`() throws {
    var lua = try LuaInterpreter.make()
    try lua.finishSetup()
    lua.onPause = { .suspend }
    let script = try compile(
      &lua,
      """
      local sum = 0
      local co = coroutine.wrap(function() for i = 1, 1e5 do sum = sum + 1 if i % 1000 == 0 then coroutine.yield() \
      end end end)
      for i = 1, 100 do co() end
      local ok, text = pcall(function() for i = 1, 3e5 do sum = sum + 1 end error('x', 0) end)
      local t = {} for i = 1, 2e4 do t[i] = -i end table.sort(t, function(a, b) return a < b end)
      for i = 1, 1e5 do sum = sum + 1 end
      return sum .. text .. t[1]
      """)
    var suspensions = 0
    var result = LuaValue.nil
    do throws(LuaError) { result = try lua.run(script).first } catch {
      while true {
        #expect(error == .suspended)
        suspensions += 1
        do throws(LuaError) {
          result = try lua.resume().first
          break
        } catch { #expect(error == .suspended) }
      }
    }
    #expect((4...20).contains(suspensions))
    #expect(lua.text(result) == "500000x-20000")
    // A suspended run can also be given up.
    #expect(throws: LuaError.suspended) { try lua.run(script) }
    lua.finishRun()
    lua.onPause = nil
    #expect(lua.text(try lua.run(script).first) == "500000x-20000")
  }
}
