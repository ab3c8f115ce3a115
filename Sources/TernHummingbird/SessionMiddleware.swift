public import Hummingbird
internal import Synchronization
internal import Tern
public import TernServices

/// The session of one request. Assign to ``value`` to begin or change the session, and assign `nil` to end it.
public final class RequestSession<Value: Codable & Sendable>: Sendable {
  private struct State {
    var value: Value?
    var isChanged = false
    var needsID = false
  }
  private let state = Mutex(State())

  /// Creates an empty session holder for a new request. ``SessionMiddleware`` loads the stored session into it.
  public init() {}

  /// The session's value; `nil` if there is no session.
  ///
  /// A login must not keep the session's id, which somebody else may know. So the session gets a new id when you assign
  /// a whole value, or set an optional property that was nil, as in `value?.user = name`. Other changes in place, such
  /// as `value?.cart.append(item)`, keep the id.
  public var value: Value? {
    get { state.withLock { $0.value } }
    set { store(newValue, needsID: true) }
    _modify {
      let old: Value? = state.withLock { $0.value }
      var new: Value? = old
      let empty: Set<String> = Self.emptyProperties(of: old as Any)
      defer { store(new, needsID: !empty.isSubset(of: Self.emptyProperties(of: new as Any))) }
      yield &new
    }
  }

  private func store(_ value: Value?, needsID: Bool) {
    state.withLock { state in
      state.value = value
      state.isChanged = true
      state.needsID = state.needsID || needsID
    }
  }

  /// The paths of the optional properties that are nil, also those inside other structures.
  private static func emptyProperties(of value: Any) -> Set<String> {
    let mirror = Mirror(reflecting: value)
    if mirror.displayStyle == .optional, mirror.children.isEmpty { return [""] }
    guard mirror.displayStyle == .optional || mirror.displayStyle == .struct else { return [] }
    return Set(
      mirror.children.flatMap { child in emptyProperties(of: child.value).map { "\(child.label ?? "").\($0)" } })
  }

  /// Gives the session a new id, which is sent with the response. Call this after a change in place that grants rights,
  /// such as `value?.isAdministrator = true`. The previous id then becomes useless to anyone who knew it.
  ///
  /// A changed session with a new id may be another user's. So it loses the stored fields that this version of the
  /// program does not declare.
  public func renewID() { state.withLock { $0.needsID = true } }

  fileprivate func begin(_ value: Value?) { state.withLock { $0 = State(value: value) } }
  fileprivate var outcome: (value: Value?, isChanged: Bool, needsID: Bool) {
    state.withLock { ($0.value, $0.isChanged, $0.needsID) }
  }
}

/// A request context that holds the request's session:
///
/// ```swift
/// struct ShopContext: SessionRequestContext {
///   var coreContext: CoreRequestContextStorage
///   let session = RequestSession<User>()
///   init(source: Source) { coreContext = .init(source: source) }
/// }
/// ```
public protocol SessionRequestContext: RequestContext {
  /// The type of a session's value.
  associatedtype SessionValue: Codable & Sendable
  /// The session of this request. Each request needs a `RequestSession` object of its own.
  var session: RequestSession<SessionValue> { get }
}

/// A middleware that loads a request's session by its cookie, and stores changes to the session before the response is
/// sent.
///
/// ```swift
/// router.add(middleware: SessionMiddleware(services.sessions("web", of: User.self)))
/// router.post("login") { request, context in
///   context.session.value = User(name: "ada")
///   return "welcome"
/// }
/// ```
public struct SessionMiddleware<Context: SessionRequestContext>: RouterMiddleware {
  private let sessions: Sessions<Context.SessionValue>
  private let cookie: String
  private let isSecure: Bool

  /// Creates a middleware that keeps its sessions in `sessions`.
  ///
  /// - Parameters:
  ///   - cookie: the name of the cookie that holds the session id.
  ///   - isSecure: whether browsers send the cookie over HTTPS only. Pass false for tests without HTTPS.
  public init(_ sessions: Sessions<Context.SessionValue>, cookie: String = "session", isSecure: Bool = true) {
    self.sessions = sessions
    self.cookie = cookie
    self.isSecure = isSecure
  }

  /// Loads the request's session, calls `next`, and stores any change to the session. If this version of the program
  /// cannot decode the stored session, the request runs without a session.
  ///
  /// - Throws: an HTTP error with status 503 if no leader could be reached. The request does not run without its
  ///   session, because a failover must not sign users out.
  public func handle(
    _ request: Request, context: Context, next: (Request, Context) async throws -> Response
  ) async throws -> Response {
    // An unknown id is never adopted, as an attacker may have chosen it.
    let id = request.cookies[cookie]?.value
    var stored: Bytes?
    var isReadable: Bool = false
    try await asResponse(context) {
      if let id { stored = try await sessions.stored(id) }
      let value: Context.SessionValue? = stored.flatMap(sessions.readable)
      isReadable = value != nil
      context.session.begin(value)
    }
    // A session that this version cannot read is absent for the request, but signing in or out ends it like any other.
    let known: String? = stored == nil ? nil : id
    var response = try await next(request, context)
    let (value, isChanged, needsID) = context.session.outcome
    guard isChanged || needsID && isReadable else { return response }
    try await asResponse(context) {
      if let value {
        if let known, isReadable {
          // If another request has ended the session meanwhile, it stays ended: a new one would undo a logout.
          let isAlive: Bool =
            needsID ? try await sessions.end(known) : try await sessions.set(known, value, expecting: stored)
          guard isAlive, needsID else { return }
        } else if let known {
          try await sessions.end(known)
        }
        // A new value with a new id may be another user's, so it gets none of the fields that this version does not
        // know.
        let new: String =
          if !isChanged, let stored { try await sessions.begin(stored: stored) } else {
            try await sessions.begin(value)
          }
        response.setCookie(
          Cookie(name: cookie, value: new, path: "/", secure: isSecure, httpOnly: true, sameSite: .lax))
      } else if let known {
        try await sessions.end(known)
        response.setCookie(
          Cookie(name: cookie, value: "", maxAge: 0, path: "/", secure: isSecure, httpOnly: true, sameSite: .lax))
      }
    }
    return response
  }

  private func asResponse(_ context: Context, _ body: () async throws -> Void) async throws {
    do {
      try await body()
    } catch let error as TernError {
      throw error.asHTTPError(context)
    }
  }
}
