import Synchronization
import Tern
import TernServices
import Testing

@testable import MirrorTrials

@Suite struct MistakenTypeTests {
  private struct Loan: Record, Job {
    static let today = Atomic(0)
    var id = 1
    var isLate: Bool { id < Self.today.load(ordering: .relaxed) }
    static let indexes = [index(\.isLate)]
  }

  private enum Bank {
    struct Loan: Record, Job { var id = 1 }
  }

  @Test func `a Redis Cluster also reports shared names and stale entries`() throws {
    nonisolated(unsafe) var codes: [TernError.Code?] = []
    try ModelWorld(seed: 1).run { world in
      func note(_ call: () async throws -> Any) async {
        do { _ = try await call() } catch { return codes.append((error as? TernError)?.code) }
        codes.append(nil)
      }
      let store = try await world.connect().store
      let loans = store.records(Loan.self)
      try await loans.insert(Loan())
      _ = Services(store).jobs(Loan.self)
      await note { try await store.records(Bank.Loan.self).upsert(Bank.Loan()) }
      await note { try await store.transaction { try $0.enqueue(Bank.Loan()) } }
      await note { try await loans.where(\.isLate == false).all() }
      Loan.today.store(2, ordering: .relaxed)
      await note { try await loans.where(\.isLate == false).all() }
    }
    #expect(codes == [.configuration, .configuration, nil, .staleIndex])
  }
}
