@testable import TernFiles
@testable import TernFormats

/// An in-memory disk that fails on request.
typealias TestDisk = FaultyFileSystem<MemoryFileSystem>
