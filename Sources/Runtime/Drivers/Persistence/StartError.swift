internal import TernFormats

/// An error in the node's files that prevents the start. Nothing has changed on disk, unless `message` mentions it.
package struct StartError: Error, Hashable, Sendable, CustomStringConvertible {
  /// A line for the log. It has Redis's words if there are any.
  package var message: String
  package var file: String?
  /// The position in the file.
  package var offset: Int?

  package init(_ message: String, file: String? = nil, offset: Int? = nil) {
    self.message = message
    self.file = file
    self.offset = offset
  }

  init(_ error: AOFError) { self.init(error.message, file: error.file, offset: error.offset) }

  package var description: String {
    switch (file, offset) {
    case (let file?, let offset?): "\(message) (file \(file), offset \(offset))"
    case (let file?, nil): "\(message) (file \(file))"
    default: message
    }
  }
}
