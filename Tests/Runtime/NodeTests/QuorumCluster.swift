import TernEngine
import TernQuorum
import TernReplication

@testable import TernNode
@testable import TernSimulation

/// Members of a quorum in a simulated world without delays, which a test moves step by step. `settle` delivers all
/// messages.
///
/// The members have `tern-join`, and know each other from the start. They run no coordinator, so that the test holds
/// each election itself, as a sentinel would.
final class QuorumCluster {
  final class Member {
    let node: SimulatedNode
    /// Writes to the file of promises wait.
    var holdsState = false
    var heldStates: [[UInt8]] = []
    var log: [String] = []
    var reads: [PendingRead] = []
    var setAsideCount = 0

    init(_ node: SimulatedNode) {
      self.node = node
      node.intercept = { [unowned self] in intercept($0) }
    }

    var core: NodeCore { node.core! }
    var role: QuorumMachine.Role? { core.quorum?.machine?.role }
    var position: QuorumPosition { core.quorum?.machine?.position ?? .init(historyEpoch: 0, offset: -1) }
    var sleeps: Bool {
      get { node.world.isAsleep(node.host) }
      set { newValue ? node.world.putToSleep(node.host) : node.world.wake(node.host) }
    }

    func start() {
      node.start()
      core.quorum?.coordination = nil
    }

    private func intercept(_ effect: NodeEffect) -> Bool {
      switch effect {
      case .log(_, let text):
        log.append(text)
        // Otherwise the world's operator would send TERN DISCARD.
        if text.hasPrefix("ALARM") { node.checked.isAlarmed = true }
      case .storeQuorumState(let bytes) where holdsState: heldStates.append(bytes)
      case .readOnSnapshot(let read): reads.append(read)
      case .inspect(.setAside), .inspect(.setAsideTail): setAsideCount += 1
      // A save never ends.
      case .save: break
      // Like a leader without a relay. `RelayTests` has the others.
      case .peer(.open(let link, _)):
        core.peerOpened(link: link, now: node.now)
        let refusals = Array(String(repeating: "-ERR Unrecognized REPLCONF option\r\n", count: 2).utf8)
        refusals.withUnsafeBytes { core.peerReceived(link: link, $0, now: node.now) }
      default: return false
      }
      return true
    }
  }

  let world = World(seed: 1)
  private(set) var members: [Member] = []
  var wall: Int64 { world.wall(0) }
  /// Members that cannot be reached.
  var isolated: Set<Int> = [] {
    didSet {
      world.heal()
      world.partition(isolated.sorted(), from: world.hosts)
    }
  }

  init(_ count: Int = 3, _ lines: String = "", modules: @escaping (Int) -> NodeModules = { _ in NodeModules() }) throws
  {
    world.faults.latency = 0...0
    world.faults.diskLatency = 0...0
    world.faults.connectTimeout = 0
    world.faults.resetShare = 0
    world.modules = { modules($0.host) }
    var promise = QuorumPromise()
    promise.roster = QuorumMembership(
      version: .init(epoch: 1, number: 0), names: (0..<count).map(Self.id), copies: count / 2 + 1)
    for i in 0..<count {
      let text = """
        dir /data
        tern-join service
        tern-size \(count)
        repl-diskless-sync-delay 0
        save ""
        tern-forward no
        tern-read-leases no
        \(lines)
        """
      let configuration = try Configuration.parse(text.utf8, environment: ConfigurationEnvironment())
      if let promise = configuration.unkeptPromise { throw CommandError("\(promise)") }
      let node = SimulatedNode(world, host: i, name: "node-\(i)", configuration: configuration)
      if let failure = node.disk.store(promise: QuorumState.encode(promise, member: Self.id(i))) {
        throw CommandError(failure)
      }
      world.processes.append(node)
      members.append(Member(node))
      members[i].start()
    }
    settle()
  }

  static func id(_ index: Int) -> MemberName { String(repeating: "\(index)", count: MemberNames.idCount) }

  subscript(_ index: Int) -> Member { members[index] }

  // MARK: clients

  func connect(_ i: Int) -> Session {
    switch members[i].core.openSession(address: "127.0.0.1:9\(i)", localAddress: World.address(i), now: wall) {
    case .success(let session): return session
    case .failure(let error): preconditionFailure(error.line)
    }
  }

  /// Sends the words, and returns the replies that may leave at once; delivers nothing to others.
  func ask(_ i: Int, _ session: Session, _ words: String...) -> String { ask(i, session, [words]) }

  func ask(_ i: Int, _ session: Session, _ commands: [[String]]) -> String {
    var bytes: [UInt8] = []
    for words in commands { RESPCommand.encode(words.map { Array($0.utf8) }, into: &bytes) }
    while !bytes.isEmpty {
      let consumed = bytes.withUnsafeBytes { members[i].core.receive(session, $0, now: wall) }
      bytes.removeFirst(consumed)
      if consumed == 0 { break }
    }
    return output(i, session)
  }

  func output(_ i: Int, _ session: Session) -> String {
    String(decoding: members[i].core.takeOutput(of: session), as: UTF8.self)
  }

  /// Uses a new connection, and waits for everything that the group has to do.
  func command(_ i: Int, _ words: String...) -> String { command(i, connect(i), words) }

  private func command(_ i: Int, _ session: Session, _ words: [String]) -> String {
    var text = ask(i, session, [words])
    if text.isEmpty {
      settle()
      text = output(i, session)
    }
    return text
  }

  // MARK: elections by hand

  /// Members take the commands of an election only from connections that are named like those of sentinels.
  func connectSentinel(_ i: Int) -> Session {
    let session: Session = connect(i)
    let reply: String = ask(i, session, [SimulatedNode.sentinelGreeting])
    precondition(reply == "+OK\r\n", reply)
    return session
  }

  /// Like `command`, for a command that a sentinel sends.
  func order(_ i: Int, _ words: String...) -> String { command(i, connectSentinel(i), words) }

  /// Fences all reachable members, chooses by the rules, promotes the winner, and informs the others. Returns the
  /// winner.
  @discardableResult
  func elect(_ epoch: UInt64, among candidates: [Int]? = nil) -> Int? {
    let asked = candidates ?? members.indices.filter { !isolated.contains($0) && !members[$0].sleeps }
    var answers: [(index: Int, values: [Int64])] = []
    let sessions = asked.map { (index: $0, session: connectSentinel($0)) }
    for (index, session) in sessions { _ = ask(index, session, "TERN", "FENCE", "\(epoch)") }
    settle()
    pass(1200)
    for (index, session) in sessions {
      let text = output(index, session)
      guard text.hasPrefix("*17") else { continue }
      answers.append((index, text.split(separator: "\r\n").dropFirst().compactMap { Int64($0.dropFirst()) }))
    }
    let trusted = answers.filter { $0.values[2] == 1 }
    let needed = members.count / 2 + 1
    guard trusted.count >= needed || answers.count == members.count else { return nil }
    let pool = trusted.count >= needed ? trusted : answers
    let best = pool.max { ($0.values[0], $0.values[1], -$0.index) < ($1.values[0], $1.values[1], -$1.index) }
    guard let winner = best else { return nil }
    let v = winner.values
    guard order(winner.index, "TERN", "PROMOTE", "\(epoch)", "\(v[0])", "\(v[1])", "\(v[3])") == "+OK\r\n" else {
      return nil
    }
    for index in asked where index != winner.index { follow(index, epoch, winner.index) }
    settle()
    pass(300)
    return winner.index
  }

  func follow(_ index: Int, _ epoch: UInt64, _ leader: Int) {
    _ = order(index, "TERN", "FOLLOW", "\(epoch)", World.address(leader), "6379")
  }

  // MARK: time

  func pass(_ milliseconds: Int64) {
    for member in members { world.perform(in: member.node) { _, _ in } }
    world.run(for: milliseconds)
  }

  func settle() { pass(0) }

  /// Time passes while all members are stopped.
  func suspend(for milliseconds: Int64) {
    for member in members { member.sleeps = true }
    pass(milliseconds)
    world.wakeAll()
  }

  /// The process crashes, and returns with its promises, but without data.
  func restart(_ i: Int) {
    world.crash(i)
    members[i].start()
    settle()
  }
}
