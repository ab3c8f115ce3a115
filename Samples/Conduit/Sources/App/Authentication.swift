import Foundation
import HTTPTypes
import Hummingbird
import Tern

/// main.swift implements this with swift-crypto.
protocol SecretHasher: Sendable {
  func hash(password: String, salt: String) async throws -> String
  func hash(token: String) -> String
}

/// 256 bits from the system's secure generator.
func randomSecret() -> String { (0..<32).map { _ in String(format: "%02x", UInt8.random(in: 0...255)) }.joined() }

struct Password: Codable, Equatable {
  var salt: String, hash: String

  init(_ text: String, salt: String = randomSecret(), hasher: any SecretHasher) async throws {
    self.salt = salt
    hash = try await hasher.hash(password: text.precomposedStringWithCanonicalMapping, salt: salt)
  }
}

struct SiteContext: RequestContext {
  var coreContext: CoreRequestContextStorage
  var viewer: Int = User.guest, token: String = ""

  init(source: ApplicationRequestContextSource) { coreContext = .init(source: source) }

  /// The viewer, who must not be a guest.
  func member() throws -> Int {
    guard viewer != User.guest else { throw Refusal(status: .unauthorized, subject: "token", reason: "is missing") }
    return viewer
  }

  func parameter(_ name: String) throws -> String { try found(name, parameters.require(name).removingPercentEncoding) }
}

/// Finds the viewer by the header `Authorization: Token …`.
struct Authenticator: RouterMiddleware {
  let logins: TernRecords<Login>, hasher: any SecretHasher

  func handle(_ request: Request, context: SiteContext, next: (Request, SiteContext) async throws -> Response)
    async throws -> Response
  {
    var context: SiteContext = context
    if let header: String = request.headers[.authorization], !header.isEmpty {
      context.token = String(header.trimmingPrefix("Token "))
      guard let login: Login = try await logins.get(hasher.hash(token: context.token)) else {
        throw Refusal(status: .unauthorized, subject: "token", reason: "is invalid")
      }
      context.viewer = login.user
    }
    return try await next(request, context)
  }
}
