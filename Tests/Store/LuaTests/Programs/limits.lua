-- Every library function with odd arguments: alone, in pairs, and after a text or a list.
local function shown(v)
  local kind = type(v)
  if kind == 'number' then return ('%.14g'):format(v) end
  if kind == 'string' then return #v > 60 and ('%q %d'):format(v:sub(1, 20), #v) or ('%q'):format(v) end
  if kind ~= 'table' then return kind == 'boolean' and tostring(v) or kind end
  local parts = {}
  for i = 1, 4 do parts[i] = type(v[i]) == 'table' and 'table' or tostring(v[i]) end
  return '{' .. #v .. ': ' .. table.concat(parts, ' ') .. '}'
end
local function answer(name, ...)
  if not isX86 and (name:find('1e308') or name:find('0/0')) then return end
  if not isX86 and name:find('^math') and not ... then return print(name, false) end
  local parts = {}
  for i = 1, math.min(6, select('#', ...)) do parts[i] = shown((select(i, ...))) end
  print(name, select('#', ...), table.concat(parts, ' '))
end
local values = {
  'nil', 'true', '-0', '1', '-1', '2', '0.5', '2^31', '2^32', '2^53', '-2^63', '1e308', '0/0', "''", "'10'", "' 0x10 '", "'%d'", "'%'", "'[a'", "'(a)'",
  "'a\\0b'", '{}', '{3, 1, 2}', 'type',
}
local function make(text) return assert(loadstring('return ' .. text))() end
local functions = {
  string = 'byte char find format gmatch gsub len lower match rep reverse sub upper',
  table = 'concat foreach foreachi getn insert maxn remove sort',
  math = 'abs acos asin atan atan2 ceil cos cosh deg exp floor fmod frexp ldexp log log10 max min modf pow rad sin sinh sqrt tan tanh',
  coroutine = 'create resume status wrap running yield',
  _G = 'assert error getmetatable ipairs loadstring newproxy next pairs pcall rawequal rawget rawset select setmetatable tonumber type unpack xpcall',
}
for _, library in ipairs{'string', 'table', 'math', 'coroutine', '_G'} do
  for name in functions[library]:gmatch('%w+') do
    local f = _G[library][name]
    local full = library .. '.' .. name
    answer(full, pcall(f))
    for i, a in ipairs(values) do
      answer(full .. '(' .. a .. ')', pcall(f, make(a)))
      for j, b in ipairs(values) do
        -- Here the C implementation takes all memory, or ends.
        local isLarge = a:find('[1^]e?[356]') or b:find('[1^]e?[356]')
        if not (isLarge and (name == 'rep' or name == 'unpack')) then
          answer(full .. '(' .. a .. ', ' .. b .. ')', pcall(f, make(a), make(b)))
          if (library == 'string' or library == 'table') and (i + j) % 3 == 0 and not (isLarge and (name == 'concat' or name == 'insert')) then
            answer(full .. '(text, ' .. a .. ', ' .. b .. ')', pcall(f, 'hello world', make(a), make(b)))
            answer(full .. '(list, ' .. a .. ', ' .. b .. ')', pcall(f, {5, 4, 3, 2, 1}, make(a), make(b)))
          end
        end
      end
    end
  end
end
