// Leaves values that the store's short calls have written in the current folder, with the default persistence: see
// make.sh.
import Foundation
import Tern

let node = try Node(configuration: .init(directory: "."))
let store: TernKeyspace = node.keyspace
try node.start()

let id = UUID(uuid: (0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15))
try await store.set("text", "Hello")
try await store.set("data", Data([0, 255]))
try await store.set("uuid", id)
try await store.set(Key<Data>("typed-data"), Data([0, 255]))
try await store.set(Key<UUID>("typed-uuid"), id)
try await store.set(Key<[String]>("typed-list"), ["pen", "ink"])
try await store.set(Key<String?>("typed-optional"), "Ada")
try await store.update("updated-text") { (text: inout String?) in text = "Hello" }
node.stop()
