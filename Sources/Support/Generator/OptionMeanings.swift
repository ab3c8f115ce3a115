/// Explains the options of typed commands, for the comments of their generated members. The command
/// table has only the syntax of an option, such as `NX`, which does not tell a user what the option does.
enum OptionMeanings {
  /// Returns a sentence that explains an option, or nil if there is none for the option.
  ///
  /// - Parameters:
  ///   - syntax: the option as `TypedCommandWriter.syntax` writes it
  ///   - command: the command's name in upper case
  static func meaning(of syntax: String, in command: String) -> String? {
    let family = families.first { $0.commands.contains(command) && $0.meanings[syntax] != nil }
    return family?.meanings[syntax] ?? general[syntax]
  }

  /// The meanings that hold only for certain commands. They take precedence over the `general` meanings.
  private static let families: [(commands: Set<String>, meanings: [String: String])] = [
    (
      ["EXPIRE", "EXPIREAT", "PEXPIRE", "PEXPIREAT", "HEXPIRE", "HEXPIREAT", "HPEXPIRE", "HPEXPIREAT"],
      [
        "NX": "Sets the expiry only if there is none yet.",
        "XX": "Sets the expiry only if there already is an expiry.",
        "GT": "Sets the expiry only if it is later than the current expiry. No expiry counts as the latest.",
        "LT": "Sets the expiry only if it is earlier than the current expiry. No expiry counts as the latest.",
      ]
    ),
    (
      ["ZADD", "GEOADD"],
      [
        "NX": "Only adds new members, and does not update existing members.",
        "XX": "Only updates existing members, and adds no new members.",
        "GT": "Updates an existing member only if its new score is greater.",
        "LT": "Updates an existing member only if its new score is less.",
      ]
    ),
    (["MSETEX"], ["NX": "Writes only if none of the keys exists.", "XX": "Writes only if all of the keys exist."]),
    (
      ["JSON.SET"],
      ["NX": "Writes only if there is no value at the path.", "XX": "Writes only if there is a value at the path."]
    ),
    (["JSON.MSET"], ["value": "The value to store, as JSON text."]),
    (
      ["BITCOUNT", "BITPOS"],
      [
        "start": "The offset at which the range starts. A negative offset counts from the end.",
        "end": "The offset at which the range ends, inclusive. A negative offset counts from the end.",
      ]
    ),
    (
      ["BITFIELD", "BITFIELD_RO"],
      [
        "offset": "The position of the integer in the string, in bits.",
        "FAIL": "Skips a write that would overflow, and returns nil for it.",
      ]
    ),
    (
      ["ZMPOP", "BZMPOP"],
      ["MIN": "Pops the members with the lowest scores.", "MAX": "Pops the members with the highest scores."]
    ),
    (
      ["HRANDFIELD", "ZRANDMEMBER"],
      ["count": "The number of random elements to return. A negative number allows repetitions."]
    ),
    (["XGROUP CREATE", "XGROUP SETID"], ["id": "Makes the group deliver the entries after this id."]),
    (["XADD"], ["id": "Gives the new entry this id."]),
    (["XNACK"], ["FAIL": "Leaves the delivery count of each entry unchanged."]),
    (["XPENDING"], ["start": "The lowest id to return.", "end": "The highest id to return."]),
  ]

  /// The meanings that hold for every command, unless one of the `families` overrides them.
  private static let general: [String: String] = [
    // Keys, strings and hashes.
    "key": "The key to write.",
    "field": "The name of the field.",
    "value": "The value to store.",
    "path": "The path within the JSON document.",
    "NX": "Writes only if the key does not exist.",
    "XX": "Writes only if the key exists.",
    "FNX": "Writes only if none of the fields exists.",
    "FXX": "Writes only if all of the fields exist.",
    "IFEQ comparison-value": "Acts only if the key's current value equals this value.",
    "IFNE ifne-value": "Acts only if the key's current value differs from this value.",
    "IFDEQ ifdeq-digest": "Acts only if the `DIGEST` of the key's current value equals this digest.",
    "IFDNE ifdne-digest": "Acts only if the `DIGEST` of the key's current value differs from this digest.",
    "BYFLOAT float": "Adds this floating-point number.",
    "BYINT integer": "Adds this integer.",
    "[WITHVALUES]": "Whether the values of the fields are returned too.",

    // Expiry.
    "EX seconds": "Sets an expiry this many seconds from now.",
    "PX milliseconds": "Sets an expiry this many milliseconds from now.",
    "EXAT unix-time-seconds": "Sets an expiry at this time, in whole seconds.",
    "PXAT unix-time-milliseconds": "Sets an expiry at this time, in whole milliseconds.",
    "KEEPTTL": "Keeps the existing expiry.",
    "PERSIST": "Removes the existing expiry.",

    // Bitmaps.
    "BYTE": "Measures the range in bytes.",
    "BIT": "Measures the range in bits.",
    "[BYTE | BIT]": "The unit of the range's offsets, or nil for bytes.",
    "end [BYTE | BIT]": "The end of the range, and the unit of its offsets.",
    "[end [BYTE | BIT]]": "The end of the range and the unit of its offsets, or nil for the end of the string.",
    "encoding": "The integer's type and width in bits, such as `i8` for signed or `u16` for unsigned.",
    "increment": "The amount to add, which may be negative.",
    "WRAP": "Wraps around on overflow.",
    "SAT": "Stops at the smallest or the largest value on overflow.",
    "GET encoding offset": "Reads an integer.",
    "SET encoding offset value": "Writes an integer, and returns its old value.",
    "INCRBY encoding offset increment": "Adds to an integer, and returns its new value.",
    "[OVERFLOW <WRAP | SAT | FAIL>]": "How this write and later writes handle an overflow.",
    "<SET encoding offset value | INCRBY encoding offset increment>": "The write to perform.",
    "[OVERFLOW <WRAP | SAT | FAIL>] <SET encoding offset value | INCRBY encoding offset increment>":
      "Writes an integer, or adds to it.",
    "AND": "Sets the bits that are set in all sources.",
    "DIFF": "Sets the bits that are set in the first source, and in no other.",
    "DIFF1": "Sets the bits that are set in another source, but not in the first.",
    "ANDOR": "Sets the bits that are set in the first source, and in at least one other.",
    "ONE": "Sets the bits that are set in exactly one source.",
    "OR": "Sets the bits that are set in any source.",
    "XOR": "Sets the bits that are set in an odd number of sources.",
    "NOT": "Inverts the bits of a single source.",

    // Lists.
    "LEFT": "Uses the head of the list.",
    "RIGHT": "Uses the tail of the list.",
    "BEFORE": "Inserts the element before the pivot.",
    "AFTER": "Inserts the element after the pivot.",

    // Sorted sets and sorting.
    "member": "The member's name.",
    "score": "The member's score.",
    "offset": "The number of results to skip.",
    "count": "The maximum number of results to return.",
    "ASC": "Sorts the results in ascending order.",
    "DESC": "Sorts the results in descending order.",
    "BYPOLYGON num-vertices longitude latitude …": "Searches within a polygon. It takes no `from`.",
    "IDMPAUTO pid": "Skips the entry if this producer has recently added the same content.",
    "IDMP pid iid": "Skips the entry if this producer has recently added one with the same idempotency id.",
    "SUM": "Gives each member the sum of its scores.",
    "MIN": "Gives each member the lowest of its scores.",
    "MAX": "Gives each member the highest of its scores.",
    "BYSCORE": "Interprets the bounds of the range as scores.",
    "BYLEX": "Interprets the bounds of the range as members, in lexicographic order.",
    "[WITHSCORES]": "Whether the scores of the members are returned too.",

    // Geographic searches.
    "longitude": "The longitude, in degrees east.",
    "latitude": "The latitude, in degrees north.",
    "M": "Measures distances in metres.",
    "KM": "Measures distances in kilometres.",
    "FT": "Measures distances in feet.",
    "MI": "Measures distances in miles.",
    "<M | KM | FT | MI>": "The unit of the search area's size.",
    "FROMMEMBER member": "Centres the search on this member.",
    "FROMLONLAT longitude latitude": "Centres the search on this position.",
    "BYRADIUS radius": "The radius of the circle to search.",
    "BYBOX width": "The width of the rectangle to search.",
    "height": "The height of the rectangle to search.",
    "BYRADIUS radius <M | KM | FT | MI>": "Searches within a circle.",
    "BYBOX width height <M | KM | FT | MI>": "Searches within a rectangle.",
    "COUNT count": "The maximum number of members to return.",
    "[ANY]": "Whether the search stops as soon as it has enough members, even if they are not the nearest.",
    "STORE storekey": "Stores the members at this key, with their positions.",
    "STOREDIST storedistkey": "Stores the members at this key, with their distances as scores.",

    // Streams.
    "*": "Lets the server choose the new entry's id.",
    "$": "Makes the group deliver only the entries that are added from now on.",
    "MAXLEN": "Trims the stream to a maximum number of entries.",
    "MINID": "Removes the entries whose ids are below the threshold.",
    "<MAXLEN | MINID>": "Whether the stream is trimmed by length or by id.",
    "=": "Trims exactly to the threshold.",
    "~": "Trims approximately, which is faster but may keep some more entries.",
    "[= | ~]": "Whether the stream is trimmed exactly or approximately, or nil for exactly.",
    "threshold": "The maximum number of entries, or the lowest id, to keep.",
    "[LIMIT count]": "The maximum number of entries that approximate trimming removes.",
    "KEEPREF": "Removes entries, but leaves them in the pending lists of consumer groups.",
    "DELREF": "Removes entries, and also removes them from the pending lists of all consumer groups.",
    "ACKED": "Removes only the entries that all consumer groups have read and acknowledged.",
    "[KEEPREF | DELREF | ACKED]": "How trimming treats entries that consumer groups still refer to.",
    "SILENT": "Reduces the delivery count of each entry by one.",
    "FATAL": "Marks each entry as failed for good, by setting its delivery count to the maximum.",
    "group": "The name of the consumer group.",
    "consumer": "The name of the consumer within the group.",
    "[consumer]": "The consumer whose pending entries are returned, or nil for all consumers.",
    "[IDLE min-idle-time]": "The minimum time since an entry's last delivery, in milliseconds.",
    "key …": "The keys of the streams to read.",
    "id …": "For each stream, the id after which to read.",
    "[COUNT count]": "The maximum number of entries in each list of the result.",

    // Flushing, and restoring functions.
    "ASYNC": "Asks the server to free the memory in the background.",
    "SYNC": "Asks the server to free the memory before it replies.",
    "FLUSH": "Removes all existing libraries first.",
    "APPEND": "Adds the libraries, and fails if a name is already taken.",
    "REPLACE": "Adds the libraries, and replaces existing libraries with the same names.",
  ]
}
