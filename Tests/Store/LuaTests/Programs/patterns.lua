-- Patterns: every item, captures, and malformed ones.
local texts = {"", "a", "hello world", "key=value; k2 = v2", "  trim me  ", "(a(b)c)(d", "2024-01-02T03:04:05", "aaa", "a.b.c", "THE (quick) fox", "x\0y", "%d", "a]b-c^d", "\200\201abc"}
local patterns = {"", ".", "%a+", "%d+", "(%w+)%s*=%s*(%w+)", "^%s*(.-)%s*$", "%b()", "(%d+)-(%d+)", "a*", "a+", "a-", "a?", "a-$", "^a", "$", "^$", "()", "()a()", "[%w_]+", "[^%s]+", "[a-c]", "[]]", "[^]]+", "[a-]", "[%a-z]", "%f[%a]%a+", "%f[%A]", "%S+", "%u+", "%l+", "%x+", "%p", "%c", "%z", "%W", "(a)(b)?", "((a)(b))", "(.)%1", "%.", "%%", "[%]%-^]", "x.y", "%D+", "[%d%.]+", "o w"}
for _, p in ipairs(patterns) do
  for _, s in ipairs(texts) do
    print(p, s, s:find(p)) print(s:match(p)) print(s:gsub(p, "<%0>")) print(s:gsub(p, "%%", 1))
    local n = 0 for a, b in s:gmatch(p) do n = n + 1 if n < 5 then print(a, b) end end print(n)
  end
end
for _, p in ipairs({"(", ")", "%", "[", "[a", "[]", "[^", "[%", "%1", "(%1)", "(()", "%b", "%bx", "%f", "%fa", "(a", "a)", "%0", "%9"}) do
  print(p, pcall(string.find, "abc", p)) print(pcall(string.match, "abc", p)) print(pcall(string.gsub, "abc", p, "x"))
end
print(("abc"):gsub("%w", "%1%1"), pcall(string.gsub, "abc", "%w", "%2"), ("abc"):gsub("(%w)(%w)", "%2%1"), ("abc"):gsub("", "-"), ("abc"):gsub("b*", "x"))
print(("hello world"):gsub("%w+", {hello = "HI", world = false}), ("abc"):gsub("%w", function(c) if c == "b" then return nil end return c .. c end), ("a b"):gsub("%w", {a = 1, b = 2.5}))
print(("abc"):gsub("a", "x", 0), ("aaa"):gsub("a", "x", 2), ("aaa"):gsub("a", "x", -1), ("abc"):gsub("(a)(b)", function(a, b) return b .. a end), ("$name is $age"):gsub("%$(%w+)", {name = "Ann", age = 5}))
print(pcall(string.gsub, "x", "x", function() return {} end)) print(pcall(string.gsub, "x", "x", {x = true})) print(pcall(string.gsub, "x", "x")) print(pcall(string.gsub, "x", "(", "%1"))
print(("x"):rep(1000):find(("x?"):rep(20) .. ("x"):rep(20)), #("x"):rep(1000):match(".-"), ("a,b,,c"):find(",", 1, true), ("a+b"):find("+", 1, true), ("a+b"):find("+b"))
local f = ("one two"):gmatch("%a+") print(f(), f(), f(), f())
for k, v in ("a=1, b=2"):gmatch("(%w+)=(%w+)") do print(k, v) end for w in ("abc"):gfind(".") do print(w) end for a in ("^a^a"):gmatch("^a") do print(a) end
