-- What a job queue does when a worker has finished a job and takes the next one: 20 commands, and JSON both ways.
local prefix, now = KEYS[1], tonumber(ARGV[1])
local job = cjson.decode(ARGV[2])
local id = redis.call('INCR', prefix .. 'id')
local key = prefix .. id
redis.call('HSET', key, 'name', job.name, 'data', cjson.encode(job.data), 'priority', job.priority, 'attempts', 0)
redis.call('LPUSH', prefix .. 'wait', id)
redis.call('XADD', prefix .. 'events', 'MAXLEN', 100, '*', 'event', 'waiting', 'job', id)
local next = redis.call('RPOPLPUSH', prefix .. 'wait', prefix .. 'active')
redis.call('SET', prefix .. next .. ':lock', ARGV[3], 'PX', 30000)
redis.call('HSET', prefix .. next, 'started', now)
local fields = redis.call('HMGET', prefix .. next, 'name', 'data', 'priority')
local data = cjson.decode(fields[2])
data.steps[#data.steps + 1] = now
if redis.call('GET', prefix .. next .. ':lock') ~= ARGV[3] then return redis.error_reply('lost the lock of ' .. next) end
redis.call('HSET', prefix .. next, 'data', cjson.encode(data), 'finished', now + 5)
redis.call('HINCRBY', prefix .. next, 'attempts', 1)
redis.call('LREM', prefix .. 'active', -1, next)
redis.call('ZADD', prefix .. 'completed', now, next)
redis.call('DEL', prefix .. next .. ':lock')
for _, old in ipairs(redis.call('ZRANGE', prefix .. 'completed', 0, -101)) do
  redis.call('DEL', prefix .. old)
  redis.call('ZREM', prefix .. 'completed', old)
end
redis.call('XADD', prefix .. 'events', 'MAXLEN', 100, '*', 'event', 'completed', 'job', next)
return {next, fields[1], redis.call('LLEN', prefix .. 'wait'), redis.call('ZCARD', prefix .. 'completed')}
