// Objects are cut from a free stretch, one after the other. There are three ways back:
//
//   the run ends          everything above the watermark is forgotten at once: one store
//   it made much garbage  mark and sweep, from a checkpoint; free neighbours become holes, from which objects
//                         are cut again
//   it grew too large     `outOfMemory` ends it
//
// Objects never move: a handle stays true as long as the object can be reached. So one survivor can hold the watermark
// near the limit. A run that finds no room above the watermark therefore continues in the gaps below it.

/// Free stretches between objects, as two lists: those below 4 KB, and the others.
struct Holes {
  var small: UInt32 = 0
  var large: UInt32 = 0
}

/// See `LuaInterpreter.expectSurvivors`.
struct HoleReuse {
  /// A run has left objects behind since the last collection between runs.
  var isWanted: Bool = false
  var isOn: Bool = false
  /// The present run's collections also sweep below the watermark, since there is little room above it.
  var sweepsAll: Bool = false
  var collectionsBefore: Int = 0
  /// The gaps that the present run has begun to fill.
  var stretches: [Range<UInt32>] = []
}

extension LuaInterpreter {
  /// A block of the heap, at least `bytes` long, with its header written and the rest undefined.
  @inline(__always)
  mutating func allocate(_ bytes: UInt32, _ kind: Kind) throws(LuaError) -> UInt32 {
    let size = (bytes &+ 15) & ~15
    let at = bump
    if bumpEnd &- at < size { return try allocateSlow(size, kind) }
    bump = at &+ size
    cage.store(size | kind.rawValue, at)
    return at
  }

  /// For blocks that do not fit into the free stretch at hand.
  @inline(never)
  private mutating func allocateSlow(_ size: UInt32, _ kind: Kind) throws(LuaError) -> UInt32 {
    do throws(LuaError) {
      return try allocateElsewhere(size, kind)
    } catch {
      guard !reuse.isOn, tenuredHoles.large != 0 else {
        // Objects below the watermark may have become garbage, so they are collected after this run.
        tenuredSinceCollection = Int.max / 2
        throw error
      }
      beginReuse()
      return try allocate(size, kind)
    }
  }

  /// From a hole that the collector left, else from fresh memory.
  private mutating func allocateElsewhere(_ size: UInt32, _ kind: Kind) throws(LuaError) -> UInt32 {
    if allowance <= 0, !wantsCollection { requestCollection() }
    if size > 1024 {
      // A large object looks for a hole of its own, so that small objects stay together.
      var at = takeLargeHole(size)
      if at != 0 {
        allowance -= Int(size)
        if at < watermark, reuse.isOn { tenuredSinceCollection += Int(size) }
      } else {
        let wasInHole = isInHole
        if !wasInHole { leaveStretch() }
        do throws(LuaError) { try growTop(size) } catch {
          if !wasInHole { startAtTop(0) }
          throw error
        }
        at = heapTop
        heapTop += size
        allowance -= Int(size)
        if !wasInHole { startAtTop(0) }
      }
      cage.store(size | kind.rawValue, at)
      return at
    }
    leaveStretch()
    if !takeHole(size) {
      do throws(LuaError) { try growTop(size) } catch {
        startAtTop(0)
        throw error
      }
      startAtTop(size)
    }
    return try allocate(size, kind)
  }

  /// The rest of a hole is unused until the next collection. The rest of fresh memory is not lost.
  private mutating func leaveStretch() {
    if isInHole {
      fill(bump, bumpEnd)
    } else {
      heapTop = bump
      allowance += Int(bumpEnd - bump)
    }
  }

  /// Cuts from fresh memory from now on: as much as may be taken before a collection, but 64 KB and `size` at least.
  @inline(__always)
  mutating func startAtTop(_ size: UInt32) {
    isInHole = false
    bump = heapTop
    let available = committed - heapTop
    bumpEnd = bump + max(size, min(available, UInt32(clamping: max(64 << 10, allowance))))
    allowance -= Int(bumpEnd - bump)
  }

  /// Makes sure that `size` bytes beyond `heapTop` can be used.
  private mutating func growTop(_ size: UInt32) throws(LuaError) {
    let end = Int(heapTop) + Int(size)
    guard end <= heapEnd else { throw .outOfMemory }
    if end > Int(committed) {
      let generous = min(Int(committed) + Int(committed - heapStart), end + (64 << 20))
      // Where the system does not promise more memory than it has, it may refuse much and grant a little.
      for wanted in [max(end, generous), end] {
        let grown = min((wanted + 0xFFFF) & ~0xFFFF, heapEnd)
        guard cage.commit(committed, grown - Int(committed)) else { continue }
        committed = UInt32(grown)
        return
      }
      throw .outOfMemory
    }
  }

  /// The offset of the memory limit.
  private var heapEnd: Int { min(Int(libraryEnd) + settings.memoryLimit, cageSize - (64 << 10)) & ~0xFFFF }

  /// Marks a stretch as one block, so that the heap can be walked.
  mutating func fill(_ from: UInt32, _ to: UInt32) {
    if from < to { cage.store((to - from) | Kind.raw.rawValue, from) }
  }

  /// Allocates from a gap from now on: from the next small one that is large enough, or from a part of a large one.
  /// Skipped small gaps are unused until the next collection.
  mutating func takeHole(_ size: UInt32) -> Bool {
    while holes.small != 0 {
      let hole = holes.small
      let bytes = cage.load(hole, as: Header.self).size
      holes.small = cage.load(hole + 4)
      if bytes >= size { return startInHole(hole, bytes) }
    }
    let piece = takeLargeHole(64 << 10)
    if piece != 0 { return startInHole(piece, 64 << 10) }
    guard holes.large != 0 else { return false }
    let hole = holes.large
    holes.large = cage.load(hole + 4)
    return startInHole(hole, cage.load(hole, as: Header.self).size)
  }

  private mutating func startInHole(_ start: UInt32, _ bytes: UInt32) -> Bool {
    isInHole = true
    bump = start
    bumpEnd = start + bytes
    allowance -= Int(bytes)
    if start < watermark, reuse.isOn { reuse.stretches.append(start..<bumpEnd) }
    return true
  }

  /// The end of the first of some large holes that is large enough; 0 if none is.
  private mutating func takeLargeHole(_ size: UInt32) -> UInt32 {
    var before: UInt32 = 0
    var hole = holes.large
    for _ in 0..<64 where hole != 0 {
      let bytes = cage.load(hole, as: Header.self).size
      if bytes > size {
        cage.store((bytes - size) | Kind.raw.rawValue, hole)
        return hole + bytes - size
      }
      if bytes == size {
        if before == 0 {
          holes.large = cage.load(hole + 4)
        } else {
          cage.store(cage.load(hole + 4, as: UInt32.self), before + 4)
        }
        return hole
      }
      before = hole
      hole = cage.load(hole + 4)
    }
    return 0
  }

  /// A block for `count` elements; the offset of the first one, aligned to 16.
  @inline(__always)
  mutating func allocateArray(_ count: UInt32, _ stride: Int) throws(LuaError) -> UInt32 {
    let bytes = UInt64(count) * UInt64(stride) + 16
    guard bytes < 1 << 31 else { throw .outOfMemory }
    return try allocate(UInt32(bytes), .raw) + 16
  }

  /// Lengthens an array in place, if it is the last block that was cut.
  mutating func extend(_ array: UInt32, to bytes: UInt32) -> Bool {
    let block = array - 16
    let size = cage.load(block, as: Header.self).size
    let wanted = (bytes &+ 31) & ~15
    guard wanted >= size, block + size == bump, bumpEnd - bump >= wanted - size else { return false }
    bump += wanted - size
    cage.store(wanted | Kind.raw.rawValue, block)
    return true
  }

  // MARK: objects that outlive runs

  /// Call this before a run that may leave objects behind, and before its arguments are made. If earlier runs did that,
  /// this one takes its memory from the gaps below the watermark. Otherwise the newest survivor would always be at the
  /// top, and the heap would only grow.
  @inline(__always)
  package mutating func expectSurvivors() { if reuse.isWanted, tenuredHoles.large != 0 { beginReuse() } }

  @inline(never)
  private mutating func beginReuse() {
    leaveStretch()
    holes = tenuredHoles
    tenuredHoles = Holes()
    reuse.isOn = true
    reuse.collectionsBefore = collections
    // Its objects can refer to each other across the watermark.
    hasEscaped = true
    if !takeHole(16) { startAtTop(0) }
  }

  private mutating func endReuse() {
    if isInHole, bump < watermark {
      closeHole(bump, bumpEnd)
      tenuredSinceCollection -= Int(bumpEnd - bump)
      bump = bumpEnd
    }
    // A collection has replaced the lists by gaps above the watermark.
    if collections == reuse.collectionsBefore { tenuredHoles = holes }
    for stretch in reuse.stretches {
      markTenured(stretch)
      tenuredSinceCollection += stretch.count
    }
    reuse.stretches.removeAll(keepingCapacity: true)
    reuse.isOn = false
  }

  private mutating func markTenured(_ stretch: Range<UInt32>) {
    var at: UInt32 = stretch.lowerBound
    while at < stretch.upperBound {
      let header = cage.at(at, as: Header.self).pointee
      if header.kind == Kind.table.rawValue { cage.at(at, as: Table.self).pointee.flags |= Table.isTenured }
      at += header.size
    }
  }

  /// Keeps all current objects beyond the run.
  mutating func tenure() {
    if isInHole { fill(bump, bumpEnd) } else { heapTop = bump }
    if exchange(&reuse.sweepsAll, with: false) {
      // Blocks no longer begin where the gaps and the watermark did, so the whole heap counts as new.
      reuse.stretches.removeAll(keepingCapacity: true)
      watermark = libraryEnd
    }
    if reuse.isOn { endReuse() }
    reuse.isWanted = true
    markTenured(watermark..<max(watermark, heapTop))
    tenuredSinceCollection += Int(heapTop - watermark)
    watermark = heapTop
    hasEscaped = false
    forgetRun()
  }

  /// Allocates from gaps below the watermark for a compilation. Only between runs.
  mutating func beginTenured() {
    forgetRun()
    holes = exchange(&tenuredHoles, with: Holes())
    allowance = Int.max / 2
    if !takeHole(16) { startAtTop(0) }
  }

  mutating func endTenured() {
    if isInHole { closeHole(bump, bumpEnd) } else { heapTop = bump }
    // Blocks taken from holes are only estimated.
    tenuredSinceCollection += max(4096, Int(heapTop - watermark))
    tenuredHoles = holes
    watermark = heapTop
    forgetRun()
  }

  /// Everything above the watermark is gone. O(1), but for the pages of a large run, which go back to the system.
  @inline(__always)
  mutating func forgetRun() {
    let used = max(heapTop, isInHole ? 0 : bump) - watermark
    if used > 1 << 20 { returnPages() }
    holes = Holes()
    heapTop = watermark
    allowance = settings.collectionThreshold
    startAtTop(0)
    wantsCollection = false
    openUpvalues = 0
    coroutine = 0
    clearRegisters()
  }

  @inline(never)
  private mutating func returnPages() {
    // A multiple of every page size: 4, 16 or 64 KB.
    let from: UInt32 = (watermark + (1 << 20)) & ~0xFFFF
    if from < committed { cage.forget(from, Int(committed - from)) }
  }

  /// Bytes that scripts and libraries take now.
  package var memoryInUse: Int { Int((isInHole ? heapTop : bump) - heapStart) }
}
