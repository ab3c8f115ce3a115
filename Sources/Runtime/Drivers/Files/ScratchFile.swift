/// A private temporary file without a name, so that it disappears however the process ends.
final class ScratchFile {
  struct Failure: Error, CustomStringConvertible {
    let cause: SystemError

    var description: String {
      "cannot keep a temporary copy of the input in \(ScratchFile.directory): \(cause). Name a file, or set TMPDIR"
    }
  }

  private static var directory: String { CurrentProcess.variable("TMPDIR").flatMap { $0.isEmpty ? nil : $0 } ?? "/tmp" }

  private let writer: Int32
  private let reader: Int32

  init() throws(Failure) {
    let path: String = "\(Self.directory)/tern-\(String(UInt64.random(in: .min ... .max), radix: 16))"
    let created: Int32
    do { created = try SystemFile.open(path, .create) } catch { throw Failure(cause: error) }
    defer { try? SystemFile.remove(path) }
    // The only opening that refuses an existing file cannot read.
    let opened: Int32
    do { opened = try SystemFile.open(path, .read) } catch {
      Descriptor.close(created)
      throw Failure(cause: error)
    }
    writer = created
    reader = opened
  }

  deinit {
    Descriptor.close(writer)
    Descriptor.close(reader)
  }

  func append(_ bytes: [UInt8]) throws(Failure) {
    do { try Descriptor.writeAll(writer, bytes) } catch { throw Failure(cause: error) }
  }

  /// Empty at the end.
  func read(at offset: Int, atMost limit: Int) throws -> [UInt8] {
    var bytes: [UInt8] = Array(repeating: 0, count: limit)
    let count: Int = try bytes.withUnsafeMutableBytes { try Descriptor.read(reader, into: $0, at: offset) }
    return Array(bytes.prefix(count))
  }
}
