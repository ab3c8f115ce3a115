import HTTPTypes
import Hummingbird
import RouterClient
import Tern
import Testing

@testable import Theater

/// The statuses that the tutorial promises. Tests/Scripts/tutorial.sh checks the live page, which needs a connection.
@Suite(.timeLimit(.minutes(3))) struct RouteTests {
  private typealias Step = (method: HTTPRequest.Method, uri: String, body: String, status: HTTPResponse.Status)

  @Test func `each request gets its status`() async throws {
    let node = try Node()
    let client = RouterClient(routes(on: node))
    try node.start()
    defer { node.stop() }
    let steps: [Step] = [
      (.post, "/shows", "Hamlet", .badRequest),
      (.post, "/shows", #"{"title":"Hamlet"}"#, .badRequest),
      (.post, "/shows", #"{"title":"Hamlet","seats":0}"#, .badRequest),
      (.post, "/shows", #"{"title":"Hamlet","seats":1}"#, .created),
      (.post, "/shows/1/bookings", #"{"guest":""}"#, .badRequest),
      (.post, "/shows/2/bookings", #"{"guest":"Ada"}"#, .notFound),
      (.post, "/shows/1/bookings", #"{"guest":"Ada"}"#, .created),
      (.post, "/shows/1/bookings", #"{"guest":"Bob"}"#, .conflict),
      (.get, "/shows/1", "", .ok),
      (.get, "/shows/one", "", .badRequest),
      (.get, "/shows/2", "", .notFound),
      (.get, "/shows/2/live", "", .notFound),
      (.get, "/ready", "", .ok),
      (.get, "/alive", "", .ok),
    ]
    for step in steps {
      let answer = try await client.execute(uri: step.uri, method: step.method, body: step.body)
      #expect(answer.status == step.status, "\(step.uri) \(step.body): \(answer.text)")
    }
  }

  @Test func `an instance is not ready before its node runs`() async throws {
    let node = try Node()
    defer { node.stop() }
    let client = RouterClient(routes(on: node))
    let answer = try await client.execute(uri: "/ready", method: .get)
    #expect(answer.status == .serviceUnavailable)
  }
}
