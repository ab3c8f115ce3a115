/// The commands for data, messages and scripts. `Modules`, `AdministrationCommands` and `NodeCommands` have the others.
package enum EngineCommands {
  package static let all: [CommandSpec] = [
    StringCommands.all, KeyCommands.all, ConnectionCommands.all, PubSubCommands.all, TransactionCommands.all,
    ListCommands.all,
    ServerCommands.all, SortCommands.all, BitmapCommands.all, LcsCommands.all, SetCommands.all, HashCommands.all,
    StreamCommands.all, SortedSetCommands.all, ScriptingCommands.all, DebugCommands.all,
  ].flatMap { $0 }
}
