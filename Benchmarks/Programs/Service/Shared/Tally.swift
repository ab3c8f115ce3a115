import Foundation
import Synchronization

/// Counters of acknowledged writes, in a file that all instances map. A reader thus knows what the others have written,
/// without a message.
struct Tally: @unchecked Sendable {
  enum Column: Int, CaseIterable {
    /// By ticket: the number of edits, and the greatest count that one has returned.
    case edits, latestEdit
    /// By owner.
    case newestTicket
    /// By wallet.
    case balanceChange
    /// Totals, in row 0.
    case inserts, transfers, backfills
    /// By run and instance, for `EqualShare`.
    case callsBegun
  }

  static let rowCount: Int = max(Mix.recordCount, Wallet.count) + 1
  /// Stays mapped until the process ends.
  private let cells: UnsafeMutablePointer<Atomic<Int>>

  init(path: String) throws {
    let count: Int = Column.allCases.count * Self.rowCount
    let bytes: Int = count * MemoryLayout<Atomic<Int>>.stride
    let file: Int32 = open(path, O_RDWR)
    guard file >= 0 else { throw Failure(reason: "cannot open \(path): errno \(errno)") }
    defer { close(file) }
    guard ftruncate(file, off_t(bytes)) == 0,
      let memory: UnsafeMutableRawPointer = mmap(nil, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0),
      memory != MAP_FAILED
    else { throw Failure(reason: "cannot map \(path): errno \(errno)") }
    cells = memory.bindMemory(to: Atomic<Int>.self, capacity: count)
  }

  subscript(column: Column, row: Int = 0) -> Int { cells[index(column, row)].load(ordering: .acquiring) }
  func add(_ amount: Int, to column: Column, _ row: Int = 0) {
    cells[index(column, row)].add(amount, ordering: .releasing)
  }
  func raise(_ column: Column, _ row: Int, to value: Int) { cells[index(column, row)].max(value, ordering: .releasing) }

  private func index(_ column: Column, _ row: Int) -> Int { column.rawValue * Self.rowCount + row }
}
