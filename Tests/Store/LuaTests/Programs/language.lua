-- A walk through the language.
print("arithmetic", 1+2*3, 7%3, -7%3, 7%-3, 2^10, 10/4, -2^2, 1e15, 1e14, 123456789012, 0.1, 1/3, 100000000000000, 1/0, -1/0)
print(1e100, 2^53, 3.0, 1e-5, 123.456)
print("compare", 1<2, 2<=2, "a"<"b", "a"<="a", 1==1.0, "1"==1, nil==false, 3>2, 3>=4, 5 ~= 5, "x" ~= "y")
local a, b, c = 1, nil, false
print(a and b, a or b, b or c, c or b, not a, not b, a and 1 or 2, b and 1 or 2, (a and c) == false)
print(nil and 1, false or nil, 1 and 2 and 3, nil or false or 7)
local function f(...) return ... end
print((f(1,2,3)), f(1,2,3))
print(select('#', f()), select('#', f(nil,nil)), select(2, 'a','b','c'), select(-1, 1, 2, 3))
local function g(a, b, ...) local x, y = ... return a, b, x, y, select('#', ...) end
print(g(1)) print(g(1,2,3)) print(g(1,2,3,4,5))
-- closures
local function counter() local n = 0 return function() n = n + 1 return n end, function() return n end end
local inc, get = counter() inc() inc() print(get(), inc(), get())
local fs = {} for i = 1, 3 do fs[i] = function() i = i + 1 return i end end
print(fs[1](), fs[1](), fs[2](), fs[3]())
local t = {} for i = 1, 5 do local x = i if i == 3 then break end t[i] = function() return x end end print(#t, t[1](), t[2]())
do local k = 0 repeat local z = k k = k + 1 fs[k] = function() return z end until z >= 2 print(fs[1](), fs[2](), fs[3]()) end
-- tables
local t = {10, 20, 30, x = 1, ["y z"] = 2, [100] = 3, [-1] = 4, [0.5] = 5}
print(#t, t.x, t["y z"], t[100], t[-1], t[0.5], t[4], t.q)
t[#t+1] = 40 print(#t) t[#t] = nil print(#t)
local n = 0 for k, v in pairs(t) do n = n + v end print(n)
for i, v in ipairs({1, 2, nil, 4}) do io = nil print(i, v) end
local t = {} for i = 10, 1, -1 do t[i] = i end print(#t)
for i = 1, 10 do t[i] = nil end print(#t, next(t))
local t = {f(1, 2, 3)} print(#t) local t = {f(1, 2, 3), 9} print(#t, t[2]) local t = {f(1,2,3),} print(#t)
for i = 1, 0 do print("never") end for i = 3, 1, -1 do print(i) end for i = 1, 2, 0.5 do print(i) end
for k, v in next, {5} do print(k, v) end
local s = 0 for i = 1, 200 do if i % 2 == 0 then s = s + i elseif i % 3 == 0 then s = s - 1 else s = s + 0.5 end end print(s)
local i = 10 while i > 0 do i = i - 3 if i == 4 then break end end print(i)
-- clear while walking
local t = {} for i = 1, 100 do t[i] = i t["k" .. i] = i end local n = 0 for k in pairs(t) do t[k] = nil n = n + 1 end print(n, next(t))
-- swap, multiple assignment
local x, y = 1, 2 x, y = y, x print(x, y)
local q = {1, 2} local i = 1 i, q[i] = i + 1, 20 print(i, q[1], q[2])
-- strings
print("a" .. 1 .. 2.5 .. "z", #"hello", ("x"):rep(3), "tab\tnl\\ \65\066", 'single "q"', [[long
string]], [==[a]]b]==])
print(("hello"):sub(2, -2), ("hello"):sub(-3), ("hello"):byte(1, 3), string.char(72, 105), ("Hi"):upper(), ("Hi"):lower(), ("abc"):reverse())
print(string.format("%d %5d %-5d| %05.1f %s %x %g %10s|%-10s|%c%%", 42, 7, 7, 3.14159, "str", 255, 1e20, "r", "l", 65))
print(("hello world"):find("wor"), ("hello world"):find("o", 6), ("hello"):find("l+"), ("hello"):find("xyz"), ("a.b"):find(".", 1, true))
print(("key=value"):match("(%w+)=(%w+)"), ("2024-01-02"):match("(%d+)-(%d+)-(%d+)"), ("  trim  "):match("^%s*(.-)%s*$") .. "|")
for w in ("one two  three"):gmatch("%a+") do io = w print(w) end
print(("hello world"):gsub("o", "0"), ("abc"):gsub("%w", "%0%0"), ("abc"):gsub("", "-"), ("hello"):gsub("l", {l = "L"}), ("abc"):gsub("b", function(x) return x:upper() end))
print(("f(a(b)c)d"):match("%b()"), ("THE (quick) fox"):find("%((%a+)%)"), ("x^y"):gsub("%^", "**"))
print(tostring(nil), tostring(true), tostring(12), tonumber("0x10"), tonumber(" 12 "), tonumber("1e2"), tonumber("z"), tonumber("ff", 16), tonumber(""), tonumber("12x"))
print("10" + 5, "3" * "4", 10 .. 20)
-- errors
print(pcall(error, "x")) print(select("#", pcall(error, {1}))) print(pcall(function() error("msg") end)) print(pcall(function() error("msg", 0) end))
print(pcall(function() local z = nil; return z.x end))
print(pcall(function() return 1 + {} end))
print(pcall(function() return #5 end))
print(select('#', pcall(error)))
print(pcall(function() return {} < {} end)) print(pcall(function() return 1 < "2" end))
-- metatables
local V = {} V.__index = V V.__add = function(a, b) return setmetatable({x = a.x + b.x}, V) end
V.__eq = function(a, b) return a.x == b.x end V.__lt = function(a, b) return a.x < b.x end V.__le = function(a, b) return a.x <= b.x end
V.__call = function(self, y) return self.x + y end V.__tostring = function(s) return "V" .. s.x end V.__concat = function(a, b) return "cat" end
V.__unm = function(a) return setmetatable({x = -a.x}, V) end
function V.new(x) return setmetatable({x = x}, V) end function V:get() return self.x end
local p, q = V.new(1), V.new(2)
print((p + q).x, p == q, p == V.new(1), p < q, p <= q, p > q, p(10), tostring(p), p .. "s", "s" .. p, (-p):get(), p:get())
local log = {} local m = setmetatable({}, {__index = function(t, k) return k .. "!" end, __newindex = function(t, k, v) rawset(t, k, v * 2) end})
m.a = 5 print(m.a, m.b, rawget(m, "b"))
local d = setmetatable({}, {__index = setmetatable({z = 1}, {__index = {w = 2}})}) print(d.z, d.w, d.v)
-- sort, table functions
local t = {5, 2, 8, 1, 9, 3} table.sort(t) print(table.concat(t, ",")) table.sort(t, function(a, b) return a > b end) print(table.concat(t, ","))
table.insert(t, 7) table.insert(t, 1, 0) print(table.concat(t, " "), table.remove(t), table.remove(t, 1), table.concat(t, " ", 2, 4))
local w = {"pear", "apple", "fig"} table.sort(w) print(table.concat(w, " "))
print(unpack({1, 2, 3})) print(unpack({1, 2, 3}, 2)) print((unpack({1, 2})))
print(math.floor(3.7), math.ceil(3.2), math.max(1, 5, 3), math.min(4, 2), math.abs(-3), math.sqrt(16), math.huge, math.floor(-3.5))
-- tail calls, recursion
local function loop(n) if n == 0 then return "done" end return loop(n - 1) end print(loop(300000))
local function deep(n) if n == 0 then return 0 end return 1 + deep(n - 1) end print(deep(10000))
print(pcall(function() local function inf(n) return 1 + inf(n) end return inf(1) end) == false)
function globalf(x) return x * 2 end print(globalf(21), _G.globalf == globalf)
local o = {v = 3} function o.add(a, b) return a + b end function o:m(x) return self.v + x end print(o.add(1, 2), o:m(4))
print(type(print), type({}), type("x"), type(2), type(nil), type(true), type(f))
local s = "" for i = 1, 300 do s = s .. i end print(#s)
local big = {} for i = 1, 300 do big[i] = "v" .. i end print(#big, big[256])
local x = {1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17,18,19,20,21,22,23,24,25,26,27,28,29,30,31,32,33,34,35,36,37,38,39,40,41,42,43,44,45,46,47,48,49,50,51,52,53,54,55,f(7,8)} print(#x, x[51], x[57])
print(not (1 == 2), not not nil, 1 == 1 and "yes" or "no", (1 < 2) == true)
local r = (1 < 2) and (3 > 4) print(r) local r2 = 1 > 2 or 3 < 4 print(r2)
print(2^-1, 2^0.5 == math.sqrt(2), 5 % 0 ~= 5 % 0, 1e300 * 1e10)
