extension CommandTable {
  package var modules: [(name: String, version: Int)] {
    records.reduce(into: []) { modules, record in
      if case .module(let name, let version) = record.spec.group, modules.last?.name != name { modules.append((name, version)) }
    }
  }

  /// The reply of MODULE LIST.
  package func listModules(_ reply: ReplyBuffer) {
    let modules: [(name: String, version: Int)] = modules
    reply.array(modules.count)
    for module in modules {
      reply.map(4)
      reply.bulk("name")
      reply.bulk(module.name)
      reply.bulk("ver")
      reply.integer(module.version)
      reply.bulk("path")
      reply.bulk("")
      reply.bulk("args")
      reply.array(0)
    }
  }
}
