internal import TernEngine
internal import TernNode
internal import TernSharding

/// Gives each server of the target the node's search indexes.
///
/// Their commands have no keys, so a lost one could not be repaired by a copy. Instead, the present definitions are
/// sent after each change, and over each new connection. An index is only dropped there if it is not known to be the
/// same, as the server must then build it again.
final class IndexSender: @unchecked Sendable {
  private typealias Commands = [[[UInt8]]]

  private let context: MirrorContext
  /// By server and name. Empty commands stand for an index whose state there is unknown.
  private var sent: [ServerAddress: [[UInt8]: Commands]] = [:]

  init(_ context: MirrorContext) { self.context = context }

  /// - Parameter completion: called after the commands were sent, unless there are none
  func send(to pipeline: Pipeline, _ completion: @escaping @Sendable () -> Void) {
    guard context.withCore({ $0.modules.haveDefinitions }) else { return }
    pipeline.ask([Array("FT._LIST".utf8)], in: 0) { [self] reply in
      guard let reply else { return }
      let wanted: [(name: [UInt8], commands: Commands)] = context.withCore { $0.modules.indexes(in: $0.engine) }
      guard let listed = reply.elements?.compactMap(\.bytes) else {
        return wanted.isEmpty ? () : refused(by: pipeline, reply)
      }
      let known: [[UInt8]: Commands] = sent[pipeline.address] ?? [:]
      let present: [[UInt8]: Commands] = Dictionary(wanted.map { ($0.name, $0.commands) }) { first, _ in first }
      sent[pipeline.address] = present
      // The list may be older than the commands of the previous call.
      for name in Set(listed).union(known.keys).sorted(by: { $0.lexicographicallyPrecedes($1) })
      where present[name] == nil || present[name] != known[name] {
        pipeline.ask([Array("FT.DROPINDEX".utf8), name], in: 0) { [self] in
          if $0 == nil { sent[pipeline.address]?[name] = [] }
        }
      }
      for (name, commands) in wanted {
        for command in commands {
          pipeline.ask(command, in: 0) { [self] reply in
            if reply?.isError != false { sent[pipeline.address]?[name] = [] }
            if let reply, reply.isError { refused(by: pipeline, reply) }
          }
        }
      }
      completion()
    }
  }

  private func refused(by pipeline: Pipeline, _ reply: RESPValue) {
    let problem: String = "\(pipeline.address) refuses the search indexes: \(reply.text ?? "")"
    pipeline.functions.problem = problem
    context.note(problem)
  }
}

extension NodeModules {
  var haveDefinitions: Bool { all.contains { $0.definitions != nil } }

  /// The engine's indexes, each with the commands that create it. The first of those names it.
  func indexes(in engine: Engine) -> [(name: [UInt8], commands: [[[UInt8]]])] {
    engine.derived.followers.map { all.definitions(of: [$0]) }.compactMap { commands in
      commands.first?.dropFirst().first.map { ($0, commands) }
    }
  }
}
