public import Hummingbird
internal import Logging
internal import Tern
internal import TernServices

/// Turns a handler's `TernError` into a response that says whether the client may simply try again: 503 if the cause is
/// temporary and nothing was written, 409 for a duplicate record or a broken reference, 400 for an invalid query or
/// cursor, 413 for a value above a limit, and 500 otherwise. The error's text goes to the request's logger, not to the
/// client.
///
/// ```swift
/// router.add(middleware: TernErrorMiddleware())
/// ```
public struct TernErrorMiddleware<Context: RequestContext>: RouterMiddleware {
  /// Creates the middleware.
  public init() {}

  /// Calls `next`, and converts a `TernError` that it throws into an HTTP error with the matching status.
  public func handle(
    _ request: Request, context: Context, next: (Request, Context) async throws -> Response
  ) async throws -> Response {
    do {
      return try await next(request, context)
    } catch let error as TernError {
      throw error.asHTTPError(context)
    }
  }
}

extension TernError {
  private static let temporaryCodes: [Code] = [
    .unavailable, .loading, .notRunning, .readOnly, .stale, .conflict, .locked, .newerVersion,
  ]
  private static let temporaryRefusals: [String?] = [
    "MASTERDOWN", "NOLEADER", "EMPTYSTART", "OOM", "MISCONF", "NOREPLICAS", "PAUSED",
  ]

  /// Logs the message, which may name keys and addresses, and leaves it out of the response.
  func asHTTPError(_ context: some RequestContext) -> HTTPError {
    if code == .duplicate || code == .reference || code == .invalidQuery {
      context.logger.debug("\(message)")
      return HTTPError(code == .invalidQuery ? .badRequest : .conflict)
    }
    if isAboveLimit, !isOutcomeUnknown {
      context.logger.notice("\(message)")
      return HTTPError(.contentTooLarge)
    }
    let isTemporary: Bool =
      !isOutcomeUnknown && (Self.temporaryCodes.contains(code) || Self.temporaryRefusals.contains(serverCode))
    context.logger.log(level: isTemporary ? .notice : .error, "\(message)")
    return HTTPError(isTemporary ? .serviceUnavailable : .internalServerError)
  }
}
