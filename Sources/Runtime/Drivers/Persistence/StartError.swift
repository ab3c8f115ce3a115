internal import TernFormats

/// An error in the node's files that prevents the start. Nothing has changed on disk, unless `message` mentions it.
package struct StartError: Error, Hashable, Sendable, CustomStringConvertible {
  /// A line for the log. It has Redis's words if there are any.
  package var message: String
  package var file: String?
  /// The position in the file.
  package var offset: Int?
  /// The system has denied this process a file of the append-only log.
  private var isForbidden: Bool = false

  package init(_ message: String, file: String? = nil, offset: Int? = nil) {
    self.message = message
    self.file = file
    self.offset = offset
  }

  init(_ error: AOFError) {
    self.init(error.message, file: error.file, offset: error.offset)
    if case .fileSystem(let cause) = error.code { isForbidden = Errno.forbidsWriting(cause.code) }
  }

  /// Adds the remedy if a file was denied, as after an earlier run by another user.
  func adding(_ advice: DirectoryAdvice, directory: String) -> StartError {
    guard isForbidden else { return self }
    var advised: StartError = self
    advised.message += ". " + advice.whenForbidden(directory, file: file)
    return advised
  }

  package var description: String {
    switch (file, offset) {
    case (let file?, let offset?): "\(message) (file \(file), offset \(offset))"
    case (let file?, nil): "\(message) (file \(file))"
    default: message
    }
  }
}
