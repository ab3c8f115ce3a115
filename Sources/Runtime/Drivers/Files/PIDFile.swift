/// The file with the server's process id, for process managers.
package struct PIDFile {
  private let path: String
  private let text: String
  /// The file's previous text. It may be another server's pid, which must not be lost when this one fails to start.
  private let former: String?

  /// Writes the file.
  package init(_ path: String, processID: Int32) throws(SystemError) {
    self.path = path
    text = "\(processID)\n"
    former = SystemFile.beginning(of: path)
    try Self.write(text, to: path)
  }

  /// Removes the file, unless another process has written its own id there.
  ///
  /// - Parameter hasServed: if false, the previous content is restored
  package func remove(hasServed: Bool) {
    guard SystemFile.beginning(of: path) == text else { return }
    if !hasServed, let former, !former.isEmpty {
      try? Self.write(former, to: path)
    } else {
      try? SystemFile.remove(path)
    }
  }

  private static func write(_ text: String, to path: String) throws(SystemError) {
    // Process managers may run as another user, and the id is not a secret.
    let descriptor: Int32 = try SystemFile.open(path, .replace, permissions: 0o644)
    defer { Descriptor.close(descriptor) }
    try Descriptor.writeAll(descriptor, Array(text.utf8))
  }
}
