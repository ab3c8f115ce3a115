package import TernEngine

/// The families of commands that are not part of the engine, and that every node has. A family's commands name its data
/// types (`Module`).
package enum Modules {
  package static let commands: [CommandSpec] = HyperLogLogCommands.all + GeoCommands.all + BloomCommands.all
}
