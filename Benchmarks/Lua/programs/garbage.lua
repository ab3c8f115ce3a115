-- Much more garbage than scripts make as a rule: the collector's part.
local function tree(depth) if depth == 0 then return {1, 2} end return {tree(depth - 1), tree(depth - 1)} end
local function count(t) if type(t[1]) == 'number' then return 1 end return count(t[1]) + count(t[2]) end
local kept, sum = tree(14), 0
for i = 1, 60 do sum = sum + count(tree(11)) end
return sum + count(kept)
