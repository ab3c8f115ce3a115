internal import TernDrivers
internal import TernEngine
internal import TernNode

/// Somebody who may use the console.
struct Viewer: Sendable {
  var user: InProcessUser
  /// For people.
  var name: String
  /// The value of `X-Tern-CSRF`, which pages of other sites cannot know.
  var csrfToken: String
  /// For CLIENT LIST.
  var address: String
}

/// Who may do what.
///
/// Requests of other sites are refused by three independent checks: the cookie is sent to the console's own pages only
/// (SameSite), the browser's `Origin` and `Sec-Fetch-Site` must be right, and whatever may change something needs
/// `X-Tern-CSRF`.
///
/// A viewer needs a user's password. If the default user has none, the `linkToken` takes its place. The peer's address
/// proves nothing, because a proxy on this machine makes everybody look local.
extension ConsoleSite {
  func viewer(of request: WebRequest) throws(WebError) -> Viewer {
    if case .open = settings.entry {
      return Viewer(user: .server, name: "", csrfToken: csrfToken, address: request.peer)
    }
    let now: Int64 = host.clock.monotonicNanoseconds() / 1_000_000
    if let token = request.cookie(Self.cookieName(request)), let login = logins.find(token, now: now) {
      guard host.mayLogIn(login.name, passwordHash: login.passwordHash) else {
        logins.end(token)
        throw .mustLogIn
      }
      return viewer(login, request)
    }
    guard hasLinkToken(request), !host.requiresLogin else { throw .mustLogIn }
    return Viewer(user: .newcomer, name: "default", csrfToken: csrfToken, address: request.peer)
  }

  private func viewer(_ login: Logins.Login, _ request: WebRequest) -> Viewer {
    Viewer(
      user: .user(name: login.name, passwordHash: login.passwordHash),
      name: String(decoding: login.name, as: UTF8.self),
      csrfToken: login.csrfToken,
      address: request.peer)
  }

  /// The viewer of a request that may change something.
  func admit(_ request: WebRequest) throws(WebError) -> Viewer {
    try refuseOtherSites(request)
    let viewer = try viewer(of: request)
    guard request.headers["x-tern-csrf"] == viewer.csrfToken else {
      throw .forbidden("The header X-Tern-CSRF is missing or out of date. Load the page again.")
    }
    return viewer
  }

  private func hasLinkToken(_ request: WebRequest) -> Bool {
    let shown: [String?] = [request.parameter("token"), request.cookie(Self.cookieName(request) + "-link")]
    // Comparing hashes takes a time that says nothing about the token.
    return shown.contains { $0.map { PasswordHash.of(Array($0.utf8)) } == PasswordHash.of(Array(linkToken.utf8)) }
  }

  /// The cookie for a browser that opens the page by the printed link, or nil.
  func linkCookie(for request: WebRequest) -> String? {
    guard request.parameter("token") != nil, request.path.isEmpty, hasLinkToken(request) else { return nil }
    return Self.cookie(request, linkToken, suffix: "-link")
  }

  /// The page's address with the token, unless viewers log in with the default user's password or need no login.
  ///
  /// - Parameter page: the page's address, with a slash at its end
  package func link(to page: String) -> String {
    guard case .login = settings.entry, !host.requiresLogin else { return page }
    return "\(page)?token=\(linkToken)"
  }

  private func refuseOtherSites(_ request: WebRequest) throws(WebError) {
    let refusal = WebError.forbidden("This request was made by a page of another site.")
    if let relation = request.headers["sec-fetch-site"], relation != "same-origin", relation != "none" { throw refusal }
    // The browser knows the address that it has used. A proxy may have replaced `Host`.
    guard let origin = request.headers["origin"], request.headers["sec-fetch-site"] != "same-origin" else { return }
    let parts = origin.lowercased().split(separator: "/", omittingEmptySubsequences: true)
    guard parts.count == 2 else { throw refusal }
    // nginx's `$host` has no port.
    let hosts: [String] = ["host", "x-forwarded-host"].compactMap { request.headers[$0]?.lowercased() }
    guard
      hosts.contains(where: {
        $0 == parts[1] || Self.hasNoPort($0) && Self.hostName($0) == Self.hostName(String(parts[1]))
      })
    else {
      throw .forbidden("This request was made by a page of another site, or a proxy has not passed the header Host on.")
    }
  }

  private static func hasNoPort(_ address: String) -> Bool { address.hasSuffix("]") || !address.contains(":") }

  /// Without the port and the brackets of an IPv6 address.
  static func hostName(_ address: String) -> String {
    if address.hasPrefix("[") { return String(address.dropFirst().prefix { $0 != "]" }) }
    guard let colon = address.firstIndex(of: ":"), address[address.index(after: colon)...].allSatisfy(\.isNumber) else {
      return address
    }
    return String(address[..<colon])
  }

  /// Browsers send the cookies of one port to all ports of a machine, and there may be a console on several.
  private static func cookieName(_ request: WebRequest) -> String {
    let port = (request.headers["host"] ?? "").split(separator: ":").last.flatMap { Int($0) }
    return "tern-console-\(port ?? 0)"
  }

  // MARK: logging in

  func session(_ request: WebRequest) throws(WebError) -> WebResponse {
    do throws(WebError) {
      return WebResponse(describe(try viewer(of: request)))
    } catch {
      guard error.status == 401 else { throw error }
      return WebResponse(describe(nil))
    }
  }

  private func describe(_ viewer: Viewer?) -> JSON {
    let modules: [Module] = host.commandTable.modules
    var canLogOut = false
    if case .user? = viewer?.user { canLogOut = true }
    return [
      "user": JSON(viewer?.name), "needsLogin": .bool(viewer == nil), "canLogOut": .bool(canLogOut),
      "needsLink": .bool(viewer == nil && !host.hasUserWithPassword), "canWrite": .bool(settings.mayWrite),
      "csrf": JSON(viewer?.csrfToken),
      "version": .string(TernVersion.current), "kind": .string(isSentinel ? "sentinel" : "server"),
      "address": .string(ownAddress),
      "hasSentinel": .bool(host.sentinelInProcess != nil),
      "hasRecords": .bool(host.commandTable.find("records") != nil),
      "summaries": .object(
        modules.flatMap(\.types).map { JSON.Member(name: "\($0.name)", value: .string($0.summaryCommand)) }),
      "modules": .array(modules.map { .string($0.name) }),
    ]
  }

  func logIn(_ request: WebRequest) throws(WebError) -> WebResponse {
    try refuseOtherSites(request)
    let body = try json(request)
    guard let password = body["password"]?.string else { throw .badRequest("The password is missing.") }
    let name = Array((body["user"]?.string ?? "").utf8)
    let user = name.isEmpty ? AccessControl.defaultName : name
    let now: Int64 = host.clock.monotonicNanoseconds() / 1_000_000
    let attempt: Logins.Attempt = Logins.Attempt(user: user, peer: Self.hostName(request.peer), isBasic: false)
    guard !logins.isBarred(attempt, now: now) else {
      throw WebError(
        status: 429, text: "There were too many wrong passwords. Try again in a minute.",
        headers: [("Retry-After", "60")])
    }
    let hash = PasswordHash.of(Array(password.utf8))
    guard host.mayLogIn(user, passwordHash: hash) else {
      logins.noteFailure(attempt, now: now)
      host.log(.warning, "Console: a login as '\(printable(user.prefix(64)))' from \(request.peer) was refused")
      throw WebError(status: 401, text: "The name or the password is wrong.")
    }
    logins.noteSuccess(attempt, passwordHash: hash)
    let (token, login) = logins.begin(user, passwordHash: hash, now: now)
    var response = WebResponse(describe(viewer(login, request)))
    response.headers.append((name: "Set-Cookie", value: Self.cookie(request, token)))
    return response
  }

  func logOut(_ request: WebRequest) throws(WebError) -> WebResponse {
    _ = try admit(request)
    if let token = request.cookie(Self.cookieName(request)) { logins.end(token) }
    var response = WebResponse([:] as JSON)
    response.headers.append((name: "Set-Cookie", value: Self.cookie(request, "") + "; Max-Age=0"))
    return response
  }

  /// Without a path, it is for the console's own addresses only, wherever it is mounted.
  private static func cookie(_ request: WebRequest, _ value: String, suffix: String = "") -> String {
    "\(cookieName(request))\(suffix)=\(value); HttpOnly; SameSite=Strict" + (request.isEncrypted ? "; Secure" : "")
  }

  /// The user of a program that sends its password with each request, as Prometheus does.
  func basicViewer(of request: WebRequest) async throws(WebError) -> Viewer {
    guard let words = request.headers["authorization"]?.split(separator: " "), words.count == 2,
      words[0].lowercased() == "basic"
    else {
      do throws(WebError) {
        return try viewer(of: request)
      } catch {
        throw WebError(
          status: 401, text: error.text, headers: [("WWW-Authenticate", "Basic realm=\"Tern\", charset=\"UTF-8\"")])
      }
    }
    let now: Int64 = host.clock.monotonicNanoseconds() / 1_000_000
    let parts =
      Base64.decode(words[1].utf8)?.split(separator: UInt8(ascii: ":"), maxSplits: 1, omittingEmptySubsequences: false)
      ?? []
    guard parts.count == 2 else { throw .mustLogIn }
    let name = parts[0].isEmpty ? AccessControl.defaultName : Array(parts[0])
    let hash = PasswordHash.of(Array(parts[1]))
    let attempt: Logins.Attempt = Logins.Attempt(user: name, peer: Self.hostName(request.peer), isBasic: true)
    if logins.isBarred(attempt, now: now) {
      // Behind a proxy, a scraper shares its address with those who guess. It keeps its access, and every guess takes
      // this long.
      try? await Task.sleep(for: .seconds(1))
      guard logins.hasSucceeded(attempt, passwordHash: hash) else { throw .mustLogIn }
    }
    guard host.mayLogIn(name, passwordHash: hash) else {
      logins.noteFailure(attempt, now: now)
      throw WebError(status: 401, text: "The name or the password is wrong.")
    }
    logins.noteSuccess(attempt, passwordHash: hash)
    return Viewer(
      user: .user(name: name, passwordHash: hash), name: String(decoding: name, as: UTF8.self), csrfToken: "",
      address: request.peer)
  }
}
