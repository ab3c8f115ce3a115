local t, sum = {}, 0
for i = 1, 1000000 do t[i] = i * 2 end
for i = 1, #t do sum = sum + t[i] end
return sum
