/// Small programs at random, the same for a seed everywhere: expressions of all kinds, loops, closures, tables,
/// strings, metatables, coroutines and errors. They end, and print nothing that differs from one implementation to
/// another (such as addresses).
struct RandomPrograms {
  private var state: UInt64
  private var depth = 0
  private var variables: [String] = []

  init(seed: UInt64) { state = seed &* 0x9E37_79B9_7F4A_7C15 | 1 }

  mutating func next(_ bound: Int) -> Int {
    state ^= state << 13
    state ^= state >> 7
    state ^= state << 17
    return Int(state >> 11) % max(1, bound)
  }

  mutating func pick<T>(_ values: [T]) -> T { values[next(values.count)] }

  mutating func program() -> String {
    variables = ["t", "s", "o"]
    var text = "local t, s, o = {1, 2, x = 3, y = 'why'}, 'text', object() "
    for _ in 0..<(3 + next(8)) { text += statement() + " " }
    return text + "show(t) print(s, " + expression() + ")"
  }

  // MARK: statements

  private mutating func statement() -> String {
    depth += 1
    defer { depth -= 1 }
    let outer = variables
    defer { if depth > 1 { variables = outer } }
    switch next(depth > 3 ? 6 : 20) {
    case 0, 1:
      let value = expression()
      let name = "v\(variables.count)"
      variables.append(name)
      return "local \(name) = \(value)"
    case 2: return "\(variable()) = \(expression())"
    case 3: return "t[\(expression())] = \(expression())"
    case 4: return "print(\(expression()), \(expression()))"
    case 5: return "\(variable()), t[\(expression())], \(variable()) = \(expression()), \(expression())"
    case 6:
      return "if \(expression()) then \(statement()) elseif \(expression()) then \(statement()) else \(statement()) end"
    case 7:
      return
        "for i = \(next(5)), \(next(9)), \(pick(["1", "2", "-1", "0.5"])) do \(inner("i")) if i > 20 then break end end"
    case 8: return "for k, v in pairs({\(expression()), \(expression()), a = \(expression())}) do \(inner("k")) end"
    case 9: return "do local n = 0 while n < \(next(6)) do n = n + 1 \(statement()) end end"
    case 10: return "do local n = 0 repeat n = n + 1 local m = \(expression()) until n > \(next(4)) or m end"
    case 11:
      return
        """
        do local f = function(a, ...) \(inner("a")) return a, ... end print(pcall(f, \(expression()), \
        \(expression()))) end
        """
    case 12: return "print(pcall(function() return \(expression()) end))"
    case 13: return "t[#t + 1] = function() return \(variable()) end"
    case 14:
      return
        """
        do local fs = {} for i = 1, 3 do local x = \(expression()) fs[i] = function(y) x = y or x return x, i end \
        end print(fs[2](\(expression()))) print(fs[2]()) end
        """
    case 15:
      return
        """
        do local co = coroutine.wrap(function(a) \(inner("a")) a = coroutine.yield(\(expression())) \(inner("a")) \
        return a end) print(pcall(co, \(expression()))) print(pcall(co, \(expression()))) end
        """
    case 16:
      return "do local list = {\(next(9)), \(next(9)), \(next(9)), 5, \(next(9))} \(listOperation()) show(list) end"
    case 17:
      return
        """
        for a, b in ('\(pick(["k=v, x=10", "one two  three", "1,2,,3", ""]))'):gmatch('\(pattern())') do \
        \(inner("a")) end
        """
    case 18:
      return
        """
        do local function walk(n, ...) if n < 1 then return select('#', ...), ... end return walk(n - 1, \
        \(expression()), ...) end print(walk(\(next(4)))) end
        """
    default: return "o.\(pick(["x", "y", "z"])) = \(expression())"
    }
  }

  private mutating func listOperation() -> String {
    pick([
      "table.sort(list)", "table.sort(list, function(a, b) return a > b end)", "table.insert(list, 2, 'new')",
      "table.remove(list, 1)",
      "table.remove(list)",
      "list[#list] = nil", "list[3] = nil", "print(unpack(list, 2, 4))", "print(table.concat(list, ', '))",
      "list[7] = 7",
      "table.insert(list, \(next(9)))", "for i, v in ipairs(list) do list[i] = v % 3 end",
    ])
  }

  private mutating func inner(_ variable: String) -> String {
    variables.append(variable)
    defer { variables.removeLast() }
    return "do \(statement()) end"
  }

  // MARK: expressions

  private mutating func variable() -> String { pick(variables) }

  private mutating func expression() -> String {
    depth += 1
    defer { depth -= 1 }
    switch next(depth > 5 ? 4 : 24) {
    case 0: return pick(["0", "1", "-1", "2.5", "1e15", "100", "3", "7", "0.1", "255", "(1/0)", "2^53"])
    case 1:
      return pick([
        "nil", "true", "false", "''", "'a'", "'10'", "'0x1F'", "'hello world'", "'%d+'", "{}", "{1, 2, 3}", "{nil, 2}",
      ])
    case 2, 3: return variable()
    case 4...7: return "(\(expression()) \(pick(["+", "-", "*", "/", "%", "..", "^"])) \(expression()))"
    case 8, 9: return "(\(expression()) \(pick(["==", "~=", "<", ">", "<=", ">="])) \(expression()))"
    case 10, 11: return "(\(expression()) \(pick(["and", "or"])) \(expression()))"
    case 12: return "(\(pick(["not ", "- ", "#"]))\(expression()))"
    case 13: return "(\(expression())).\(pick(["x", "y", "len", "z"]))"
    case 14: return "(\(expression()))[\(expression())]"
    case 15: return "{\(expression()), \(pick(["x = ", "[2] = ", ""]))\(expression()), \(expression())}"
    case 16:
      let function = pick(["len", "upper", "reverse", "byte", "lower"])
      return "string.\(function)(\(expression()))"
    case 17:
      let call = pick([
        "sub(#, 2, -2)", "rep(#, 3)", "find(#, 'l')", "gsub(#, '%w', '%0%0')", "format('%s|%5.1f', #, 2.25)",
        "match(#, '(%a+) ?(%a*)')",
      ])
      return "string.\(call.replacing("#", with: expression()))"
    case 18: return pick(["math.floor", "tostring", "tonumber", "type", "math.max"]) + "(\(expression()))"
    case 19:
      return
        """
        ('\(pick(["key=value", "a1b22c333", "[x](y)", "  pad  "]))'):\(pick(["find", "match", "gsub"]))\
        ('\(pattern())', \(expression()))
        """
    case 20:
      return """
        ('%\(pick(["d", "5d", "-5d|", "05.1f", "x", "s", "10s", "-4s|", ".2s", "q", "g", "e", "c", "i", "+d"]))')\
        :format(\(expression()))
        """
    case 21:
      return pick([
        "o", "object()", "(o + 1)", "o(2)", "o.none", "(o .. 'x')", "(-o)", "(o < object())", "(o == object())",
        "(o <= o)", "o:x()",
      ])
    default: return "select(\(pick(["1", "2", "-1", "'#'"])), \(expression()), \(expression()))"
    }
  }

  private mutating func pattern() -> String {
    let item = ["%a", "%d", "%w", ".", "[^=,]", "[%a_]", "%s", "x", "=", "%p", "[a-k]", "%S"]
    var text = pick(["", "", "", "^"])
    var isOpen = false
    for _ in 0..<(1 + next(4)) {
      if !isOpen, next(3) == 0 {
        text += pick(["(", "(", "()"])
        isOpen = text.hasSuffix("(")
      }
      text += pick(item) + pick(["", "", "*", "+", "-", "?"])
      if isOpen, next(2) == 0 {
        text += ")"
        isOpen = false
      }
    }
    return text + (isOpen ? ")" : "") + pick(["", "", "", "$"])
  }

  /// Makes programs comparable: tables are printed by their contents, and every program ends normally or with its
  /// error. The order of keys that are functions or tables depends on their addresses, so the lines are sorted.
  static let prelude = """
    local raw, names = tostring, {}
    function tostring(v) local k = type(v) if k == 'table' or k == 'function' then return k end return raw(v) end
    function show(t) local n, lines, sorts = 0, {}, false for k, v in pairs(t) do n = n + 1 lines[n] = tostring(k) .. \
    ' ' .. tostring(v) sorts = sorts or type(k) == 'table' or type(k) == 'function' end if sorts then \
    table.sort(lines) end for i = 1, math.min(n, 20) do print(lines[i]) end print(#t) end
    local class = {x = function(self) return self.n end, __add = function(a, b) return 'sum' end, __concat = \
    function(a, b) return 'both' end, __unm = function(a) return a end, __call = function(self, x) return x end, __lt \
    = function(a, b) return a.n < b.n end, __le = function(a, b) return a.n <= b.n end, __eq = function(a, b) return \
    a.n == b.n end, __newindex = function(t, k, v) rawset(t, k, v == nil and 'gone' or v) end} class.__index = class
    function object() return setmetatable({n = 5}, class) end

    """
}

extension String {
  fileprivate func replacing(_ mark: Character, with text: String) -> String {
    split(separator: mark, omittingEmptySubsequences: false).joined(separator: text)
  }
}
