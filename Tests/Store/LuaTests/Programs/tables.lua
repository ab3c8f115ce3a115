-- The layout of tables, as far as a program can see it: order, and length with holes.
local function keys(t) local s = {} for k in pairs(t) do s[#s + 1] = tostring(k) end return table.concat(s, " ") end
print(keys({a = 1, b = 2, c = 3}), keys({x = 1, y = 2, 10, 20}), keys({name = 1, id = 2, tags = 3, price = 4, active = 5}))
local t = {} for _, k in ipairs({"zeta", "alpha", "user:1", "user:2", "score", "ttl", "a", "b", "longer key than thirty-two characters, with more"}) do t[k] = 1 print(keys(t)) end
for i = 1, 40 do t["k" .. i] = i end print(keys(t))
for i = 1, 40, 2 do t["k" .. i] = nil end print(keys(t)) for i = 50, 70 do t["k" .. i] = i end print(keys(t))
local t = {} for i = 10, 1, -1 do t[i] = i end print(#t, keys(t))
local t = {} for i = 1, 40, 3 do t[i] = i end print(#t, keys(t))
local t = {} for _, i in ipairs({5, 3, 100, 7, 1, 2, 0, -1, 2.5, 1e10, 2^40, 9, 8}) do t[i] = i print(#t, keys(t)) end
local t = {[true] = 1, [false] = 2, [1.5] = 3, x = 4} print(keys(t))
print(#{1, 2, nil, 4}, #{nil}, #{nil, 2}, #{1, nil, 3}, #{n = 1, 1, 2, nil}, #{nil, nil, 3}, #{1, nil, nil, 4, nil}, #{nil, nil, nil, 4, 5, nil, 7, 8, 9})
local function f(...) return ... end
print(#{f(1, nil, 3)}, #{f(nil, nil)}, #{f()}, #{f(1, nil)}, #{1, 2, f(nil, 5)}, #{f(1, 2, 3, nil, 5, nil, nil, 8)})
for n = 1, 20 do
  local t = {} for i = 1, n do t[i] = i end
  local s = {} for i = 1, n do t[i] = nil s[i] = #t t[i] = i end print(n, table.concat(s, " "))
end
for n = 1, 12 do local t = {} for i = 1, n do t[i] = i end t[math.ceil(n / 2)] = nil t[n] = nil t[n + 1] = 1 print(n, #t, keys(t)) end
local q, head, tail = {}, 1, 0
for i = 1, 50 do tail = tail + 1 q[tail] = i if i % 3 == 0 then q[head] = nil head = head + 1 end end print(#q, head, tail, keys(q))
local t = {1, 2, 3} t.x = 1 t[4] = 4 t[5] = 5 t.y = 2 t[7] = 7 t[6] = 6 print(#t, keys(t)) t[8] = 8 print(#t, keys(t))
local t = {n = 0} for i = 1, 10 do t[#t + 1] = i end print(#t, keys(t)) table.remove(t, 1) print(#t, keys(t))
local t = {} t[1] = nil t[2] = 2 print(#t, keys(t)) t.a = nil t.b = nil t.c = 1 t.d = 1 print(keys(t))
-- next while clearing, rawset, table functions
local t = {} for i = 1, 30 do t[i] = i t["s" .. i] = i end for k in pairs(t) do t[k] = nil end print(next(t), #t)
print(table.maxn({1, 2, [10.5] = 3}), table.getn({1, 2}), table.foreachi({1, 2, 3}, function(i, v) if v == 2 then return i * 10 end end))
table.foreach({a = 1, b = 2}, print)
local t = {1, 2, 3} table.insert(t, 2, "x") table.insert(t, 10, "far") print(#t, keys(t)) print(table.remove(t, 2), table.remove(t), #t, table.remove({}), (table.remove(t, 99)))
print(pcall(table.insert, {}, 1, 2, 3)) print(pcall(table.insert, {})) print(table.concat({1, 2.5, "x"}, ", "), table.concat({}, "x"), table.concat({1, 2, 3}, "-", 2), table.concat({1, 2, 3}, "-", 3, 2))
print(pcall(table.concat, {1, 2}, ",", 1, 3)) print(pcall(table.setn, {}, 1))
print(next({}), next({5}), next({5}, 1), rawget({a = 1}, "a"), rawequal("a", "a"), rawequal({}, {}))
print(select("#", unpack({}, 1, 3)), unpack({1, 2, 3}, -1, 1)) print(pcall(unpack, {}, 1, 8001)) print(select("#", unpack({}, 1, 7000)))
