import TernEngine
import Testing

@testable import TernNode

/// Replies that reveal a write wait for its quorum, even if their command is not a read.
@Suite struct UncommittedStateTests {
  private static let library: String =
    """
    #!lua name=new\nredis.register_function{function_name='f', callback=function() return redis.call('GET', 'a') \
    end, flags={'no-writes'}}
    """

  @Test(arguments: [
    ["FUNCTION", "LIST"], ["FUNCTION", "DUMP"], ["FUNCTION", "STATS"], ["DEBUG", "OBJECT", "a"], ["FCALL", "f", "0"],
    ["EVAL_RO", "return redis.call('GET', 'a')", "0"],
  ])
  func `a command that shows data is held like a read, and refused by a follower without a position`(words: [String])
    throws
  {
    let cluster: QuorumCluster = try QuorumCommitTests.led("enable-debug-command yes")
    #expect(cluster.ask(0, cluster.connect(0), [["SET", "a", "1"], ["FUNCTION", "LOAD", Self.library]]) == "")
    let reader: Session = cluster.connect(0)
    #expect(cluster.ask(0, reader, [words]) == "")
    cluster.settle()
    #expect(cluster.output(0, reader).first.map { $0 != "-" } == true)
    #expect(cluster.command(1, "GET", "a").hasPrefix("-NOLEADER"))
    #expect(cluster.ask(1, cluster.connect(1), [words]).hasPrefix("-NOLEADER"))
  }

  @Test func `an EXEC that WATCH aborts waits for the write that has aborted it`() throws {
    let cluster: QuorumCluster = try QuorumCommitTests.led()
    let watcher: Session = cluster.connect(0)
    #expect(cluster.ask(0, watcher, [["WATCH", "a"], ["MULTI"]]) == "+OK\r\n+OK\r\n")
    #expect(cluster.ask(0, cluster.connect(0), "SET", "a", "1") == "")
    #expect(cluster.ask(0, watcher, "EXEC") == "")
    cluster.settle()
    #expect(cluster.output(0, watcher) == "*-1\r\n")
  }

  @Test func `a blocked client gets an element only when it is committed`() throws {
    let cluster: QuorumCluster = try QuorumCommitTests.led()
    let waiter: Session = cluster.connect(0)
    #expect(cluster.ask(0, waiter, "BLPOP", "list", "0") == "")
    cluster.isolated = [1, 2]
    #expect(cluster.ask(0, cluster.connect(0), "RPUSH", "list", "x") == "")
    cluster.pass(200)
    #expect(cluster.output(0, waiter) == "")
    cluster.isolated = []
    cluster.pass(200)
    #expect(cluster.output(0, waiter).hasSuffix("$1\r\nx\r\n"))
  }

  @Test func `INFO answers at once, and counts the committed keys`() throws {
    let cluster: QuorumCluster = try QuorumCommitTests.led()
    #expect(cluster.command(0, "SET", "a", "1") == "+OK\r\n")
    #expect(cluster.ask(0, cluster.connect(0), "SET", "b", "1") == "")
    #expect(cluster.ask(0, cluster.connect(0), "INFO", "keyspace").contains("db0:keys=1,"))
    cluster.settle()
    #expect(cluster.ask(0, cluster.connect(0), "INFO", "keyspace").contains("db0:keys=2,"))
  }

  @Test func `a user for backups cannot speak as a member`() throws {
    let cluster: QuorumCluster = try QuorumCommitTests.led(
      "user backup on >b -@all +ping +sync +psync +replconf\nuser next on >n -@all +replconf +tern|member")
    func claim(_ user: String, _ password: String) -> String {
      let session: Session = cluster.connect(0)
      #expect(cluster.ask(0, session, "AUTH", user, password) == "+OK\r\n")
      _ = cluster.ask(0, session, "REPLCONF", "capa", "tern-compare-1")
      defer { cluster.settle() }
      return cluster.ask(0, session, "REPLCONF", "tern-member", QuorumCluster.id(1), "promise", "99")
    }
    #expect(claim("backup", "b").hasPrefix("-NOPERM"))
    #expect(cluster.command(0, "SET", "a", "1") == "+OK\r\n")
    #expect(!claim("next", "n").hasPrefix("-NOPERM"))
  }
}
