import Synchronization
import TernFormats

/// A descriptor that is closed once. Its number may belong to another file immediately afterwards.
final class PosixDescriptor: Sendable {
  private let number: Atomic<Int32>

  init(_ number: Int32) { self.number = Atomic(number) }

  deinit { _ = close() }

  /// -1 after `close`, for which every call returns EBADF.
  var value: Int32 { number.load(ordering: .acquiring) }

  /// Returns whether this call was the one that closed it.
  func closes() -> Bool {
    let descriptor = number.exchange(-1, ordering: .acquiringAndReleasing)
    if descriptor >= 0 { Descriptor.close(descriptor) }
    return descriptor >= 0
  }

  /// Returns the failure, if any.
  func close() -> SystemError? {
    let descriptor = number.exchange(-1, ordering: .acquiringAndReleasing)
    return descriptor < 0 ? nil : Descriptor.close(descriptor)
  }
}

final class PosixFile: OpenFile {
  let path: String
  private let descriptor: PosixDescriptor

  init(path: String, descriptor: Int32) {
    self.path = path
    self.descriptor = PosixDescriptor(descriptor)
  }

  func write(_ bytes: UnsafeRawBufferPointer, at offset: Int?) throws(FileSystemError) -> Int {
    bytes.isEmpty
      ? 0
      : try PosixFileSystem.check(.write, path) { () throws(SystemError) in
        try Descriptor.write(descriptor.value, bytes, at: offset)
      }
  }

  func read(into buffer: UnsafeMutableRawBufferPointer, at offset: Int) throws(FileSystemError) -> Int {
    try PosixFileSystem.check(.read, path) { () throws(SystemError) in
      try Descriptor.read(descriptor.value, into: buffer, at: offset)
    }
  }

  func byteCount() throws(FileSystemError) -> Int {
    try PosixFileSystem.check(.status, path) { () throws(SystemError) in
      try Descriptor.status(of: descriptor.value).byteCount
    }
  }

  func truncate(to byteCount: Int) throws(FileSystemError) {
    try PosixFileSystem.check(.truncate, path) { () throws(SystemError) in
      try Descriptor.truncate(descriptor.value, to: byteCount)
    }
  }

  func sync() throws(FileSystemError) {
    try PosixFileSystem.check(.sync, path) { () throws(SystemError) in try Descriptor.sync(descriptor.value) }
  }

  func close() throws(FileSystemError) {
    if let error: SystemError = descriptor.close() { throw PosixFileSystem.error(.close, path, error) }
  }
}
