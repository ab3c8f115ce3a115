import Tern
import TernServices
import Testing

private protocol Narrow: Job {}
extension Narrow { static var limit: Int { 4 } }

private protocol Idle: CustomCommand {}
extension Idle { func run(_ db: borrowing Writer) -> Bool { true } }

/// Properties whose types differ from those of the protocol's requirements.
@Suite struct DeclarationTests {
  private func settings<Work: Job>(_ type: Work.Type) -> [Int?] { [Work.limit, Work.retries.attempts] }

  @Test func `a job's limit and retries may be plain numbers`() {
    struct Constants: Job {
      static let limit = 2
      static let retries = 1
    }
    struct Computed: Job {
      static var limit: Int { 3 }
      static var retries: Int { 0 }
    }
    struct Exact: Job {
      static let limit: Int? = 5
      static let retries = JobRetries(attempts: 7)
    }
    struct Endless: Job { static let retries = Int.max }
    struct Inherited: Narrow {}
    #expect(settings(Constants.self) == [2, 2])
    #expect(settings(Computed.self) == [3, 1])
    #expect(settings(Exact.self) == [5, 7])
    #expect(settings(Endless.self) == [nil, .max])
    #expect(settings(Inherited.self) == [4, 10])
  }

  @Test func `data with the name of a setting are not a setting`() {
    struct Search: Job { var queue: Int, limit: Int, retries: String }
    enum Step: Job { case queue, limit, retries }
    enum Show: Idle { case name, summary, keys }
    #expect(settings(Search.self) == [nil, 10])
    #expect(settings(Step.self) == [nil, 10])
    #expect((Step.self as any Job.Type).queue == "Step")
    #expect((Show.self as any CustomCommand.Type).summary == "")
  }

  @Test func `a command's keys may be any list of keys`() {
    struct Exact: Idle { var keys: [Bytes] { ["a"] } }
    struct Strings: Idle { var keys: [String] { ["a"] } }
    struct Stored: Idle { var keys: Set<String> = ["a"] }
    struct Typed: Idle { var keys: [Key<Int>] { ["a"] } }
    struct Mixed: Idle { var keys: [any KeyspaceBytes] { ["a"] } }
    struct Static: Idle { static let keys = ["a"] }
    struct StaticBytes: Idle { static let keys: [Bytes] = ["a"] }
    for command: any CustomCommand in [Exact(), Strings(), Stored(), Typed(), Mixed(), Static(), StaticBytes()] {
      #expect(command.keys == ["a"], "\(command)")
    }
    struct Without: Idle {}
    struct Number: Idle { var keys: Int = 1 }
    for command: any CustomCommand in [Without(), Number()] { #expect(command.keys == []) }
  }

  /// `Job` and `CustomCommand` add only the constraints to these protocols. So a type that they infer here is a
  /// compiler error there.
  @Test func `a setting of an unusable type is seen, and fails its constraint`() {
    struct WrongJob: _JobDeclarations {
      static let queue: String? = "mail"
      static let retries = Duration.seconds(1)
      static let limit = 2.5
    }
    struct WrongCommand: _CommandDeclarations {
      static let name: StaticString = "SHOP.TAKE"
      static let summary: Bytes = "Takes."
      var keys: [Bytes] { [] }
    }
    for type: Any.Type in [WrongJob._Queue.self, WrongCommand._Name.self, WrongCommand._Summary.self] {
      #expect(!(type is any _MustBeString.Type))
    }
    #expect(!(WrongJob._Retries.self as Any.Type is any _MustBeIntOrJobRetries.Type))
    #expect(!(WrongJob._Limit.self as Any.Type is any _MustBeIntOrOptionalInt.Type))
  }
}
