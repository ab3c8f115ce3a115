import TernLua
import TestSupport
import Testing

/// Scripts that would hold a host up, or take its memory or its stack: each ends, and the next one runs.
struct LimitTests {
  private static let ending: [(program: String, output: String)] = [
    ("while true do end", "stopped"), ("while true do pcall(function() while true do end end) end", "stopped"),
    ("local function f() return f() end return f()", "stopped"),
    ("local function f() return 1 + f() end return f()", "stdin:1: stack overflow"),
    (
      "local t = setmetatable({}, {__index = function(t, k) return t[k + 1] end}) return t[1]",
      "stdin:1: C stack overflow"
    ),
    ("local t = setmetatable({}, {}) getmetatable(t).__tostring = tostring tostring(t)", "C stack overflow"),
    ("local s = 'x' while true do s = s .. s end", "outOfMemory"),
    ("return #string.rep('x', 1e8)", "stdin:1: memory allocation error: block too big"),
    ("local t = {} for i = 1, 1e9 do t[i] = {i} end", "outOfMemory"),
    (
      "return string.find(string.rep('a', 60), string.rep('a?', 30) .. string.rep('a', 61))",
      "stdin:1: pattern takes too long"
    ),
    ("return string.find(string.rep('a', 3000), '.-.-.-.-b')", "stdin:1: pattern takes too long"),
    ("local t = {} for i = 1, 1e6 do t[i] = i end while true do table.insert(t, 1, 0) end", "stopped"),
    ("local s, p = ('a'):rep(1e6), ('a'):rep(5e5) .. 'b' for i = 1, 1e6 do s:find(p, 1, true) end", "stopped"),
    ("local s = ('x'):rep(1e6) while true do s:upper() end", "stopped"),
    ("return table.concat({}, 'x', 1, 2^31 - 1)", "stdin:1: invalid value (nil) at index 1 in table for 'concat'"),
    ("return unpack({}, 1, 1e8)", "stdin:1: too many results to unpack"),
    ("return ('%99.99f'):rep(1e5):format(1)", "stdin:1: bad argument #2 to 'format' (no value)"),
    ("('x'):rep(1e5):find('[' .. ('ab'):rep(1e5) .. ']-y')", "stopped"),
    ("('x'):rep(1e6):gsub('.*', ('%0'):rep(1000))", "stdin:1: memory allocation error: block too big"),
    ("cjson.encode(('\\0'):rep(6e6))", "stdin:1: memory allocation error: block too big"),
    ("('%q'):format(('\\0'):rep(9e6))", "stdin:1: memory allocation error: block too big"),
    ("local a, b = ('x'):rep(1e7), ('x'):rep(1e7) while a == b do end", "stopped"),
    ("local a, b = ('x'):rep(1e7), ('x'):rep(1e7) local t = {[a] = 1} while t[b] do end", "stopped"),
    ("local f = ('x'):rep(1e6) while true do struct.size(f) end", "stopped"),
    ("local t = {} for i = 1, 2e5 do t[i] = {} end while true do collectgarbage() end", "stopped"),
    (
      """
      local t = {} for i = 1, 1e5 do t['k' .. i] = i end for k in pairs(t) do t[k] = nil end while true do \
      cjson.encode(t) end
      """,
      "stopped"
    ),
    ("local t = {1} for i = 1, 40 do t = {t, t} end cjson.encode(t)", "stopped"),
    ("local t = {} for i = 1, 14 do t = {t, t, t, t, t, t, t, t} end cmsgpack.pack(t)", "stopped"),
    ("local s = ('['):rep(900) .. ('1,'):rep(1e5) while true do pcall(cjson.decode, s) end", "stopped"),
    ("local t = {} for i = 1, 1e5 do t[i] = 'x' end t[1e5] = {} while true do pcall(table.concat, t) end", "stopped"),
    (
      "local co co = coroutine.wrap(function() return co() end) co()",
      "stdin:1: stdin:1: cannot resume running coroutine"
    ),
  ]

  @Test(.long, arguments: 0..<ending.count) func `a script that would not end is ended`(number: Int) throws {
    var settings = LuaSettings()
    settings.memoryLimit = 32 << 20
    var machine = try Machine(settings, protected: true)
    let (program, output) = LimitTests.ending[number]
    machine.lua.stepsLeft = 2_000_000
    #expect(machine.run(program) == output)
    machine.lua.stepsLeft = .max
    #expect(machine.run("print(1 + 1)") == "2\n")
  }

  @Test func `without a limit on the address space, a script may use its whole memory limit`() throws {
    var machine: Machine = try Machine()
    #expect(machine.run("local t = {} for i = 1, 100 do t[i] = ('x'):rep(1e6 + i) end print(#t)") == "100\n")
  }

  @Test func `garbage alone does not end a script`() throws {
    var settings = LuaSettings()
    settings.memoryLimit = 32 << 20
    var machine = try Machine(settings)
    #expect(
      machine.run(
        "for i = 1, 3e5 do local t = {i, i + 1} end local s for i = 1, 300 do s = ('x'):rep(1e6) end print(#s)")
        == "1000000\n")
    #expect(machine.lua.collections > 0)
  }

  @Test(.long, arguments: [false, true])
  func `a survivor at the end of a full heap does not stop later scripts`(expectsSurvivors: Bool) throws {
    var settings = LuaSettings()
    settings.memoryLimit = 32 << 20
    var machine = try Machine(settings)
    let fill = "local t for i = 1, 1e9 do t = {t, ('x'):rep(100) .. i} last = t[2] end"
    // It keeps a quarter of the limit, and makes several times the limit in garbage.
    let work =
      "local t = {} for i = 1, 1e6 do t[i % 6e4 + 1] = ('y'):rep(100) .. i end print(#t, last:sub(1, 3), kept[1])"
    #expect(machine.run("kept = {'old'}") == "")
    for _ in 0..<3 {
      #expect(machine.run(fill) == "outOfMemory")
      for _ in 0..<2 {
        let script = try machine.compile(Array(work.utf8))
        if expectsSurvivors { machine.lua.expectSurvivors() }
        #expect(machine.run(script) == "60000\txxx\told\n")
        machine.lua.release(script)
      }
    }
  }

  @Test func `with little address space scripts have less memory, and with too little there is no interpreter`() throws
  {
    var settings = LuaSettings()
    settings.addressSpace = 32 << 20
    var machine = try Machine(settings)
    #expect(machine.run("local t = {} for i = 1, 1e5 do t[i] = {i} end print(#t)") == "100000\n")
    #expect(machine.run("local t = {} for i = 1, 1e9 do t[i] = {i} end") == "outOfMemory")
    #expect(machine.run("local s for i = 1, 100 do s = ('x'):rep(1e6) end print(#s)") == "1000000\n")
    settings.addressSpace = 16 << 20
    do throws(LuaSetupError) {
      _ = try LuaInterpreter.make(settings)
      Issue.record("there is an interpreter")
    } catch { #expect(error.description == "cannot reserve address space for scripts (32 MB at least)") }
  }

  @Test func `odd arguments are answered, not trapped on`() throws {
    var machine = try Machine()
    let output = machine.run(
      """
      local odd = {0/0, 1/0, -1/0, 2^31, 2^32, 2^53, -2^63, 1e308, -1, 0, 0.5, '', 'x', {}, print, true}
      for _, library in ipairs({string, table, math, cjson, cmsgpack, struct, bit, coroutine, _G}) do
        for name, f in pairs(library) do
          if type(f) == 'function' and name ~= 'print' then
            for _, a in pairs(odd) do for _, b in pairs(odd) do pcall(f, a, b) pcall(f, 'abc', a, b) pcall(f, {1, 2, \
      3}, a, b) end end
          end
        end
      end
      print('done')
      """)
    // Functions that iterate over a table call `print` for each element.
    #expect(output.hasSuffix("done\n"))
  }

  @Test func `deep nesting in a text is an error`() throws {
    var machine = try Machine()
    for (open, close) in [
      ("(", ")"), ("{", "}"), ("- ", ""), ("function() return ", " end"), ("not ", ""), ("a[", "]"), ("f(", ")"),
      ("2^", ""),
    ] {
      let text = "return " + String(repeating: open, count: 100_000) + "1" + String(repeating: close, count: 100_000)
      #expect(machine.run(text).contains("chunk has too many syntax levels"), "\(open)")
    }
    let blocks = String(repeating: "do ", count: 100_000)
    #expect(machine.run(blocks).contains("chunk has too many syntax levels"))
  }

  @Test func `a text that would take long to compile is an error`() throws {
    var machine = try Machine()
    #expect(machine.run([UInt8](repeating: 32, count: 17 << 20)) == "stdin: the text is too long")
    let name = String(repeating: " ", count: 43) + "..."
    #expect(machine.run("print(loadstring((' '):rep(17e6)))") == "nil\t[string \"\(name)\"]: the text is too long\n")
    #expect(machine.run("print('next')") == "next\n")
  }

  @Test func `bytecode is refused`() throws {
    var machine = try Machine()
    #expect(machine.run([27] + Array("LuaQ\0".utf8)) == "stdin:1: unexpected symbol near 'char(27)'")
    #expect(
      machine.run("print(loadstring('\\27Lua'))")
        == "nil\t[string \"\u{1b}Lua\"]:1: unexpected symbol near 'char(27)'\n")
    #expect(machine.run("string.dump(function() end)") == "stdin:1: unable to dump given function")
  }
}
