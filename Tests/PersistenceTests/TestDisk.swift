@testable import TernPersistence
@testable import TernStorage

/// An in-memory disk that fails on request.
typealias TestDisk = FaultyFileSystem<MemoryFileSystem>
