-- Passes forty fractions to one command.
local fields = {}
for i = 1, 20 do
  fields[2 * i - 1] = i + 0.25
  fields[2 * i] = ARGV[1] / (i + 6)
end
return redis.call('HSET', KEYS[1], unpack(fields))
