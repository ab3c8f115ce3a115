import TernWire
import Testing

/// Every command on an index needs the right to read all keys with its prefixes.
struct RightsTests {
  let node = SearchEngine()

  init() {
    node.ask("FT.CREATE staff PREFIX 2 app:staff: staff: SCHEMA t TAG")
    node.ask("FT.ALIASADD people staff")
    node.ask("HSET staff:1 t secret")
    node.ask("HSET staff:2 t secret")
    node.ask("ACL SETUSER app on nopass ~app:* %W~staff:* +@all (~* +get)")
  }

  @Test(arguments: [
    "FT.SEARCH staff *", "FT.SEARCH people *", "FT.AGGREGATE staff *", "FT.TAGVALS staff t", "FT.EXPLAIN staff *",
    "FT.EXPLAINCLI people *",
    "FT.INFO staff", "FT.ALTER people SCHEMA ADD t2 NUMERIC", "FT.DROPINDEX staff", "FT.DROP staff KEEPDOCS",
    "FT.ALIASADD mine staff",
    "FT.ALIASDEL people", "FT.ALIASUPDATE people own", "FT.ALIASADD staff own",
    "FT.CREATE people PREFIX 1 app: SCHEMA t TAG",
    "FT.CREATE spy PREFIX 1 staff:1 FILTER @t==1 SCHEMA t TAG", "FT.CREATE all SCHEMA t TAG",
    "FT.CREATE short PREFIX 1 app SCHEMA t TAG",
    "FT._CREATEIFNX spy SCHEMA t TAG", "FT._ALTERIFNX staff SCHEMA ADD n NUMERIC", "FT._DROPINDEXIFX staff",
    "FT._DROPIFX staff",
    "FT._ALIASADDIFNX mine staff", "FT._ALIASDELIFX people", #"EVAL 'return redis.pcall("FT.SEARCH", "staff", "*")' 0"#,
  ])
  func `a user cannot use, change or hide an index of other people's keys`(command: String) {
    node.ask("AUTH app any")
    #expect(node.ask("FT.CREATE own PREFIX 1 app:own: SCHEMA t TAG") == "OK")
    let logged = node.log.count
    #expect(node.ask(command).hasPrefix("NOPERM User does not have the required permissions"))
    #expect(node.log.count == logged && node.ask("FT._LIST") == "[own]" && node.ask("FT.SEARCH own *") == "[0]")
  }

  @Test(arguments: [
    ("~*", true), ("%R~app:* %R~st*", true), ("~*:*", true), ("~a?p:* ~[st]taff:*", true), ("~app:* ~staff:", false),
    ("~app:* ~staff:?", false), ("~app:* ~staff:1*", false), ("~app:* ~*:", false), ("~app:* ~staff:*[0-9]", false),
  ])
  func `a pattern must match every key with the prefix`(patterns: String, isEnough: Bool) {
    node.ask("ACL SETUSER ann on nopass \(patterns) +@all")
    node.ask("AUTH ann any")
    #expect(node.ask("FT.SEARCH staff * LIMIT 0 0").prefix(6) == (isEnough ? "[2]" : "NOPERM"))
  }

  @Test func `a cursor is of no use once the right is gone, and deleting documents needs the right to write them`()
    throws
  {
    node.ask("ACL SETUSER ann on nopass %R~* +@all")
    node.ask("AUTH ann any")
    #expect(node.ask("FT.DROPINDEX staff DD").hasPrefix("NOPERM"))
    let reply = node.send(
      "FT.AGGREGATE staff * LOAD 1 t WITHCURSOR COUNT 1".split(separator: " ").map { Array($0.utf8) })
    let cursor = try #require(reply.elements?.last).plain
    node.ask("ACL SETUSER ann resetkeys ~app:*")
    #expect(node.ask("FT.CURSOR READ staff \(cursor)").hasPrefix("NOPERM"))
  }
}
