import Hummingbird
import Tern
import TernHummingbird

struct ShowForm: Decodable { var title: String, seats: Int }
struct BookingForm: Decodable { var guest: String }

extension Show: ResponseEncodable {}
extension Booking: ResponseEncodable {}
extension ShowPage: ResponseEncodable {}

func routes(on node: Node) -> Router<BasicRequestContext> {
  let office = BoxOffice(store: node.keyspace)
  let router = Router()
  router.add(middleware: TernErrorMiddleware())

  router.post("shows") { request, context in
    let form = try await request.decode(as: ShowForm.self, context: context)
    guard !form.title.isEmpty, form.seats > 0 else {
      throw HTTPError(.badRequest, message: "a show needs a title and seats")
    }
    return EditedResponse(status: .created, response: try await office.addShow(form.title, seats: form.seats))
  }

  router.post("shows/:id/bookings") { request, context in
    let id = try context.parameters.require("id", as: Int.self)
    let form = try await request.decode(as: BookingForm.self, context: context)
    guard !form.guest.isEmpty else { throw HTTPError(.badRequest, message: "a booking needs a guest") }
    return EditedResponse(status: .created, response: try await office.book(id, for: form.guest))
  }

  router.get("shows/:id") { _, context in
    try await office.page(of: context.parameters.require("id", as: Int.self))
  }

  // Sends server-sent events until the client leaves or the service stops.
  router.get("shows/:id/live") { request, context in
    let id = try context.parameters.require("id", as: Int.self)
    return try await Response.serverSentEvents(office.livePage(of: id), for: request)
  }

  // The probes of a load balancer or of Kubernetes.
  router.get("ready") { _, _ -> HTTPResponse.Status in try node.health.isReady ? .ok : .serviceUnavailable }
  router.get("alive") { _, _ -> HTTPResponse.Status in node.isAlive ? .ok : .serviceUnavailable }
  return router
}
