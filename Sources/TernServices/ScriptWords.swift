internal import Tern

/// The arguments of a script of these services.
struct ScriptWords {
  private(set) var all: [[UInt8]] = []

  init(_ words: any KeyspaceBytes...) { add(words) }

  mutating func add(_ words: any KeyspaceBytes...) { add(words) }

  private mutating func add(_ words: [any KeyspaceBytes]) { for word in words { all.append(Bytes(word).array) } }

  /// The first line of a script whose commands are `RunsWhenMemoryIsFull`.
  static let allowsFullMemory: String = "#!lua flags=allow-oom\n"

  /// Defines `word()`, `number()`, `text(number)` and `now`, the server's time in milliseconds.
  static let prelude: String = """
    local call, at = redis.call, 0
    local function word() at = at + 1 return ARGV[at] end
    local function number() return tonumber(word()) end
    local function text(value) return string.format('%.0f', value) end
    local time = call('TIME')
    local now = time[1] * 1000 + math.floor(time[2] / 1000)

    """
}
