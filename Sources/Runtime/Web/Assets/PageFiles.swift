internal import CTernPage
internal import NIOCore
internal import TernDrivers
internal import TernEngine
internal import TernFormats

/// The files of the page, which the program contains.
struct PageFiles: Sendable {
  struct File: Sendable {
    var type: String
    /// Changes with the contents.
    var tag: String
    var contents: ByteBuffer
  }

  /// By path; the page itself is `index.html`.
  private let files: [String: File]

  init() {
    var files: [String: File] = [:]
    var index = 0
    while let file = tern_page_file(index)?.pointee {
      let contents = Array(UnsafeBufferPointer(start: file.bytes, count: file.size))
      let tag = "\"\(String(decoding: PasswordHash.of(contents).prefix(16), as: UTF8.self))\""
      files[String(cString: file.name)] = File(
        type: String(cString: file.type), tag: tag, contents: ByteBuffer(bytes: contents))
      index += 1
    }
    self.files = files
  }

  /// Nothing but the console's own files is loaded, and no script that stands in the page itself is run: stored data
  /// could contain one.
  private static let policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; font-src "
    + "'self'; worker-src 'self'; manifest-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"

  func response(to request: WebRequest) -> WebResponse? {
    let path = request.path.isEmpty ? "index.html" : request.path
    if let response = developed(path) { return response }
    guard let file = files[path] else { return nil }
    let headers: [(name: String, value: String)] = [
      // Browsers ask each time, and are answered without the contents if these are unchanged.
      (name: "Cache-Control", value: "no-cache"), (name: "ETag", value: file.tag),
      (name: "Content-Security-Policy", value: Self.policy),
    ]
    if request.headers["if-none-match"]?.contains(file.tag) == true {
      return WebResponse(status: 304, type: file.type, headers: headers, [])
    }
    var response = WebResponse(type: file.type, headers: headers, [])
    response.body = .bytes(file.contents)
    return response
  }

  /// Debug builds read the files from the folder `TERN_CONSOLE_PAGE`, so that changes show after a reload.
  private func developed(_ path: String) -> WebResponse? {
    #if DEBUG
      guard let folder = CurrentProcess.variable("TERN_CONSOLE_PAGE"), let type = files[path]?.type else { return nil }
      let fileSystem = PosixFileSystem(elsewhere: { BackgroundThread.run($0) })
      let file = "\(folder)/assets/\(path.split(separator: "/").last ?? "")"
      guard let contents = try? fileSystem.contents(of: file, byteCountMax: 16 << 20) else { return nil }
      let headers = [(name: "Cache-Control", value: "no-store"), (name: "Content-Security-Policy", value: Self.policy)]
      return WebResponse(type: type, headers: headers, contents)
    #else
      return nil
    #endif
  }
}
