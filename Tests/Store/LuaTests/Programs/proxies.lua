-- newproxy, and what weak tables lose.
local proxy = newproxy(true)
local meta = getmetatable(proxy)
meta.__index = function(_, key) return 'got ' .. key end
meta.__newindex = function(_, key, value) print('set', key, value) end
meta.__len = function() return 7 end
meta.__tostring = function() return 'a proxy' end
meta.__call = function(_, x) return x end
meta.__eq = function() return true end
meta.__lt = function() return true end
proxy.y = 5
print(type(proxy), proxy.x, #proxy, tostring(proxy), proxy(3), proxy == newproxy(proxy), proxy < newproxy(proxy), rawequal(proxy, newproxy(proxy)))
print(pcall(newproxy, 5)) print(pcall(newproxy, newproxy()))
print(getmetatable(newproxy()), newproxy() == newproxy(), type(newproxy(false)), pcall(function() return newproxy().x end))
local function count(t) local n = 0 for _ in pairs(t) do n = n + 1 end return n end
local key = {}
local keys = setmetatable({[key] = 1, [{}] = 2, s = {}, [1] = {}, [proxy] = 3, [newproxy()] = 4}, {__mode = 'k'})
collectgarbage()
print(count(keys), keys[key], type(keys.s), keys[proxy])
local values = setmetatable({{}, 'x', {}, key, 5, a = {}, b = 'b' .. 1, c = key}, {__mode = 'v'})
collectgarbage()
print(values[1], values[2], values[3], values[4] == key, values[5], values.a, values.b, values.c == key)
for round = 1, 20 do
  for i = 1, 100 do keys[{}] = i end
  collectgarbage()
  for i = 1, 30 do keys['k' .. i .. round] = i keys[i + 0.5] = i end
  print(count(keys), keys['k3' .. round], keys[2.5], keys[key])
end
local both = setmetatable({}, {__mode = 'kv'}) both[key] = {} both[{}] = key both[key] = key
collectgarbage() print(count(both), both[key] == key)
print(collectgarbage('count') < 2000, collectgarbage('stop'), collectgarbage('restart'))
