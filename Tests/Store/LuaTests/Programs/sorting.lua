-- table.sort: the order of equal elements, and comparisons that contradict themselves.
local x = 42 local function random(n) x = (x * 16807) % 2147483647 return x % n end
for n = 0, 40 do
  local t = {} for i = 1, n do t[i] = {random(7), i} end
  table.sort(t, function(a, b) return a[1] < b[1] end)
  local s = {} for i, v in ipairs(t) do s[i] = v[1] .. ":" .. v[2] end print(table.concat(s, " "))
end
local t = {} for i = 1, 500 do t[i] = random(1000) end table.sort(t) for i = 2, 500 do assert(t[i - 1] <= t[i]) end print(t[1], t[250], t[500])
local t = {} for i = 1, 300 do t[i] = "s" .. random(50) end table.sort(t, function(a, b) return a > b end) print(table.concat(t, " "))
print(pcall(table.sort, {3, 1, 2, 5, 4}, function() return true end))
local t = {5, 3, "x", 1, 2} print(pcall(table.sort, t), t[1], t[2], t[3], t[4], t[5])
local t = {3, 2, 1} print(pcall(table.sort, t, function(a, b) error("stop") end), t[1], t[2], t[3])
print(pcall(table.sort, {1, 2, 3}, 5)) print(pcall(table.sort, {1, 2, nil, 4}))
local M = {__lt = function(a, b) return a.v < b.v end}
local t = {} for i = 1, 9 do t[i] = setmetatable({v = random(100)}, M) end table.sort(t) for i, v in ipairs(t) do print(v.v) end
