-- Moves JSON documents from Redis 8.8 or later, whose files have them in a form that Tern cannot read.
--
--   redis-cli --eval Samples/move-json.lua , pack      on a copy of the Redis: turns each document into a hash; then SAVE
--   redis-cli --eval Samples/move-json.lua , unpack    on the Tern that has loaded that file: turns them back
--
-- It works on the selected database (-n), keeps the expiries, and returns the number of documents. Other clients wait meanwhile.
local field = '__tern:json'
local packs = ARGV[1] == 'pack'
if not packs and ARGV[1] ~= 'unpack' then return redis.error_reply('ERR the argument is pack or unpack') end

local function convert(key)
  local text
  if packs then text = redis.call('JSON.GET', key) else text = redis.call('HGET', key, field) end
  if not text then return 0 end
  local expiry = redis.call('PEXPIRETIME', key)
  redis.call('DEL', key)
  if packs then redis.call('HSET', key, field, text) else redis.call('JSON.SET', key, '$', text) end
  if expiry > 0 then redis.call('PEXPIREAT', key, string.format('%.0f', expiry)) end
  return 1
end

local cursor, count = '0', 0
repeat
  local page = redis.call('SCAN', cursor, 'COUNT', 1000)
  cursor = page[1]
  for _, key in ipairs(page[2]) do
    if redis.call('TYPE', key).ok == (packs and 'ReJSON-RL' or 'hash') then count = count + convert(key) end
  end
until cursor == '0'
return count
