import Foundation
import HTTPTypes
import Hummingbird
import Tern
import TernHummingbird
import TernServices

extension Site {
  func addLists(to api: RouterGroup<SiteContext>) {
    api.get("tags") { _, _ in try await store.read { db in ["tags": try db.tags()] } }

    api.get("articles") { request, context in
      try await store.read { db in try db.list(Listing(request), for: context.viewer) }
    }

    api.get("articles/feed") { request, context in
      try await store.read { db in try db.list(Listing(request, followedBy: context.member()), for: context.viewer) }
    }

    // Sends the feed again whenever it changes, until the client leaves or its login ends.
    api.get("articles/feed/live") { request, context in
      let (listing, login) = (try Listing(request, followedBy: context.member()), hasher.hash(token: context.token))
      let feeds: LiveResult<ArticleList?> = store.observe { db in
        try db.get(Login.self, id: login).map { try db.list(listing, for: $0.user) }
      }
      let whileLoggedIn = try feeds.removingDuplicates().prefix { $0 != nil }
      return try await Response.serverSentEvents(whileLoggedIn, for: request)
    }
  }

  func addArticles(to api: RouterGroup<SiteContext>) {
    api.get("articles/:slug") { _, context in
      try await store.read { db in ["article": try db.article(context.parameter("slug"), for: context.viewer)] }
    }

    api.post("articles") { request, context in
      let (me, form) = try await (context.member(), Form("article", in: request))
      let (title, description, body, tags) = try (
        form.text(.title), form.text(.description), form.text(.body), form.tags()
      )
      return try await store.transaction { db in
        let now: Date = db.now
        let article: Article = try db.insert(Article.self) { id in
          Article(
            id: id, slug: Article.slug(title, id: id), author: me, title: title, description: description, body: body,
            tags: tags,
            created: now, updated: now)
        }
        return EditedResponse(status: .created, response: ["article": try db.reader.article(article.slug, for: me)])
      }
    }

    api.put("articles/:slug") { request, context in
      let (me, form) = try await (context.member(), Form("article", in: request))
      return try await store.transaction { db in
        var article: Article = try db.reader.article(context.parameter("slug"))
        guard article.author == me else { throw Refusal.forbidden("article") }
        if form.has(.title) { article.title = try form.text(.title) }
        if form.has(.description) { article.description = try form.text(.description) }
        if form.has(.body) { article.body = try form.text(.body) }
        if form.has(.tagList) { article.tags = try form.tags() }
        article.slug = Article.slug(article.title, id: article.id)
        // Always advances, even if this instance's clock is behind.
        article.updated = max(db.now, article.updated + 0.002)
        try db.update(article)
        return ["article": try db.reader.article(article.slug, for: me)]
      }
    }

    api.delete("articles/:slug") { _, context -> HTTPResponse.Status in
      let me: Int = try context.member()
      try await store.transaction { db in
        let article: Article = try db.reader.article(context.parameter("slug"))
        guard article.author == me else { throw Refusal.forbidden("article") }
        // The references also delete its comments and favorites.
        try db.delete(article)
      }
      return .noContent
    }

    for method: HTTPRequest.Method in [.post, .delete] {
      api.on("articles/:slug/favorite", method: method) { _, context in
        let (me, slug) = try (context.member(), context.parameter("slug"))
        try await store.transaction { db in
          let favorite = Favorite(user: me, article: try db.reader.article(slug).id)
          if method == .post { try db.insertIfAbsent(favorite) } else { try db.delete(favorite) }
        }
        // In the transaction, the count would make all favorites of a popular article conflict with each other.
        return try await store.read { db in ["article": try db.article(slug, for: me)] }
      }
    }
  }

  func addComments(to api: RouterGroup<SiteContext>) {
    api.get("articles/:slug/comments") { _, context in
      try await store.read { db in ["comments": try db.comments(on: context.parameter("slug"), for: context.viewer)] }
    }

    api.post("articles/:slug/comments") { request, context in
      let (me, body) = try await (context.member(), Form("comment", in: request).text(.body))
      guard body.utf8.count <= 4000 else { throw Refusal.invalid("body", "is too long") }
      return try await store.transaction { db in
        let (article, now) = (try db.reader.article(context.parameter("slug")), db.now)
        let comment: Comment = try db.insert(Comment.self) {
          Comment(id: $0, article: article.id, author: me, body: body, created: now)
        }
        // The job exists if and only if the comment was stored.
        if article.author != me { try db.enqueue(CommentMail(recipient: article.author, slug: article.slug)) }
        let author: Profile = try db.reader.profile(db.reader.user(me), for: me)
        return EditedResponse(status: .created, response: ["comment": CommentView(comment, author: author)])
      }
    }

    api.delete("articles/:slug/comments/:id") { _, context -> HTTPResponse.Status in
      let (me, id) = try (context.member(), found("comment", Int(context.parameter("id"))))
      try await store.transaction { db in
        let article: Article = try db.reader.article(context.parameter("slug"))
        let comment: Comment = try found("comment", db.first(Comment.where(\.id == id && \.article == article.id)))
        guard comment.author == me else { throw Refusal.forbidden("comment") }
        try db.delete(comment)
      }
      return .noContent
    }
  }
}
