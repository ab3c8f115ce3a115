internal import CTern

extension Round {
  /// A member of a large collection, or a key of a script, that a command of the round will look up.
  struct Member {
    var table: KeyTable
    var hash: UInt64
    var bucket: Block? = nil
  }
}

/// Prefetches memory for the commands of a round before the first one runs. Each step covers all commands, so that
/// their waits overlap.
extension Engine {
  /// Prefetches the keys' buckets, then their entries. The directories were prefetched during parsing.
  @inline(__always)
  func prefetch(_ count: Int) {
    let commands = round.commands
    var looksInside = false
    var i = 0
    while i < count {
      let command = commands + i
      if command.pointee.count > 1 {
        command.pointee.bucket = tables[command.pointee.input.pointee.session.databaseIndex].prefetchBucket(
          command.pointee.hash)
        if let record = command.pointee.record, record.pointee.memberArgument > 0 { looksInside = true }
      }
      i &+= 1
    }
    i = 0
    while i < count {
      if let bucket = commands[i].bucket { KeyTable.prefetchEntry(commands[i].hash, in: bucket) }
      i &+= 1
    }
    if looksInside { prefetchCollections(count) }
  }

  /// Prefetches the blocks of collections, and in a large collection also the memory in which the command's first
  /// member will be looked up.
  @inline(never)
  private func prefetchCollections(_ count: Int) {
    let members = round.members
    var memberCount = 0
    // Successive commands often use the same collection.
    var last: (bucket: Block?, hash: UInt64, entry: Entry?) = (nil, 0, nil)
    var i = 0
    while i < count {
      let command = round.commands + i
      i &+= 1
      guard let member = command.pointee.record?.pointee.memberArgument, member > 0, let bucket = command.pointee.bucket
      else { continue }
      let arguments = round.arguments + command.pointee.first
      if member == CommandSpec.firstKeyOfScript {
        guard member < command.pointee.count else { continue }
        let table = tables[command.pointee.input.pointee.session.databaseIndex]
        members[memberCount] = Round.Member(
          table: table, hash: table.hash(arguments[member].bytes, arguments[member].count))
        memberCount &+= 1
        continue
      }
      if bucket != last.bucket || command.pointee.hash != last.hash {
        let table = tables[command.pointee.input.pointee.session.databaseIndex]
        let entry = table.locate(command.pointee.hash, arguments[1].bytes, arguments[1].count)?.entry
        last = (bucket, command.pointee.hash, entry?.type == .string ? nil : entry)
        if let block = last.entry?.valueBlock {
          tern_prefetch(block)
          tern_prefetch(block + 64)
        }
      }
      if member > 1, member < command.pointee.count, let entry = last.entry, entry.holdsFieldTable {
        let name = arguments[member]
        members[memberCount] = Round.Member(
          table: FieldTable(entry.valueBlock).table, hash: hash(name.bytes, name.count))
        memberCount &+= 1
      }
    }
    i = 0
    while i < memberCount {
      members[i].table.prefetchDirectory(members[i].hash)
      i &+= 1
    }
    i = 0
    while i < memberCount {
      members[i].bucket = members[i].table.prefetchBucket(members[i].hash)
      i &+= 1
    }
    i = 0
    while i < memberCount {
      if let bucket = members[i].bucket { KeyTable.prefetchEntry(members[i].hash, in: bucket) }
      i &+= 1
    }
  }
}

extension CommandSpec {
  /// EVALSHA and FCALL name a script and count the keys before the first one.
  static let firstKeyOfScript = 3

  /// The argument with the first member that the command looks up in a collection; 1 (the key) if there is none, and 0
  /// for commands on other values. For a few commands this is wrong, which only wastes a prefetch.
  var memberArgument: Int {
    if flags.contains(.runsScript) { return Self.firstKeyOfScript }
    let namesMember = abs(arity) > 2 && flags.contains(.fast)
    switch group {
    case .list: return 1
    case .hash, .set: return namesMember ? 2 : 1
    // With one argument more, there is a score before the member.
    case .sortedSet: return !namesMember ? 1 : abs(arity) == 4 ? 3 : 2
    default: return 0
    }
  }
}
