local pieces = {}
for i = 1, 100000 do pieces[#pieces + 1] = 'item:' .. i .. ';' end
local all, short = table.concat(pieces), 0
for i = 1, 100000 do short = short + #(string.sub(all, i, i + 3) .. 'x') end
return #all + short
