/// Reads the lines of a user's file. It opens the file for the first one.
package final class LineFile {
  package let path: String
  private var descriptor: Int32?
  private var scanner: RowScanner?

  package init(_ path: String) { self.path = path }

  deinit { if let descriptor { Descriptor.close(descriptor) } }

  /// nil at the end.
  package func nextLine() throws -> [UInt8]? {
    if descriptor == nil {
      let file: Int32 = try SystemFile.open(path, .read)
      descriptor = file
      scanner = RowScanner([]) { try Descriptor.read(file, atMost: 1 << 16) }
    }
    return try scanner?.nextLine()
  }
}
