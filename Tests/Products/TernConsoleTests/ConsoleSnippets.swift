import Hummingbird
import Logging
import ServiceLifecycle
import Tern
import TernConsole
import TernServices

// The Swift code of the page Console.md, compiled.

private func service(_ node: Node, _ services: Services, _ logger: Logger) -> ServiceGroup {
  let console = Console(node, services: services)
  let group = ServiceGroup(services: [node, console], logger: logger)
  return group
}

private func mounted(_ node: Node, _ router: Router<BasicRequestContext>) -> some ApplicationProtocol {
  let console = Console(node, configuration: .init(port: nil, allowsWrites: true))
  router.addConsole(console, at: "admin/tern")
  let app = Application(router: router, services: [node, console])
  return app
}
