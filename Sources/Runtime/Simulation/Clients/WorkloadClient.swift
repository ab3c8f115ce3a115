internal import TernEngine
internal import TernNode

/// A client that asks the sentinels for the primary, runs a `Workload`, one operation at a time, and records the
/// replies in the world's history.
package final class WorkloadClient: SimulatedProcess {
  package let host: Int
  package let name: String
  package let port = 0
  package private(set) var isUp = false
  package private(set) var incarnation = 0
  /// Stops after the current operation.
  package var isStopped = false
  /// The client stays with the first primary that it finds, whatever the sentinels say later, as in the classic
  /// partition experiment.
  package var staysWithPrimary = false
  private let isReader: Bool
  private unowned let world: World
  private let workload: Workload
  private var link = ClientLink()
  private var open: (operation: Int, action: KeyAction, key: String, replies: Int)?
  /// An operation to repeat on the next connection.
  private var repeated: (action: KeyAction, key: String)?
  private var received: [RESPValue] = []
  private var request = 0
  private var written = 0
  /// The client has asked whether the server is the primary, as Sentinel's clients do after they connect.
  private var awaitsRole: Bool = false
  private var lastPrimary: (host: String, port: Int)?

  init(_ world: World, host: Int, name: String, isReader: Bool, workload: Workload) {
    self.world = world
    self.host = host
    self.name = name
    self.isReader = isReader
    self.workload = workload
  }

  func start() {
    incarnation += 1
    isUp = true
    world.startTimer(host, token: 0, after: 1)
  }

  func crash() { isUp = false }

  package var isIdle: Bool { open == nil }

  /// Token 0 is the pace; any other is the timeout of the request of that number.
  func timer(_ token: Int) {
    guard token == 0 else {
      if open != nil || awaitsRole, token == request { giveUp() }
      return
    }
    world.startTimer(host, token: 0, after: Int64.random(in: 1...max(1, workload.period * 2), using: &world.random))
    guard !isStopped, open == nil else { return }
    guard let connection = link.connection else { return findPrimary() }
    guard link.isConnected, !awaitsRole else { return }
    if let (action, key) = repeated {
      repeated = nil
      world.count(.duplicate)
      return send(action, on: key, connection)
    }
    guard let kind = workload.kinds.randomElement(using: &world.random) else { return }
    written += 1
    let key = workload.key(kind, at: world.now, using: &world.random)
    send(
      workload.action(kind, value: "\(name)-\(written)", isReader: isReader, using: &world.random), on: key, connection)
  }

  private func send(_ action: KeyAction, on key: String, _ connection: Int) {
    let (bytes, replies) = Workload.encode(action, key, readsInScript: request % 4 == 3)
    open = (world.history.invoke(action, on: key, by: name, at: world.now), action, key, replies)
    received = []
    request += 1
    world.send(bytes, on: connection, fromClient: true)
    world.startTimer(host, token: request, after: workload.timeout)
  }

  private func findPrimary() {
    var address = staysWithPrimary ? lastPrimary : nil
    if workload.usesAnyMember {
      address = world.nodes.filter(\.isUp).randomElement(using: &world.random).map { ($0.address, $0.port) }
    } else if address == nil {
      let sentinels = world.sentinels.filter { $0.isUp && world.canReach(host, $0.host) }
      address = sentinels.randomElement(using: &world.random)?.primaryAddress
    }
    guard let address else { return }
    lastPrimary = address
    link.open(world, from: host, to: address)
  }

  private func giveUp() {
    open = nil
    awaitsRole = false
    link.close(world)
  }

  func connected(_ connection: Int, token: Int, failure: String?) {
    link.connected(connection, failure: failure)
    guard world.watchesGroups, connection == link.connection else { return }
    awaitsRole = true
    request += 1
    world.send(RESPCommand.encode("ROLE"), on: connection, fromClient: true)
    world.startTimer(host, token: request, after: workload.timeout)
  }

  func accepted(_ connection: Int, from address: String) -> Int { 0 }

  func received(_ bytes: [UInt8], on connection: Int, token: Int, asServer: Bool) {
    guard connection == link.connection else { return }
    link.append(bytes)
    if awaitsRole, let role: RESPValue = link.nextReply() {
      awaitsRole = false
      if role.elements?.first?.text != "master" { giveUp() }
    }
    while let open, let value = link.nextReply() {
      received.append(value)
      guard received.count == open.replies else { continue }
      self.open = nil
      switch Workload.decode(received, of: open.action) {
      case .result(let result): world.history.complete(open.operation, result, at: world.now)
      case .refused:
        world.history.refuse(open.operation, at: world.now)
        giveUp()
      case .unknown: giveUp()
      }
    }
  }

  func ended(_ connection: Int, token: Int, asServer: Bool, reason: String?) {
    guard connection == link.connection else { return }
    if let open, world.draws(world.faults.resendShare) { repeated = (open.action, open.key) }
    giveUp()
  }
}

extension World {
  /// Adds clients that do `workload`; they start at once.
  package func startWorkload(clients: Int, _ workload: Workload = Workload()) {
    for i in 0..<clients {
      let isReader = i < workload.readers
      let name = isReader ? "reader-\(i)" : "writer-\(i)"
      let client = WorkloadClient(self, host: processes.count, name: name, isReader: isReader, workload: workload)
      processes.append(client)
      client.start()
    }
  }

  package var workloadClients: [WorkloadClient] { processes.compactMap { $0 as? WorkloadClient } }

  /// Stops the clients, waits for their operations, and reads every key of the history once at `node`, to check
  /// acknowledged writes. The reads become part of the history. If `node` no longer leads, the current leader is asked.
  /// A key without a reply after several attempts has no state.
  package func concludeHistory(at node: SimulatedNode) -> [String: KeyState] {
    for client in workloadClients { client.isStopped = true }
    _ = run(for: 5_000) { $0.workloadClients.allSatisfy(\.isIdle) }
    var states: [String: KeyState] = [:]
    var unread = history.byKey.map(\.key)
    var node: SimulatedNode? = node
    for _ in 0..<6 {
      for key in unread {
        if let node, let state = read(key, at: node) { states[key] = state }
      }
      unread = unread.filter { states[$0] == nil }
      guard !unread.isEmpty else { break }
      run(for: 2_000)
      node = run(for: 30_000) { $0.settledPrimary != nil } ? settledPrimary : workingLeader
    }
    return states
  }

  private func read(_ key: String, at node: SimulatedNode) -> KeyState? {
    guard let kind = Workload.kind(of: key) else { return nil }
    let action = Workload.reading(kind)
    let (bytes, count) = Workload.encode(action, key)
    let operation = history.invoke(action, on: key, by: "reader", at: now)
    guard let replies = node.ask(bytes, replies: count), case .result(let result) = Workload.decode(replies, of: action)
    else { return nil }
    history.complete(operation, result, at: now)
    switch (kind, result) {
    case (.counter, .text(let text)): return text.flatMap { Int64($0) }.map { .number($0) } ?? .nothing
    case (.pair, .texts(let both)): return .number(both.compactMap { Int64($0) }.min() ?? 0)
    case (_, .text(let text)): return text.map { .text($0) } ?? .nothing
    case (_, .set(let members)): return members.isEmpty ? .nothing : .set(members)
    case (_, .texts(let elements)): return elements.isEmpty ? .nothing : .list(elements)
    default: return .nothing
    }
  }
}
