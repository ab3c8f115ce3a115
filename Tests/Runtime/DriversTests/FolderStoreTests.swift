import TernBackup
import TernFormats
import Testing

@testable import TernDrivers

@Suite struct FolderStoreTests {
  @Test func `a removal fails only if the object is still there`() throws {
    let disk = FaultyFileSystem()
    let store = FolderStore(disk, "/backup")
    try store.write("a", [1])
    try store.remove("b")
    disk.plan { _, operation, _ in operation == .remove ? .error(13) : nil }
    #expect(throws: BackupError.self) { try store.remove("a") }
  }
}
