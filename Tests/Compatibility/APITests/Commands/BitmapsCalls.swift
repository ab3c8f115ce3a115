// These calls are only compiled. They pin the labels and result types of the typed commands.

import Tern

func runBitmaps(_ db: StandaloneKeyspace) throws {
  let _: Int = try db.bitcount("a")
  let _: [Int] = try db.bitfieldRo("a")
  let _: Int = try db.bitpos("a", bit: 1)
  let _: Int = try db.getbit("a", offset: 1)
  try db.bitfield("a")
  try db.bitop(operation: .and, destkey: "a", keys: ["a"])
  try db.setbit("a", offset: 1, value: 1)
}

func readBitmaps(_ db: borrowing Reader) throws {
  let _: Int = try db.bitcount("a", range: .init(start: 1, endUnitBlock: .init(end: 1, unit: .byte)))
  let _: [Int] = try db.bitfieldRo("a", getBlocks: [.init(encoding: "a", offset: 1)])
  let _: Int = try db.bitpos("a", bit: 1, range: .init(start: 1, endUnitBlock: .init(end: 1, unit: .byte)))
  let _: Int = try db.getbit("a", offset: 1)
}

func writeBitmaps(_ db: borrowing Writer) throws {
  let _: Int = try db.bitcount("a", range: .init(start: 1, endUnitBlock: .init(end: 1, unit: .byte)))
  let _: [Int] = try db.bitfieldRo("a", getBlocks: [.init(encoding: "a", offset: 1)])
  let _: Int = try db.bitpos("a", bit: 1, range: .init(start: 1, endUnitBlock: .init(end: 1, unit: .byte)))
  let _: Int = try db.getbit("a", offset: 1)
  let _: [Int?] = try db.bitfield("a", operations: [.getBlock(.init(encoding: "a", offset: 1))])
  let _: Int = try db.bitop(operation: .and, destkey: "a", keys: ["a"])
  let _: Int = try db.setbit("a", offset: 1, value: 1)
}

func awaitBitmaps(_ store: TernKeyspace) async throws {
  let _: Int = try await store.bitcount("a", range: .init(start: 1, endUnitBlock: .init(end: 1, unit: .byte)))
  let _: [Int?] = try await store.bitfield("a")
  let _: [Int] = try await store.bitfieldRo("a", getBlocks: [.init(encoding: "a", offset: 1)])
  let _: Int = try await store.bitop(operation: .and, destkey: "a", keys: ["a"])
  let _: Int = try await store.bitpos("a", bit: 1, range: .init(start: 1, endUnitBlock: .init(end: 1, unit: .byte)))
  let _: Int = try await store.getbit("a", offset: 1)
  let _: Int = try await store.setbit("a", offset: 1, value: 1)
}

func declareBitmaps() {
  let _: KeyspaceCommand<Int> = .bitcount("a", range: .init(start: 1, endUnitBlock: .init(end: 1, unit: .byte)))
  let _: KeyspaceCommand<Int> = .bitop(operation: .and, destkey: "a", keys: ["a"])
  let _: KeyspaceCommand<Int> = .bitpos("a", bit: 1, range: .init(start: 1, endUnitBlock: .init(end: 1, unit: .byte)))
  let _: KeyspaceCommand<Int> = .getbit("a", offset: 1)
  let _: KeyspaceCommand<Int> = .setbit("a", offset: 1, value: 1)
  let _: KeyspaceCommand<[Int?]> = .bitfield("a", operations: [.getBlock(.init(encoding: "a", offset: 1))])
  let _: KeyspaceCommand<[Int]> = .bitfieldRo("a", getBlocks: [.init(encoding: "a", offset: 1)])
}

func optionsBitmaps() {
  let _: [BITCOUNT.Unit] = [.byte, .bit]
  let bitcountendunitblock = BITCOUNT.EndUnitBlock(end: 1)
  let _ = (bitcountendunitblock.end as Int, bitcountendunitblock.unit as BITCOUNT.Unit?)
  let bitcountrange = BITCOUNT.Range(start: 1, endUnitBlock: .init(end: 1, unit: .byte))
  let _ = (bitcountrange.start as Int, bitcountrange.endUnitBlock as BITCOUNT.EndUnitBlock)
  let bitfieldgetblock = BITFIELD.GetBlock(encoding: "a", offset: 1)
  let _ = (bitfieldgetblock.encoding as Bytes, bitfieldgetblock.offset as Int)
  let _: [BITFIELD.OverflowBlock] = [.wrap, .sat, .fail]
  let bitfieldsetblock = BITFIELD.SetBlock(encoding: "a", offset: 1, value: 1)
  let _ = (bitfieldsetblock.encoding as Bytes, bitfieldsetblock.offset as Int, bitfieldsetblock.value as Int)
  let bitfieldincrbyblock = BITFIELD.IncrbyBlock(encoding: "a", offset: 1, increment: 1)
  let _ = (
    bitfieldincrbyblock.encoding as Bytes, bitfieldincrbyblock.offset as Int, bitfieldincrbyblock.increment as Int
  )
  let _: [BITFIELD.WriteOperation] = [
    .setBlock(.init(encoding: "a", offset: 1, value: 1)), .incrbyBlock(.init(encoding: "a", offset: 1, increment: 1)),
  ]
  let bitfieldwrite = BITFIELD.Write(writeOperation: .setBlock(.init(encoding: "a", offset: 1, value: 1)))
  let _ = (
    bitfieldwrite.overflowBlock as BITFIELD.OverflowBlock?, bitfieldwrite.writeOperation as BITFIELD.WriteOperation
  )
  let _: [BITFIELD.Operation] = [
    .getBlock(.init(encoding: "a", offset: 1)),
    .write(.init(overflowBlock: .wrap, writeOperation: .setBlock(.init(encoding: "a", offset: 1, value: 1)))),
  ]
  let bitfieldrogetblock = BITFIELDRO.GetBlock(encoding: "a", offset: 1)
  let _ = (bitfieldrogetblock.encoding as Bytes, bitfieldrogetblock.offset as Int)
  let _: [BITOP.Operation] = [.and, .or, .xor, .not]
  let _: [BITPOS.Unit] = [.byte, .bit]
  let bitposendunitblock = BITPOS.EndUnitBlock(end: 1)
  let _ = (bitposendunitblock.end as Int, bitposendunitblock.unit as BITPOS.Unit?)
  let bitposrange = BITPOS.Range(start: 1)
  let _ = (bitposrange.start as Int, bitposrange.endUnitBlock as BITPOS.EndUnitBlock?)
}
