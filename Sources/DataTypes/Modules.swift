package import TernEngine

/// The families of commands, and the data types, that are not part of the engine. This is the only place that names them.
package enum Modules {
  private static let all: [(commands: [CommandSpec], types: [any DataType.Type])] = [
    (HyperLogLogCommands.all, []), (GeoCommands.all, []), (BloomCommands.all, [BloomFilter.self]),
  ]

  package static let commands: [CommandSpec] = all.flatMap(\.commands)
  package static let types: [any DataType.Type] = all.flatMap(\.types)

  /// The type with this id in a file.
  package static func type(id: UInt64) -> (any DataType.Type)? { types.first { $0.id == id } }
}
