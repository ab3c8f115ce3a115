import Synchronization
import Tern
import Testing
import VirtualClock

private struct Loan: Record {
  static let today = Atomic(0)
  var id: Int, due: Int
  var isLate: Bool { due < Self.today.load(ordering: .relaxed) }
  var labels: Set<String> { Set((0..<20).map { "label \($0)" }) }
  static let indexes = [index(\.isLate), index(\.due), index(\.labels)]
}

@Suite struct StaleEntryTests {
  @Test func `a query that meets an entry of a changed getter throws, and problems lists it`() async throws {
    let trio = try await VirtualTrio()
    let all = trio.all.map { $0.keyspace.records(Loan.self) }
    let node = try #require(trio[try await trio.leader()])
    let loans = node.keyspace.records(Loan.self).with(consistency: .local)
    for id in 1...3 { try await loans.insert(Loan(id: id, due: id)) }
    for loans in all {
      #expect(try await loans.where(\.isLate == false).all().count == 3)
      #expect(try await loans.with(consistency: .local).problems().isEmpty)
    }

    Loan.today.store(2, ordering: .relaxed)
    let punctual = loans.where(\.isLate == false)
    for (number, text) in [
      await failure { _ = try await punctual.all() },
      await failure { _ = try await loans.with(consistency: .leader).where(\.isLate == false).page(2) },
      await failure { _ = try await punctual.count() }, await failure { _ = try await punctual.sum(\.id) },
      await failure { _ = try await loans.count(by: \.isLate) },
      await failure { _ = try await loans.order(by: \.isLate).all() },
      await failure { _ = try await punctual.where(.satisfies { _ in true }).all() },
      await failure { for try await _ in punctual {} },
      await failure { for try await _ in punctual.observe() { break } }, await failure { try await punctual.delete() },
      await failure { try await punctual.deleteInBatches() },
      await failure { _ = try node.localData.read { try $0.exists(Loan.where(\.isLate == false)) } },
    ].enumerated() {
      #expect(text.hasPrefix("staleIndex: 'loan:1' "), "\(number)")
    }
    for loans in all { #expect(try await loans.with(consistency: .local).problems().map(\.code) == [.staleIndex]) }
    #expect(try await loans.where(\.due < 2).count() == 1)
    #expect(try await loans.where(.contains(\.labels, "label 3")).all().count == 3)

    try await loans.update(1) { $0.due = 0 }
    #expect(try await punctual.all().map(\.id) == [2, 3])
    #expect(try await loans.problems().isEmpty)
    await trio.stopAll()
  }
}
