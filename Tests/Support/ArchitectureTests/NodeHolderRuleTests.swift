import Testing

@Suite struct NodeHolderRuleTests {
  private func violations(_ statement: String, property: String = "let node: NodeCore", type: String = "View")
    -> [Violation]
  {
    let files = [
      "struct \(type) {\n  \(property)\n  init(_ node: NodeCore) { self.node = node }\n}",
      "extension \(type) {\n  var disk: Disk { node.disk }\n  func f() {\n    \(statement)\n  }\n}",
    ]
    return NodeHolderRules.violations(
      in: files.flatMap { TypeText.all(in: SourceText(path: "Sources/A/A.swift", text: $0)) })
  }

  @Test(arguments: [
    "node.now = 1", "self.node.quorum?.members[id] = nil", "node.engine.dirty &+= 1", "(node.now, b) = (1, 2)",
    "swap(&node.aof, &b)",
    "node.afterEvent()", "if node.seekSuccessor() { return }", "node.awaitDurability { _ in }",
    "node.links.first(where: f)?.close()",
    "let a = node.list.contains(node.take())", "reset(node)", "return node", "disk.isFull = true",
    "for link in node.links { link.close() }",
    "guard let a: A = node.a, let b = a.b else { return }\n    b.count = 0",
  ])
  func `a view that may change its node is found`(statement: String) {
    #expect(violations(statement).count == 1)
    #expect(violations(statement, type: "NodeHost").isEmpty)
  }

  @Test(arguments: [
    "return node.now == 1 || node.now >= 2", "info.time = node.now", "if node.leads { lines.append(a) }",
    "// node.afterEvent()",
    "return node.links.map { $0.id }", "return View(node).lines", "var copy = node.rules\n    copy.limit = 1",
  ])
  func `a view may read`(statement: String) { #expect(violations(statement) == []) }

  @Test(arguments: [
    ("private unowned(unsafe) let node: NodeCore", 1), ("weak var node: NodeCore?", 1),
    ("var node: NodeCore { find() }", 1),
    ("let node: (core: NodeCore, id: Int)", 1), ("let node: NodeCore.Identity", 0), ("let node: (NodeCore) -> Void", 0),
  ])
  func `a node is recognized in any property`(property: String, count: Int) {
    #expect(violations("node.now = 1", property: property).count == count)
  }
}
