import TernQuorum
import Testing

@testable import TernNode

struct DataStateTests {
  typealias State = DataState<Int>

  private static let fork = QuorumPosition(historyEpoch: 2, offset: 100)
  private static let truncation = Truncation(end: fork, database: 0)
  private static var progress: LoadingState { LoadingState(startedAt: 0, totalBytes: 0) }

  private static func states(_ files: State.Files = .matching) -> [State] {
    [
      .complete(files), .loading(progress, files), .receiving(1, nil, files), .unloaded(1, progress),
      .unloaded(nil, progress),
      .dropped(1, progress, files), .dropped(nil, progress, files), .rollingBack(files),
      .reloading(upTo: fork, progress),
    ]
  }

  /// A plus marks a full sync.
  private static func name(_ state: State) -> String {
    "\(state)".prefix { $0 != "(" } + (state.sync == nil ? "" : "+")
  }

  /// The result for each of `states`; a dash if it violates an invariant.
  private static func row(_ transition: DataTransition) -> (apply: (inout State) -> Void, results: String) {
    switch transition {
    case .beginLoad: ({ $0.beginLoad(progress) }, "loading loading receiving+ - - - - - reloading")
    case .endLoad:
      ({ $0.endLoad() }, "complete complete receiving+ unloaded+ unloaded dropped+ dropped rollingBack reloading")
    case .beginSync: ({ $0.beginSync(2, showing: nil) }, "receiving+ receiving+ - - - - dropped+ - -")
    case .abandonSync: ({ $0.abandonSync(plants: []) }, "- - complete unloaded - dropped - - -")
    case .installSync: ({ $0.installSync() }, "- - complete complete - complete - - -")
    case .unload: ({ $0.unload(progress) }, "unloaded - unloaded+ unloaded+ unloaded - - - -")
    case .drop: ({ $0.drop(progress) }, "- - dropped+ - - - - dropped dropped")
    case .acceptLoss: ({ $0.acceptLoss() }, "- - - - - - complete - -")
    case .beginRollback: ({ $0.beginRollback() }, "rollingBack - - - - - - - -")
    case .beginReload: ({ $0.beginReload(upTo: fork) }, "- - - - reloading - - - -")
    case .endReplay: ({ $0.endReplay() }, "- - - - - - - complete complete")
    case .outdateFiles: ({ $0.outdateFiles() }, "complete loading receiving+ - - dropped+ dropped - -")
    case .requestTruncation: ({ $0.requestTruncation(truncation) }, "complete - - - - - - - -")
    case .filesCaughtUp:
      ({ $0.filesCaughtUp() }, "complete loading receiving+ unloaded+ unloaded dropped+ dropped rollingBack reloading")
    }
  }

  @Test(.enabled(if: QuorumPlants.areCompiledIn), arguments: DataTransition.allCases)
  func `a transition leads to its state, or violates an invariant and changes nothing`(transition: DataTransition) {
    let (apply, expected) = Self.row(transition)
    let results = Self.states().map { before in
      var (state, isRefused) = (before, false)
      Invariants.observe({ _ in isRefused = true }, during: { apply(&state) })
      #expect(!isRefused || "\(state)" == "\(before)")
      return isRefused ? "-" : Self.name(state)
    }
    #expect(results.joined(separator: " ") == expected)
  }

  @Test(arguments: DataTransition.allCases.filter { $0 != .filesCaughtUp })
  func `outdated files never match by themselves`(transition: DataTransition) {
    for var state in Self.states(.awaitingRewrite) where !state.isOnlyInFiles {
      Invariants.observe({ _ in }, during: { Self.row(transition).apply(&state) })
      #expect(state.files == .awaitingRewrite)
    }
  }

  @Test func `a truncation survives a failed full sync, but neither a complete one nor a broken file`() {
    var state = State.complete(.matching)
    state.requestTruncation(Self.truncation)
    state.beginSync(1, showing: nil)
    var installed = state
    installed.installSync()
    state.abandonSync(plants: [])
    #expect(state.files == .awaitingTruncation(Self.truncation) && installed.files == .awaitingRewrite)
    state.cancelTruncation()
    #expect(state.files == .awaitingRewrite)
    state.filesCaughtUp()
    state.cancelTruncation()
    #expect(state.files == .matching)
  }

  @Test func `each state says what the node may do`() {
    func names(_ fact: (State) -> Bool) -> String { Self.states().filter(fact).map(Self.name).joined(separator: " ") }
    #expect(names { !$0.lacksData } == "complete loading receiving+")
    #expect(names(\.isOnlyInFiles) == "unloaded+ unloaded reloading")
    #expect(names(\.answersLoading) == "loading unloaded+ unloaded dropped+ reloading")
  }
}
