import HTTPTypes
import Hummingbird
import Logging
import ServiceLifecycle
import Tern
import TernHummingbird
import TernServices

/// One instance of the site. Reads see all acknowledged writes, so a client may use any instance.
struct Site {
  let node: Node, store: TernKeyspace, services: Services, hasher: any SecretHasher, logger: Logger
  let users: TernRecords<User>, logins: TernRecords<Login>

  init(node: Node, hasher: any SecretHasher, logger: Logger) {
    self.node = node
    store = node.keyspace
    self.hasher = hasher
    self.logger = logger
    services = Services(store, logger: logger)
    users = store.records(User.self)
    logins = store.records(Login.self)
    // The node builds the indexes of declared collections while it starts.
    _ = (store.records(Article.self), store.records(Comment.self))
    _ = (store.records(Follow.self), store.records(Favorite.self))
  }

  struct InvalidPort: Error, CustomStringConvertible {
    let description: String = "HTTP_PORT must be a number from 1 to 65535"
  }

  static func serve(environment: [String: String], hasher: any SecretHasher) async throws {
    guard let port = Int(environment["HTTP_PORT"] ?? "8001"), (1...65535).contains(port) else { throw InvalidPort() }
    let logger = Logger(label: "conduit")
    let configuration = try Node.Configuration(environment: environment)
    let node = try Node(configuration: configuration, logger: logger)
    let site = Site(node: node, hasher: hasher, logger: logger)
    let address: BindAddress = .hostname(environment["HTTP_HOST"] ?? "127.0.0.1", port: port)
    let app = Application(
      router: site.router(), configuration: .init(address: address), services: [node, site.mailer()], logger: logger)
    try await app.runService()
  }

  func router() -> Router<SiteContext> {
    let router = Router(context: SiteContext.self)
    router.add(middleware: CORSMiddleware(allowMethods: [.get, .post, .put, .delete]))
    router.add(middleware: TernErrorMiddleware())
    router.get("ready") { _, _ -> HTTPResponse.Status in try node.health.isReady ? .ok : .serviceUnavailable }
    // An expired token must not prevent a new login.
    addLogin(to: router.group("api"))
    let api: RouterGroup<SiteContext> = router.group("api").add(
      middleware: Authenticator(logins: logins, hasher: hasher))
    addAccount(to: api)
    addProfiles(to: api)
    addLists(to: api)
    addArticles(to: api)
    addComments(to: api)
    return router
  }

  /// A real site would send the mail here. If that throws or the instance dies, the job runs again.
  func mailer() -> some Service {
    services.jobs(CommentMail.self).worker(concurrency: 4) { mail, _ in
      logger.info("mail to user \(mail.recipient): \(mail.slug) has a new comment")
    }
  }
}
