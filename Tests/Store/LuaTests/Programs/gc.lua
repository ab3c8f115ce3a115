-- Keeps a changing set of objects alive while much more is thrown away.
local live = {}
for i = 1, 60000 do
  local k = "key" .. (i % 1000)
  live[k] = {i, name = "n" .. i, next = live["key" .. ((i * 7) % 1000)]}
  local other = live["key" .. ((i * 13) % 1000)]
  if i % 10 == 0 and other then other.next = nil end
end
local sum, n = 0, 0
for k, v in pairs(live) do sum = sum + v[1] assert(v.name == "n" .. v[1]) n = n + 1 end
print(n, sum)
local s = "" for i = 1, 5000 do s = s .. "x" end print(#s)
local fs = {} for i = 1, 20000 do fs[i % 100 + 1] = function() return i end end
local t = 0 for i = 1, 100 do t = t + fs[i]() end print(t)
local cs = {}
for i = 1, 3000 do
  cs[i % 50 + 1] = coroutine.wrap(function(a) local x = {a} while true do a = coroutine.yield(x[1] + a) x = {x[1] + 1} end end)
  cs[i % 50 + 1](i)
end
local t = 0 for i = 1, 50 do t = t + cs[i](1) + cs[i](2) end print(t)
for i = 1, 200 do local f = loadstring("local a = {" .. i .. "} return function() return a[1] end") fs[i % 10 + 1] = f() end
local t = 0 for i = 1, 10 do t = t + fs[i]() end print(t)
