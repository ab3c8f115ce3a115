-- Coroutines, with closures, arguments and errors across the switch.
local function show(...) print(select("#", ...), ...) end
local co = coroutine.create(function(a, b, ...) show(a, b, ...) local c = coroutine.yield(a + b) show(c) local d, e = coroutine.yield() show(d, e) return "end", nil end)
print(coroutine.status(co)) show(coroutine.resume(co, 1, 2, 3, 4)) print(coroutine.status(co)) show(coroutine.resume(co, "c")) show(coroutine.resume(co, "d")) print(coroutine.status(co)) show(coroutine.resume(co)) show(coroutine.resume(co))
local gen = coroutine.wrap(function(n) for i = 1, n do coroutine.yield(i, i * i) end end) for i = 1, 4 do show(gen(3)) end print(pcall(gen))
-- variables that closures share with a suspended function
local get, set
local co = coroutine.wrap(function() local x = 1 get = function() return x end set = function(v) x = v end coroutine.yield() x = x + 1 coroutine.yield(x) do local y = x get = function() return x + y end coroutine.yield() y = y * 2 coroutine.yield() end end)
co() print(get()) set(10) print(get(), co(), get()) set(100) print(get()) co() print(get()) set(1) print(get()) co() print(get()) co() print(get())
-- depth: yields from calls inside the coroutine
local function walk(t) if type(t) == "table" then for _, v in ipairs(t) do walk(v) end else coroutine.yield(t) end end
for v in coroutine.wrap(function() walk({1, {2, {3, 4}, 5}, {{{6}}}}) end) do io = v print(v) end
local function deep(n) if n == 0 then coroutine.yield("bottom") return 0 end return 1 + deep(n - 1) end
local co = coroutine.create(function() return deep(500) end) show(coroutine.resume(co)) show(coroutine.resume(co))
-- status, running, nesting
print(coroutine.running()) local outer outer = coroutine.create(function() print(type(coroutine.running()), coroutine.running() == outer, coroutine.status(outer))
  local inner = coroutine.create(function() print(coroutine.status(outer), coroutine.resume(outer)) coroutine.yield(1) error("inner") end)
  show(coroutine.resume(inner)) show(coroutine.resume(inner)) print(coroutine.status(inner)) coroutine.yield() end)
coroutine.resume(outer) print(coroutine.status(outer))
-- errors
local co = coroutine.create(function() local t = nil; return t.x end) show(coroutine.resume(co)) show(coroutine.resume(co))
local w = coroutine.wrap(function() error("oops") end) print(pcall(function() w() end)) local w = coroutine.wrap(function() error({1}) end) print(type(select(2, pcall(w))))
print(pcall(coroutine.create, 1)) print(pcall(coroutine.create, print)) print(pcall(coroutine.resume, 1)) print(pcall(coroutine.status, {}))
show(coroutine.resume(coroutine.create(function() return pcall(coroutine.yield, 1) end)))
show(coroutine.resume(coroutine.create(function() local t = setmetatable({}, {__index = function(t, k) return coroutine.yield(k) end}) return t.x end)))
show(coroutine.resume(coroutine.create(function() return (("x"):gsub("x", coroutine.yield)) end)))
-- tail yields, varargs, many at once
local co = coroutine.wrap(function(...) local n = select("#", ...) return coroutine.yield(n, ...) end) show(co(1, nil, 3)) show(co("a", "b"))
local co = coroutine.wrap(function(...) local s = 0 for i = 1, select("#", ...) do s = s + select(i, ...) s = s + coroutine.yield(s) end return s, ... end) show(co(1, 2, 3)) show(co(10)) show(co(20)) show(co(30))
local list = {} for i = 1, 100 do list[i] = coroutine.wrap(function() local s = i while true do s = s + coroutine.yield(s) end end) list[i]() end
local sum = 0 for r = 1, 3 do for i = 1, 100 do sum = sum + list[i](r) end end print(sum)
-- a producer and a filter
local function producer() return coroutine.create(function() for i = 1, 5 do coroutine.yield("line " .. i) end return nil end) end
local function filter(p) return coroutine.create(function() local n = 1 while true do local _, x = coroutine.resume(p) if not x then return nil end coroutine.yield(n .. ": " .. x) n = n + 1 end end) end
local f = filter(producer()) while true do local _, x = coroutine.resume(f) if not x then break end print(x) end
