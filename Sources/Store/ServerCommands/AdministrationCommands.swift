package import TernEngine

/// Commands about clients, users and the server itself. They do little work for each call, so this module is built
/// without optimization. Work in proportion to the data or to the number of clients belongs in the engine.
package enum AdministrationCommands {
  package static let all: [CommandSpec] = [
    ClientCommands.all, IntrospectionCommands.all, AccessCommands.all, SlowlogCommands.all, CommandLogCommands.all,
    LatencyCommands.all,
    ClusterCommands.all, ModuleCommands.all, LolwutCommands.all,
  ].flatMap(\.self)
}
