import HTTPTypes
import Hummingbird
import NIOCore
import ServiceLifecycle
import Tern
import TernServices
import TestSupport
import Testing

@testable import ConduitApp

@Suite(.timeLimit(.minutes(3))) struct ConduitTests {
  @Test func `a refusal names the field that is taken`() async throws {
    try await withSite { _, guest, ada, _ in
      let name = try await guest.register("ADA", email: "new")
      #expect(name.status == 409 && name["errors.username"] == "has already been taken")
      #expect(try await guest.register("new", email: "Ada")["errors.email"] == "has already been taken")
      #expect(
        try await ada(.put, "user", #"{"user":{"username":"bob"}}"#)["errors.username"] == "has already been taken")
    }
  }

  @Test func `a new password ends the other logins, and guesses are limited`() async throws {
    try await withSite { site, guest, ada, bob in
      let other = try await guest.using(guest.logIn("ada"))
      #expect(try await other(.get, "user")["user.username"] == "ada")
      #expect(try await site.logins.get(other.token ?? "") == nil)
      try await ada(.put, "user", #"{"user":{"password":"another one"}}"#)
      for (visitor, status) in [(ada, 200), (bob, 200), (other, 401), (guest, 401)] {
        #expect(try await visitor(.get, "user").status == status)
      }
      #expect(try await other.logIn("ada", "another one").status == 200)
      for name in ["ada", "nobody"] { #expect(try await guest.logIn(name)["errors.credentials"] == "invalid") }
      for _ in 0..<10 { _ = try await guest.logIn("bob", "a guess") }
      #expect(try await guest.logIn("bob").status == 429)
    }
  }

  @Test func `an update changes only the fields that it names`() async throws {
    try await withSite { _, guest, ada, _ in
      try await ada(.put, "user", #"{"user":{"username":"Ada L","bio":"counts","image":"a.png"}}"#)
      try await ada(.put, "user", #"{"user":{"image":null}}"#)
      let profile = try await guest(.get, "profiles/Ada%20L")
      #expect(profile["profile.bio"] == "counts" && profile["profile.image"] == "null")
      let edited = try await ada(
        .put, ada.publish("Old", tags: ["z", "a", "z"]), #"{"article":{"title":"Café / new?"}}"#)
      #expect(
        edited["article.slug"] == "cafe-new-1" && edited["article.tagList"] == "a,z" && edited["article.body"] == "b")
      #expect(edited["article.updatedAt"] > edited["article.createdAt"])
      #expect(try await ada.publish("Café / new?") != "articles/cafe-new-1")
    }
  }

  @Test func `bad input is refused`() async throws {
    try await withSite { _, _, ada, _ in
      let (path, long) = (try await ada.publish("A"), String(repeating: "x", count: 5000))
      for field in [
        #""email":"a@""#, #""username":null"#, #""password":"1234567""#, #""bio":7"#, #""bio":"\#(long)""#, "{",
      ] {
        #expect(try await ada(.put, "user", #"{"user":{\#(field)}}"#).status == 422)
      }
      for field in [
        #""title":" ""#, #""tagList":null"#, #""tagList":["\#(long)"]"#, #""tagList":\#((0...20).map(String.init))"#,
      ] {
        #expect(try await ada(.put, path, #"{"article":{\#(field)}}"#).status == 422)
      }
      for query in ["limit=-1", "offset=x"] { #expect(try await ada(.get, "articles?" + query).status == 422) }
      #expect(try await ada(.put, path, String(repeating: long, count: 60)).status == 413)
    }
  }

  @Test func `lists are filtered, paged and counted`() async throws {
    try await withSite { _, guest, ada, bob in
      let paths = try await [bob.publish("A", tags: ["y", "x"]), ada.publish("B", tags: ["x"]), bob.publish("C")]
      for (visitor, i) in [(ada, 0), (ada, 0), (ada, 1), (bob, 0)] {
        #expect(try await visitor(.post, paths[i] + "/favorite").status == 200)
      }
      try await ada(.post, "profiles/bob/follow")
      let lists = [
        "": "C,B,A of 3", "?limit=1&offset=1": "B of 3", "?limit=0": " of 3", "?offset=\(Int.max)": " of 3",
        "?tag=x": "B,A of 2",
        "?author=bob": "C,A of 2", "?author=nobody": " of 0", "?favorited=ada": "B,A of 2",
        "?favorited=ada&author=bob&tag=x": "A of 1",
        "/feed": "C,A of 2", "/feed?tag=x": "A of 1",
      ]
      for (query, expected) in lists {
        let list = try await ada(.get, "articles" + query)
        #expect(list["articles.title"] + " of " + list["articlesCount"] == expected, "\(query)")
      }
      let all = try await ada(.get, "articles")
      #expect(
        ["favoritesCount", "favorited", "author.following", "body"].map { all["articles." + $0] } == [
          "0,1,2", "0,1,1", "1,0,1", "",
        ])
      #expect(try await guest(.get, "articles")["articles.favorited"] == "0,0,0")
      #expect(try await guest(.get, "tags")["tags"] == "x,y")
      for _ in 0..<2 {
        #expect(try await ada(.delete, paths[0] + "/favorite")["article.favoritesCount"] == "1")
        #expect(try await ada(.delete, "profiles/bob/follow")["profile.following"] == "0")
      }
    }
  }

  @Test func `only the author removes an article, and its comments and favorites go with it`() async throws {
    try await withSite { site, guest, ada, bob in
      let path = try await ada.publish("A")
      try await bob(.post, path + "/favorite")
      try await ada(.post, path + "/comments", #"{"comment":{"body":"stays"}}"#)
      let comment =
        try await "/comments/" + bob(.post, path + "/comments", #"{"comment":{"body":"goes"}}"#)["comment.id"]
      #expect(try await bob(.delete, bob.publish("B") + comment)["errors.comment"] == "not found")
      for (visitor, status) in [(guest, 401), (ada, 403), (bob, 204)] {
        #expect(try await visitor(.delete, path + comment).status == status)
      }
      #expect(try await guest(.get, path + "/comments")["comments.body"] == "stays")
      #expect(try await bob(.put, path, #"{"article":{}}"#).status == 403)
      for (visitor, status) in [(guest, 401), (bob, 403), (ada, 204), (ada, 404)] {
        #expect(try await visitor(.delete, path).status == status)
      }
      #expect(try await site.store.records(Favorite.self).count() == 0)
      #expect(try await site.store.records(ConduitApp.Comment.self).count() == 0)
    }
  }

  @Test func `a comment by another user becomes a job`() async throws {
    try await withSite { site, _, ada, bob in
      let (path, mails) = (try await ada.publish("A"), site.services.jobs(CommentMail.self))
      for visitor in [ada, bob] { try await visitor(.post, path + "/comments", #"{"comment":{"body":"hi"}}"#) }
      #expect(try await mails.counts().waiting == 1)
      let worker = Task { try await site.mailer().run() }
      defer { worker.cancel() }
      try await waitUntil("the job has run") {
        let counts = try await mails.counts()
        return counts.waiting + counts.running + counts.delayed + counts.dead == 0
      }
    }
  }

  @Test func `the live feed shows follows, articles and favorites until its login ends`() async throws {
    try await withSite { site, guest, ada, bob in
      let ports = AsyncStream<Int>.makeStream()
      let app = Application(
        router: site.router(), configuration: .init(address: .hostname("127.0.0.1", port: 0)),
        onServerRunning: { ports.continuation.yield($0.localAddress?.port ?? 0) }, logger: site.logger)
      let server = Task { try await app.run() }
      defer { server.cancel() }
      let client = try LoopbackSocket(port: await ports.stream.first { _ in true } ?? 0)
      var text = ""
      func expect(_ part: String) async throws {
        try await waitUntil(part) {
          text += String(decoding: client.read(waitMilliseconds: 0) ?? [], as: UTF8.self)
          return text.contains(part)
        }
      }
      let path = try await bob.publish("Earlier")
      client.write(
        Array(
          "GET /api/articles/feed/live HTTP/1.1\r\nHost: test\r\nAuthorization: Token \(ada.token ?? "")\r\n\r\n".utf8))
      try await expect(#""articlesCount":0"#)
      try await ada(.post, "profiles/bob/follow")
      try await expect("Earlier")
      try await bob.publish("Later")
      try await expect("Later")
      try await bob(.post, path + "/favorite")
      try await expect(#""favoritesCount":1"#)
      try await guest.using(guest.logIn("ada"))(.put, "user", #"{"user":{"password":"another one"}}"#)
      try await expect("\r\n0\r\n\r\n")
    }
  }
}
