import TernNode
import Testing

@Suite struct SyncDefaultTests {
  @Test(arguments: [
    ("tern-join a", AppendFsync.always), ("appendfsync everysec\ntern-join a", .everysec),
    ("tern-join a\nappendfsync no", .no),
    ("", .everysec),
  ])
  func `a member with discovery syncs each write unless told otherwise, also after CONFIG REWRITE`(
    lines: String, expected: AppendFsync
  )
    throws
  {
    let configuration = try Configuration.parse("appendonly yes\n\(lines)".utf8, environment: .init())
    #expect(configuration.appendfsync == expected)
    let rewritten = ConfigurationRewrite.text(of: configuration, old: [])
    #expect(try Configuration.parse(rewritten, environment: .init()).appendfsync == expected)
  }
}
