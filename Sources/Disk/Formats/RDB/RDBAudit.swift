internal import TernEngine

/// Finds damage in an RDB file without loading it.
package enum RDBAudit {
  /// Returns nil if the file is intact or missing. An intact file may still have types that cannot be loaded.
  ///
  /// - Parameter pace: is told the size of each read; returning false ends the audit without a result
  package static func damage(in path: String, _ fileSystem: any FileSystem, pace: (Int) -> Bool = { _ in true })
    throws(FileSystemError)
    -> RDBError?
  {
    guard try fileSystem.status(of: path)?.isDirectory == false else { return nil }
    let file: any OpenFile = try fileSystem.open(path, for: .read)
    var sum: CRC64 = CRC64()
    var isEmpty: Bool = true
    for offset in stride(from: 0, to: try file.byteCount(), by: 256 << 10) {
      let bytes: [UInt8] = try file.bytes(at: offset, count: 256 << 10)
      guard pace(bytes.count) else { return nil }
      if offset == 0 { isEmpty = bytes.first == 0 }
      sum.update(bytes)
    }
    // A file that ends with its checksum leaves no remainder. Others may be compressed, or have none.
    if sum.value == 0, !isEmpty { return nil }
    do throws(RDBFileLoader.Failure) {
      var loader: RDBFileLoader? = try RDBFileLoader(
        fileSystem, path: path, options: .init(stringBytesMax: Engine.valueBytesMax))
      var paced: Int = 0
      while try loader?.next() != nil, let read = loader?.bytesRead {
        guard read == paced || pace(read - paced) else { return nil }
        paced = read
      }
      return nil
    } catch {
      switch error {
      case .rdb(let error, _): return error
      case .fileSystem(let error): throw error
      }
    }
  }
}
