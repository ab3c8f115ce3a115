import Foundation
import HTTPTypes
import Logging
import RouterClient
import Tern
import Testing

@testable import ConduitApp

private struct FakeHasher: SecretHasher {
  func hash(password: String, salt: String) -> String { "\((salt + password).hashValue)" }
  func hash(token: String) -> String { "\(token.hashValue)" }
}

/// Runs a site on a new node, with a guest and two users.
func withSite(_ body: (Site, _ guest: Visitor, _ ada: Visitor, _ bob: Visitor) async throws -> Void) async throws {
  let site = Site(
    node: try Node(), hasher: FakeHasher(), logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
  try site.node.start()
  defer { site.node.stop() }
  let guest = Visitor(client: RouterClient(site.router()))
  try await body(site, guest, guest.using(guest.register("ada")), guest.using(guest.register("bob")))
}

struct Visitor {
  struct Reply {
    let status: Int, text: String

    /// The values at a path such as `articles.title`, joined by commas.
    subscript(path: String) -> String {
      var values = [try? JSONSerialization.jsonObject(with: Data(text.utf8))].compactMap { $0 }
      for key in path.components(separatedBy: ".") {
        values = values.compactMap { ($0 as? [String: Any])?[key] }.flatMap { $0 as? [Any] ?? [$0] }
      }
      return values.map { $0 is NSNull ? "null" : "\(($0 as? NSNumber)?.intValue ?? $0)" }.joined(separator: ",")
    }
  }

  let client: RouterClient<SiteContext>
  var token: String?

  func using(_ login: Reply) -> Visitor { Visitor(client: client, token: login["user.token"]) }

  @discardableResult
  func callAsFunction(_ method: HTTPRequest.Method, _ path: String, _ body: String = "") async throws -> Reply {
    let headers: HTTPFields = token.map { [.authorization: "Token " + $0] } ?? [:]
    let answer = try await client.execute(uri: "/api/" + path, method: method, headers: headers, body: body)
    return Reply(status: answer.status.code, text: answer.text)
  }

  func register(_ name: String, email: String? = nil) async throws -> Reply {
    try await self(
      .post, "users",
      #"{"user":{"username":"\#(name)","email":"\#(email ?? name)@example.com","password":"open sesame"}}"#)
  }

  func logIn(_ name: String, _ password: String = "open sesame") async throws -> Reply {
    try await self(.post, "users/login", #"{"user":{"email":"\#(name)@example.com","password":"\#(password)"}}"#)
  }

  /// Returns the article's path.
  @discardableResult
  func publish(_ title: String, tags: [String] = []) async throws -> String {
    let reply = try await self(
      .post, "articles", #"{"article":{"title":"\#(title)","description":"d","body":"b","tagList":\#(tags)}}"#)
    try #require(reply.status == 201)
    return "articles/" + reply["article.slug"]
  }
}
