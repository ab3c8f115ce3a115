import Foundation
import TestSupport
import Testing

@testable import TernDrivers

#if canImport(Glibc)
  import Glibc
#elseif canImport(Darwin)
  import Darwin
#endif

/// The files of a server, while another one with the same configuration is started.
@Suite(.timeLimit(.minutes(1))) struct SocketFileTests {
  private func listen(_ reactor: Reactor, _ path: String) throws -> ListeningSocket {
    let address = try SocketAddress(unixPath: path)
    return try SocketFile.replacingDead(path, address) { () throws(SystemError) in
      try ListeningSocket(
        reactor, address, backlog: 1, accepted: { descriptor, _ in close(descriptor) }, refused: { _ in })
    }
  }

  @Test func `a unix socket that is in use stays, and one that a dead server has left is replaced`() throws {
    let directory = try TemporaryDirectory()
    let reactor = Reactor()
    defer { reactor.stop() }
    let path = directory.path + "/s"
    let first = try listen(reactor, path)
    let file = try #require(first.file)
    #expect(throws: SystemError(EADDRINUSE)) { try listen(reactor, path) }
    #expect(SocketFile(path) == file)
    reactor.executeAndWait { first.closeDescriptor() }
    // As after a crash: closed, and still there.
    #expect(SocketFile(path) == file)
    let second = try listen(reactor, path)
    #expect(second.file != nil)
    second.file?.remove()
    #expect(SocketFile(path) == nil)
    reactor.executeAndWait { second.closeDescriptor() }
  }

  @Test func `a server removes its own socket only, and no other file is taken for one`() throws {
    let directory = try TemporaryDirectory()
    let reactor = Reactor()
    defer { reactor.stop() }
    let path = directory.path + "/s"
    let first = try listen(reactor, path)
    unlink(path)
    let second = try listen(reactor, path)
    first.file?.remove()
    #expect(SocketFile(path) != nil && SocketFile(path) == second.file)
    reactor.executeAndWait {
      first.closeDescriptor()
      second.closeDescriptor()
    }
    try directory.write(Array("text".utf8), to: "t")
    #expect(throws: SystemError(EADDRINUSE)) { try listen(reactor, directory.path + "/t") }
    #expect(try directory.read("t") == Array("text".utf8))
  }

  @Test func `a pid file is removed by its own process, and given back by one that did not come to serve`() throws {
    let directory = try TemporaryDirectory()
    let path = directory.path + "/pid"
    func text() -> String? { (try? directory.read("pid")).map { String(decoding: $0, as: UTF8.self) } }
    let first = try PIDFile(path, processID: 11)
    #expect(text() == "11\n")
    try PIDFile(path, processID: 22).remove(hasServed: false)
    #expect(text() == "11\n")
    let third = try PIDFile(path, processID: 33)
    first.remove(hasServed: true)
    #expect(text() == "33\n")
    third.remove(hasServed: true)
    #expect(text() == nil)
    try PIDFile(path, processID: 44).remove(hasServed: false)
    #expect(text() == nil)
  }
}
