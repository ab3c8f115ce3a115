import Foundation
import Tern
import TestSupport
import Testing

/// A program with default settings reads what Tests/Compatibility/DataFiles/values.swift has stored.
@Suite(.long) struct OlderValuesTests {
  @Test func `values of the short calls read back as they were stored`() async throws {
    let folder = try TemporaryDirectory(dataFiles: "c7d93488/values")
    let node = try Node(configuration: .init(directory: folder.path))
    try node.start()
    defer { withExtendedLifetime(folder) { node.stop() } }
    let store = node.keyspace
    let id = UUID(uuid: (0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15))
    #expect(try await store.get("text", as: String.self) == "Hello")
    #expect(try await store.get("data", as: Data.self) == Data([0, 255]))
    #expect(try await store.get("uuid", as: UUID.self) == id)
    #expect(try await store.get(Key<Data>("typed-data")) == Data([0, 255]))
    #expect(try await store.get(Key<UUID>("typed-uuid")) == id)
    #expect(try await store.get(Key<[String]>("typed-list")) == ["pen", "ink"])
    // In that release, `update` stored JSON even under a plain name.
    #expect(try await store.update(Key<String>("updated-text")) { (_: inout String?) in } == "Hello")
  }
}
