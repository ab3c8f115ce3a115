-- Every metamethod, and what happens without one.
local function try(f, ...) print(pcall(f, ...)) end
local log = {}
local M = {} for _, e in ipairs({"add", "sub", "mul", "div", "mod", "pow", "concat"}) do M["__" .. e] = function(a, b) return e .. (type(a) == "table" and "T" or tostring(a)) .. (type(b) == "table" and "T" or tostring(b)) end end
M.__unm = function(a, b) return "unm" .. tostring(rawequal(a, b)) end M.__len = function() return 99 end
local a, b = setmetatable({1, 2}, M), setmetatable({}, M)
print(a + 1, 1 + a, a + b, a - 1, 2 - a, a * 2, a / 2, 2 / a, a % 3, a ^ 2, -a, #a, a .. "x", "x" .. a, a .. b, 1 .. a, "a" .. "b" .. a .. "c" .. "d", a + "5", "5" * a)
try(function() return a < b end) try(function() return a <= b end) try(function() return a == b end) try(function() return a() end) try(function() return a < 1 end)
M.__lt = function(x, y) return #x < 5 end print(a < b, a > b, a <= b, a >= b) M.__le = function() return nil end print(a <= b, a >= b)
local E1, E2 = {__eq = function() return true end}, {__eq = function() return true end} print(setmetatable({}, E1) == setmetatable({}, E1), setmetatable({}, E1) == setmetatable({}, E2), setmetatable({}, E1) ~= setmetatable({}, E1), setmetatable({}, E1) == 1)
local C = setmetatable({}, {__call = function(self, ...) return select("#", ...), ... end}) print(C(), C(1, nil), (C(1, 2))) print(pcall(C, 5)) try(function() local x = setmetatable({}, {__call = {}}) x() end)
for i, v in setmetatable({}, {__call = function(_, s, i) i = (i or 0) + 1 if i < 4 then return i, i * i end end}) do print(i, v) end
-- __index and __newindex chains
local base = {x = 1, f = function(self) return self.y end} local mid = setmetatable({y = 2}, {__index = base}) local top = setmetatable({}, {__index = mid}) print(top.x, top.y, top.z, top:f(), rawget(top, "x"))
local p = setmetatable({}, {__index = function(t, k) return k end, __newindex = function(t, k, v) rawset(t, k, v .. "!") end}) p.a = "b" p[1] = "c" print(p.a, p[1], p[2], p.zz) p.a = "d" print(p.a)
local store = {} local q = setmetatable({}, {__newindex = store}) q.a = 1 print(rawget(q, "a"), store.a) local s = setmetatable({}, {__index = "abc"}) print(s.len == string.len, pcall(function() return s.zz.y end))
try(function() local t = setmetatable({}, {}) getmetatable(t).__index = t return t.x end) try(function() local t = setmetatable({}, {}) getmetatable(t).__newindex = t t.x = 1 end)
try(function() return setmetatable({}, {__index = function(t, k) error("no field " .. k, 2) end}).foo end) try(function() return setmetatable({}, {__index = function(t, k) return k.x.y end}).foo end)
-- tostring, metatable, strings
print(tostring(setmetatable({}, {__tostring = function() return "me" end})), getmetatable(setmetatable({}, {__metatable = "locked"})), getmetatable("").__index == string, ("x").len == string.len, #"abc", ("abc").foo)
try(setmetatable, setmetatable({}, {__metatable = 1}), {}) try(setmetatable, {}) try(setmetatable, {}, 5) try(getmetatable) try(tostring, setmetatable({}, {__tostring = function() error("t") end}))
print(setmetatable({}, nil) ~= nil, getmetatable({}), getmetatable(1), getmetatable(print)) local w = setmetatable({}, {__mode = "k"}) w[{}] = 1 w[1] = {} print(type(next(w)))
for k, v in pairs(setmetatable({1, 2}, {__index = {3, 4, 5}})) do print(k, v) end for i, v in ipairs(setmetatable({1}, {__index = {1, 2, 3}})) do print(i, v) end
try(function() return {} .. "x" end) try(function() return "x" .. {} end) try(function() local n return "a" .. "b" .. n .. "c" end) try(function() return nil .. nil end) try(function() return true < false end) try(function() return print < print end)
