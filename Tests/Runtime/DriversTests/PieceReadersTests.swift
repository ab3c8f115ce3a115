import Testing

@testable import TernDrivers

@Suite struct PieceReadersTests {
  private static let second: Int64 = 1_000_000_000

  /// `#expect` calls nothing that changes a value.
  private final class Readers {
    private var value: PieceReaders
    init(now: Int64) { value = PieceReaders(now: now) }
    func way(of reader: Int64, to index: Int) -> PieceReaders.Way { value.way(of: reader, to: index) }
    func took(_ reader: Int64, _ index: Int) { value.took(reader, index) }
    func leave(_ reader: Int64) { value.leave(reader) }
    func wait(now: Int64) -> Int64? { value.wait(now: now) }
    func made() -> Bool { value.made() }
  }

  /// Reader 1 has all that is kept, reader 2 nothing.
  private func apart(now: Int64 = 0) -> Readers {
    let readers = Readers(now: now)
    #expect(readers.way(of: 2, to: 0) == .next)
    for index in 0..<PieceReaders.keptMax {
      #expect(readers.way(of: 1, to: index) == .next)
      #expect(readers.wait(now: now) == nil)
      #expect(!readers.made())
      readers.took(1, index)
    }
    #expect(readers.way(of: 1, to: PieceReaders.keptMax) == .next)
    return readers
  }

  @Test func `those who keep up share each piece`() {
    let readers = Readers(now: 0)
    for index in 0..<100 {
      #expect(readers.way(of: 1, to: index) == .next)
      #expect(readers.wait(now: 0) == nil)
      #expect(readers.made() == (index >= PieceReaders.keptMax))
      readers.took(1, index)
      #expect(readers.way(of: 2, to: index) == .kept(min(index, PieceReaders.keptMax - 1)))
      readers.took(2, index)
    }
  }

  @Test func `a reader that would miss a piece is waited for until it has taken it`() {
    let readers = apart()
    #expect(readers.wait(now: 0) != nil)
    #expect(readers.wait(now: 1000) != nil)
    #expect(readers.way(of: 2, to: 0) == .kept(0))
    #expect(readers.wait(now: 2000) != nil)
    readers.took(2, 0)
    #expect(readers.wait(now: 3000) == nil)
    #expect(readers.made())
    #expect(readers.way(of: 2, to: 1) == .kept(0))
  }

  @Test func `a reader that does not read at all is waited for only once, for a second`() {
    let readers = apart()
    #expect(readers.wait(now: 0) == Self.second)
    #expect(readers.wait(now: Self.second - 5) == 5)
    #expect(readers.wait(now: Self.second) == nil)
    #expect(readers.made())
    for index in PieceReaders.keptMax..<PieceReaders.keptMax + 10 {
      #expect(readers.way(of: 1, to: index + 1) == .next)
      #expect(readers.wait(now: Self.second) == nil)
      #expect(readers.made())
    }
    #expect(readers.way(of: 2, to: 0) == .own)
    // And stays on its own way, even to numbers that are kept here: its pieces may end elsewhere.
    readers.took(2, 0)
    #expect(readers.way(of: 2, to: PieceReaders.keptMax + 2) == .own)
    #expect(readers.wait(now: Self.second) == nil)
  }

  @Test func `a slow reader takes at most half of the others' time`() {
    let readers = apart()
    var now: Int64 = 0
    var slow = 0
    // It takes a piece each 900 ms; the other one could have one at once.
    for index in PieceReaders.keptMax... {
      guard readers.wait(now: now) != nil else { break }
      now += 900_000_000
      guard readers.wait(now: now) != nil else { break }
      #expect(readers.way(of: 2, to: slow) == .kept(0))
      readers.took(2, slow)
      slow += 1
      #expect(readers.wait(now: now) == nil)
      #expect(readers.made())
      readers.took(1, index)
      #expect(readers.way(of: 1, to: index + 1) == .next)
      #expect(index < 100)
    }
    #expect(slow == 2, "a second, and half of \(now) ns")
    #expect(readers.made())
    #expect(readers.way(of: 2, to: slow) == .own)
  }

  @Test func `readers that have left or came too late are not waited for`() {
    let readers = apart()
    #expect(readers.wait(now: 0) != nil)
    readers.leave(2)
    #expect(readers.wait(now: 1) == nil)
    #expect(readers.made())
    #expect(readers.way(of: 3, to: 0) == .own)
    #expect(readers.wait(now: 1) == nil)
  }

  @Test func `a node with little memory keeps fewer pieces`() {
    var readers = PieceReaders(now: 0, roomFor: 4)
    let removals = (0..<6).map { _ in readers.made() }
    #expect(removals == [false, false, false, false, true, true])
  }
}
