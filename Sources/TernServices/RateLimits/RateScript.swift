package import Tern
package import TernSharding

/// `TakeRate` for a Redis Cluster. The script only counts. It returns the former value and the time, from which the
/// caller gets the figures.
private let script: ServerScript = ServerScript(
  ScriptWords.prelude + """
    local kind, stored = word(), call('GET', KEYS[1])
    if kind == 'bucket' then
      local length, price = number(), number()
      local after = math.min(math.max(0, (tonumber(stored) or 0) - now * 1000), length) + price
      if after <= length and price > 0 then
        call('SET', KEYS[1], text(now * 1000 + after), 'PX', text(math.floor(after / 1000) + 1))
      end
      return {now, stored}
    end
    local slice, parts, limit, cost = number(), number(), number(), number()
    local numbers, counts, sum = {}, {}, 0
    for part in string.gmatch(stored or '', '[^ ]+') do
      numbers[#numbers + 1] = tonumber(string.match(part, '^[-+]?%d+$') or '')
    end
    local newest = math.floor(now / slice)
    if #numbers > 0 and #numbers <= parts + 2 and numbers[1] <= newest + parts then
      newest = math.max(newest, numbers[1])
      for i = 1, math.min(newest - numbers[1], parts + 1) do counts[i] = 0 end
      for i = 2, #numbers do if #counts <= parts then counts[#counts + 1], sum = numbers[i], sum + numbers[i] end end
    end
    if cost > 0 and cost <= limit - sum then
      counts[1] = (counts[1] or 0) + cost
      for i, count in ipairs(counts) do counts[i] = text(count) end
      call('SET', KEYS[1], text(newest) .. ' ' .. table.concat(counts, ' '), 'PX', text(slice * (parts + 1)))
    end
    return {now, stored}
    """)

extension TakeRate: ScriptedCommand {
  package var scriptCall: ServerScript.Call {
    let words: ScriptWords =
      switch rule.kind {
      case .bucket: ScriptWords("bucket", rule.length * 1000, price)
      case .window: ScriptWords("window", SlidingCounts.slice(of: rule.length), SlidingCounts.parts, rule.limit, cost)
      }
    return ServerScript.Call(script, keys: keys.map(\.array), words.all)
  }

  package func output(of reply: Reply) -> RateDecision {
    decide(reply[1].bytes, at: min(max(0, reply[0].integer ?? 0), 1 << 50)).decision
  }
}
