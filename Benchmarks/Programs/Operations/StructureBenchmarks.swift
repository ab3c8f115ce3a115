import TernDataTypes
import TernEngine

/// Values of each type: small ones (ten elements under each of a thousand keys, in one flat block) and a large one (a
/// hundred thousand under one key). The lookup of the key is part of each figure.
enum StructureBenchmarks {
  private static let large = 100_000

  static let all = strings + lists + hashes + sets + sortedSets + others

  /// Without a generic function of the other module, which would not be specialised here.
  @inline(__always)
  private static func byteCount(_ element: ListpackElement?) -> Int {
    if case .bytes(let bytes)? = element { bytes.count } else { 0 }
  }

  private static let strings = [
    MicroBenchmark("string: increment") {
      let keyspace = Keyspace()
      return MicroRun {
        Keyspace.figure {
          var last: Int64 = 0
          for i in 0..<1000 { last = try keyspace.database.increment(keyspace.key(i), by: 1) }
          return Int(last)
        }
      }
    },
    MicroBenchmark("string: append 8 bytes") {
      let keyspace = Keyspace()
      let tail = UnsafeRawBufferPointer(rebasing: keyspace.value[..<8])
      return MicroRun {
        keyspace.remove(0..<10)
      } run: {
        Keyspace.figure {
          var count = 0
          for i in 0..<1000 { count &+= try keyspace.database.append(keyspace.key(i % 10), tail) }
          return count
        }
      }
    },
    MicroBenchmark("string: set a bit") {
      let keyspace = Keyspace()
      return MicroRun {
        Keyspace.figure {
          var set = 1
          for _ in 0..<1000 {
            if try keyspace.database.setBit(keyspace.key(0), at: keyspace.next(below: 1 << 20), to: true) { set &+= 1 }
          }
          return set
        }
      }
    },
  ]

  // MARK: lists

  private static let lists = [
    MicroBenchmark("list of 10: push and pop") {
      let keyspace = Keyspace()
      for i in 0..<10_000 {
        _ = try? keyspace.database.push(keyspace.key(i / 10), at: .right, count: 1) { _ in keyspace.value }
      }
      return MicroRun { pushesAndPops(keyspace) { $0 } }
    },
    MicroBenchmark("list of 100 thousand: push and pop") {
      let keyspace = largeList()
      return MicroRun { pushesAndPops(keyspace) { _ in 0 } }
    },
    MicroBenchmark("list of 100 thousand: element in the middle") {
      let keyspace = largeList()
      return MicroRun {
        Keyspace.figure {
          var sum = 0
          for _ in 0..<1000 {
            let element = try keyspace.database.list(keyspace.key(0))?.element(at: keyspace.next(below: large))
            sum &+= byteCount(element)
          }
          return sum
        }
      }
    },
  ]

  private static func largeList() -> Keyspace {
    let keyspace = Keyspace()
    for _ in 0..<large {
      _ = try? keyspace.database.push(keyspace.key(0), at: .right, count: 1) { _ in keyspace.value }
    }
    return keyspace
  }

  /// Each operation is one of both.
  @inline(__always)
  private static func pushesAndPops(_ keyspace: Keyspace, _ key: (Int) -> Int) -> Int {
    Keyspace.figure {
      var sum = 0
      for i in 0..<1000 {
        sum &+= try keyspace.database.push(keyspace.key(key(i)), at: .right, count: 1) { _ in keyspace.value }
        _ = try keyspace.database.pop(keyspace.key(key(i)), from: .left, count: 1, isPlain: true, { _ in }, { _ in })
      }
      return sum
    }
  }

  // MARK: hashes

  private static let hashes = [(10, "10", 1000), (large, "100 thousand", 1)].flatMap { count, size, keys in
    [
      MicroBenchmark("hash of \(size): get") {
        let (keyspace, names) = hash(count, keys)
        return MicroRun {
          Keyspace.figure {
            var sum = 0
            for i in 0..<1000 {
              let field = names[keyspace.next(below: count)]
              sum &+= byteCount(try keyspace.database.hashField(keyspace.name(i % keys), field))
            }
            return sum
          }
        }
      },
      MicroBenchmark("hash of \(size): overwrite") {
        let (keyspace, names) = hash(count, keys)
        return MicroRun {
          Keyspace.figure {
            var fresh = 1
            for i in 0..<1000 {
              fresh &+= try keyspace.database.setHashField(
                keyspace.name(i % keys), names[keyspace.next(below: count)], keyspace.value)
            }
            return fresh
          }
        }
      },
    ]
  }

  private static func hash(_ count: Int, _ keys: Int) -> (Keyspace, Names) {
    let keyspace = Keyspace()
    let names = Names(count)
    for i in 0..<count * keys {
      _ = try? keyspace.database.setFields(keyspace.key(i / count), 1) { _ in (names[i % count], keyspace.value) }
    }
    return (keyspace, names)
  }

  // MARK: sets

  private static let sets =
    [(10, "10", 1000), (large, "100 thousand", 1)].flatMap { count, size, keys in
      [
        MicroBenchmark("set of \(size): is a member") {
          let (keyspace, names) = set(count, keys)
          return MicroRun {
            Keyspace.figure {
              var found = 0
              for i in 0..<1000 {
                if try keyspace.database.isMember(keyspace.name(i % keys), names[keyspace.next(below: count)]) {
                  found &+= 1
                }
              }
              return found
            }
          }
        },
        MicroBenchmark("set of \(size): remove and add") {
          let (keyspace, names) = set(count, keys)
          return MicroRun {
            Keyspace.figure {
              var changed = 0
              for i in 0..<1000 {
                let member = names[keyspace.next(below: count)]
                changed &+= try keyspace.database.removeFromSet(keyspace.key(i % keys), 1) { _ in member }
                changed &+= try keyspace.database.addToSet(keyspace.key(i % keys), 1) { _ in member }
              }
              return changed
            }
          }
        },
      ]
    } + [
      MicroBenchmark("set of 100 integers: is a member") {
        let keyspace = Keyspace()
        let numbers = (0..<100).map { Array(String($0 * 7919).utf8) }
        for number in numbers {
          number.withUnsafeBytes { number in _ = try? keyspace.database.addToSet(keyspace.key(0), 1) { _ in number } }
        }
        return MicroRun {
          Keyspace.figure {
            var found = 0
            for i in 0..<1000 {
              if try numbers[i % 100].withUnsafeBytes({ try keyspace.database.isMember(keyspace.name(0), $0) }) {
                found &+= 1
              }
            }
            return found
          }
        }
      }
    ]

  private static func set(_ count: Int, _ keys: Int) -> (Keyspace, Names) {
    let keyspace = Keyspace()
    let names = Names(count)
    for i in 0..<count * keys {
      _ = try? keyspace.database.addToSet(keyspace.key(i / count), 1) { _ in names[i % count] }
    }
    return (keyspace, names)
  }

  // MARK: sorted sets

  private static let sortedSets = [(10, "10", 1000), (large, "100 thousand", 1)].flatMap { count, size, keys in
    [
      MicroBenchmark("sorted set of \(size): score") {
        let (keyspace, names) = sortedSet(count, keys)
        return MicroRun {
          Keyspace.figure {
            var sum = 1.0
            for i in 0..<1000 {
              sum += try keyspace.database.score(keyspace.name(i % keys), names[keyspace.next(below: count)]) ?? 0
            }
            return Int(sum)
          }
        }
      },
      MicroBenchmark("sorted set of \(size): another score") {
        let (keyspace, names) = sortedSet(count, keys)
        return MicroRun {
          Keyspace.figure {
            var updated = 1
            for i in 0..<1000 {
              let score = Double(keyspace.next(below: 1 << 20))
              updated &+= try keyspace.database.setScore(
                keyspace.name(i % keys), names[keyspace.next(below: count)], score
              ).updated
            }
            return updated
          }
        }
      },
      MicroBenchmark("sorted set of \(size): pop the least and add") {
        let (keyspace, names) = sortedSet(count, keys)
        return MicroRun {
          Keyspace.figure {
            var added = 0
            for i in 0..<1000 {
              let name = i % keys
              var number = 0
              _ = try keyspace.database.popScored(keyspace.key(name), fromEnd: false, count: 1, found: { _ in }) {
                member, _ in
                number = Names.number(of: member)
              }
              added &+= try keyspace.database.setScore(
                keyspace.name(name), names[number], Double(keyspace.next(below: 1 << 20))
              ).added
            }
            return added
          }
        }
      },
    ]
  }

  private static func sortedSet(_ count: Int, _ keys: Int) -> (Keyspace, Names) {
    let keyspace = Keyspace()
    let names = Names(count)
    for i in 0..<count * keys {
      _ = try? keyspace.database.setScore(
        keyspace.name(i / count), names[i % count], Double(keyspace.next(below: 1 << 20)))
    }
    return (keyspace, names)
  }

  // MARK: streams, HyperLogLogs

  private static let others = [
    MicroBenchmark("stream of 100 thousand: append and trim") {
      let keyspace = stream()
      return MicroRun {
        Keyspace.figure {
          for _ in 0..<1000 { _ = try append(keyspace) }
          return Int(try keyspace.database.stream(keyspace.key(0))?.count ?? 0)
        }
      }
    },
    MicroBenchmark("stream of 100 thousand: read an entry") {
      let keyspace = stream()
      return MicroRun {
        Keyspace.figure {
          var sum = 0
          let id = UInt64(Keyspace.now)
          for _ in 0..<1000 {
            var cursor = try keyspace.database.stream(keyspace.key(0))?.cursor(
              from: StreamID(id, UInt64(keyspace.next(below: large))))
            cursor?.next()?.forEachField { _, value in sum &+= byteCount(value) }
          }
          return sum
        }
      }
    },
    MicroBenchmark("HyperLogLog: add") {
      let keyspace = Keyspace()
      let names = Names(large)
      return MicroRun {
        Keyspace.figure {
          var changed = 1
          for _ in 0..<1000 {
            let element = names[keyspace.next(below: large)]
            if try keyspace.database.addToHyperLogLog(keyspace.key(0), 1, { _ in element }) { changed &+= 1 }
          }
          return changed
        }
      }
    },
  ]

  private static func stream() -> Keyspace {
    let keyspace = Keyspace()
    for _ in 0..<large { _ = try? append(keyspace) }
    return keyspace
  }

  private static func append(_ keyspace: Keyspace) throws -> StreamID? {
    try keyspace.database.addToStream(
      keyspace.key(0), .automatic, trim: StreamTrim(.count(UInt64(large)), isApproximate: true), pairs: 1
    ) { $0 == 0 ? Keyspace.bytes("field") : keyspace.value }
  }
}

/// Names of fields and members, 16 bytes each, in an order that is not that of their numbers.
private final class Names {
  private let bytes: UnsafeMutableRawPointer

  init(_ count: Int) {
    bytes = .allocate(byteCount: 16 * count, alignment: 16)
    bytes.initializeMemory(as: UInt8.self, repeating: UInt8(ascii: "m"), count: 16 * count)
    for i in 0..<count {
      bytes.storeBytes(of: UInt64(i).bigEndian &* 0x10_0001, toByteOffset: 16 * i + 8, as: UInt64.self)
    }
    for i in 0..<count { bytes.storeBytes(of: UInt32(i), toByteOffset: 16 * i + 4, as: UInt32.self) }
  }

  deinit { bytes.deallocate() }

  @inline(__always)
  subscript(i: Int) -> UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: bytes + 16 * i, count: 16) }

  /// The number in one of these names, wherever it lies.
  static func number(of name: UnsafeRawBufferPointer) -> Int {
    name.count == 16 ? Int(name.loadUnaligned(fromByteOffset: 4, as: UInt32.self)) : 0
  }
}
