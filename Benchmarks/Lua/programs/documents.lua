-- Builds what a JSON document would be, and walks over it five times.
local function build(depth)
  if depth == 0 then return {id = 7, name = 'leaf', tags = {'a', 'b', 'c'}, price = 12.5, active = true} end
  local node = {kind = 'node', level = depth, children = {}}
  for i = 1, 6 do node.children[i] = build(depth - 1) end
  return node
end
local function walk(value)
  local kind = type(value)
  if kind == 'number' then return value end
  if kind == 'string' then return #value end
  if kind ~= 'table' then return 1 end
  local sum = 0
  for k, v in pairs(value) do sum = sum + walk(v) end
  return sum
end
local document, sum = build(5), 0
for i = 1, 5 do sum = sum + walk(document) end
return sum
