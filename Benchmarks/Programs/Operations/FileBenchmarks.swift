import TernEngine
import TernFormats

/// The cost of RDB files and of the log in memory, without a disk. The RDB files have 1000 keys: strings, or lists,
/// hashes, sets and sorted sets of ten elements. (Streams use a different loading path.)
enum FileBenchmarks {
  static let all = [
    MicroBenchmark("RDB: encode a string") {
      let keyspace = strings()
      return MicroRun { encode(keyspace) { $0.count } }
    },
    MicroBenchmark("RDB: encode a small collection") {
      let keyspace = collections()
      return MicroRun { encode(keyspace) { $0.count } }
    },
    MicroBenchmark("RDB: decode a string") { decoding(strings()) },
    MicroBenchmark("RDB: decode a small collection") { decoding(collections()) },
    MicroBenchmark("log: append 64 bytes") {
      let log = LogOwner()
      let bytes = [UInt8](repeating: UInt8(ascii: "x"), count: 64)
      return MicroRun {
        bytes.withUnsafeBytes { bytes in
          for _ in 0..<1000 { log.log.append(bytes) }
        }
        log.log.trim(to: log.log.endOffset)
        return Int(log.log.endOffset)
      }
    },
    MicroBenchmark("log: overwrite a key, with its effect") {
      let keyspace = strings()
      keyspace.engine.log.isActive = true
      return MicroRun {
        for i in 0..<1000 {
          keyspace.database.setString(keyspace.key(i), keyspace.value)
          keyspace.engine.effects.commit()
        }
        keyspace.engine.log.trim(to: keyspace.engine.log.endOffset)
        return Int(keyspace.engine.log.endOffset)
      }
    },
  ]

  private static func strings() -> Keyspace {
    let keyspace = Keyspace()
    keyspace.fill(0..<1000)
    return keyspace
  }

  private static func collections() -> Keyspace {
    let keyspace = Keyspace()
    let database = keyspace.database
    for i in 0..<1000 {
      for element in 0..<10 {
        let text = Array("element:\(element)".utf8)
        text.withUnsafeBytes { text in
          switch i % 4 {
          case 0: _ = try? database.push(keyspace.key(i), at: .right, count: 1) { _ in text }
          case 1: _ = try? database.setFields(keyspace.key(i), 1) { _ in (text, keyspace.value) }
          case 2: _ = try? database.addToSet(keyspace.key(i), 1) { _ in text }
          default: _ = try? database.setScore(keyspace.name(i), text, Double(element) * 1.5)
          }
        }
      }
    }
    return keyspace
  }

  /// As a save does it, from a snapshot; `body` gets the file piece by piece.
  private static func encode(_ keyspace: Keyspace, _ body: (UnsafeRawBufferPointer) -> Int) -> Int {
    let snapshot = keyspace.engine.takeSnapshot()
    var bytes = 0
    var writer = RDBWriter()
    writer.header(.init(createdAt: Keyspace.now / 1000, usedMemoryBytes: 0))
    for (index, tree) in snapshot.databases.enumerated() {
      writer.selectDB(index, keys: tree.count, expires: tree.expiryCount)
      var walk = TableWalk(tree)
      while let entry = walk.next() {
        if var large = RDBEntryWriter(entry, eviction: nil, to: &writer) {
          while !large.next(&writer, until: 64 << 10) { writer.drain { bytes += body($0) } }
        }
        if writer.pendingByteCount >= 64 << 10 { writer.drain { bytes += body($0) } }
      }
    }
    writer.end()
    writer.drain { bytes += body($0) }
    keyspace.engine.release(snapshot)
    keyspace.engine.reclaim(steps: .max)
    return bytes
  }

  /// As a load does it: decoded into batches, and put in place from there.
  private static func decoding(_ keyspace: Keyspace) -> MicroRun {
    var file: [UInt8] = []
    _ = encode(keyspace) {
      file.append(contentsOf: $0)
      return $0.count
    }
    let bytes = file
    let engine = keyspace.engine
    let batch = RDBBatch(engine)
    return MicroRun {
      while engine.reclaim(steps: 1 << 20) {}
    } run: {
      Keyspace.figure {
        let staged = engine.stageKeyspace()
        var reader = RDBReader()
        reader.append(bytes)
        while true {
          let isFull = try reader.fill(batch)
          var progress = StagedKeyspace.BatchProgress()
          let rules = StagedKeyspace.BatchRules(dropsUpTo: nil, replaces: false)
          while progress.index < batch.count {
            switch staged.insert(batch.keys, &progress, count: 64, rules, onExpired: { _, _ in }) {
            case .reached: break
            case .other: progress.index += 1
            case .duplicate: return 0
            }
          }
          batch.removeAll()
          if !isFull { break }
        }
        defer { engine.discard(staged) }
        return reader.isEnded ? staged.count : 0
      }
    }
  }

  private final class LogOwner {
    let log = Log()
    deinit { log.destroy() }
  }
}
