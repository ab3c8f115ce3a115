local words = {}
for i = 1, 20000 do words[i] = 'user' .. (i % 500) .. '=' .. i end
local text, seen = table.concat(words, '&'), {}
for key, value in string.gmatch(text, '(%w+)=(%w+)') do seen[key] = (seen[key] or 0) + tonumber(value) end
local replaced, count = string.gsub(text, 'user(%d+)', 'u%1')
return seen.user7 + #replaced + count
