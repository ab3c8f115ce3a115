package import TernEngine

// To add a data type:
//
// 1. Create a folder in `DataTypes`. Use `Bloom` as the model.
// 2. Conform to `DataType`, which defines how a value is freed, copied, measured, saved, loaded and shown.
// 3. Declare the type's commands. Their handlers access the value with `call.value(of:)` and `call.changeValue(of:)`.
// 4. List the type in the `Module` of its commands, and add the commands to `Modules.commands` below. Snapshots,
//    rollback, expiry, eviction, files, replicas, the mirror and the console then work for the new type. An optional
//    type instead gets its own target and a `NodeModule`, as the JSON type in `Documents` does.
// 5. To get typed Swift methods, name their file in `TypedCommandWriter.swift` and their result types in
//    `TypedCommandResults.swift`. Give the module a title in `CommandDocument.groups`. Then run
//    `swift run tern-generate`.
//
// The compiler neither inlines calls nor specializes generic code across Swift modules. That is why streams and scripts
// stay in the engine. Outside of the engine, XADD needs 1.5 times as many instructions, and a script would cross the
// module boundary to dispatch each of its commands.

/// The families of commands that are not part of the engine, and that every node has. A family's commands name its data
/// types (`Module`).
package enum Modules {
  package static let commands: [CommandSpec] = HyperLogLogCommands.all + GeoCommands.all + BloomCommands.all
}
