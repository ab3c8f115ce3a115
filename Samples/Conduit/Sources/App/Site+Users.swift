import HTTPTypes
import Hummingbird
import Tern
import TernServices

extension Site {
  func addLogin(to api: RouterGroup<SiteContext>) {
    api.post("users") { request, _ in
      let form = try await Form("user", in: request)
      let (name, email) = try (form.text(.username), form.email())
      let password = try await Password(form.newPassword(), hasher: hasher)
      let account: Account = try await saveAccount { db in
        try logIn(db.insert(User.self) { User(id: $0, username: name, email: email, password: password) }, in: db)
      }
      return EditedResponse(status: .created, response: ["user": account])
    }

    let attempts: RateLimiter = services.rateLimiter("login", .slidingWindow(10, per: .seconds(60)))
    api.post("users/login") { request, _ in
      let form = try await Form("user", in: request)
      let (email, text) = try (form.email(), form.text(.password))
      let known: User? = try await users.where(\.email == email).first()
      guard try await attempts.take(known?.email ?? email).isAllowed else {
        throw Refusal(status: .tooManyRequests, subject: "credentials", reason: "were tried too often")
      }
      // Also for an unknown address, so that both failures take equally long.
      let password = try await Password(text, salt: known?.password.salt ?? randomSecret(), hasher: hasher)
      return try await store.transaction { db in
        guard let user: User = try db.first(User.where(\.email == email)), user.password == password else {
          throw Refusal(status: .unauthorized, subject: "credentials", reason: "invalid")
        }
        return ["user": try logIn(user, in: db)]
      }
    }
  }

  func addAccount(to api: RouterGroup<SiteContext>) {
    api.get("user") { _, context in
      try await store.read { db in ["user": Account(try db.user(context.member()), token: context.token)] }
    }

    api.put("user") { request, context in
      let (me, form) = try await (context.member(), Form("user", in: request))
      let password: Password? = form.has(.password) ? try await Password(form.newPassword(), hasher: hasher) : nil
      let account: Account = try await saveAccount { db in
        var user: User = try db.reader.user(me)
        if form.has(.username) { user.username = try form.text(.username) }
        if form.has(.email) { user.email = try form.email() }
        if form.has(.bio) { user.bio = try form.optional(.bio) }
        if form.has(.image) { user.image = try form.optional(.image) }
        if let password {
          user.password = password
          try db.delete(Login.where(\.user == me && \.id != hasher.hash(token: context.token)))
        }
        try db.update(user)
        return Account(user, token: context.token)
      }
      return ["user": account]
    }
  }

  func addProfiles(to api: RouterGroup<SiteContext>) {
    api.get("profiles/:name") { _, context in
      try await store.read { db in
        ["profile": try db.profile(db.user(named: context.parameter("name")), for: context.viewer)]
      }
    }

    for method: HTTPRequest.Method in [.post, .delete] {
      api.on("profiles/:name/follow", method: method) { _, context in
        let me: Int = try context.member()
        return try await store.transaction { db in
          let author: User = try db.reader.user(named: context.parameter("name"))
          let follow = Follow(follower: me, author: author.id)
          if method == .post { try db.insertIfAbsent(follow) } else { try db.delete(follow) }
          return ["profile": try db.reader.profile(author, for: me)]
        }
      }
    }
  }

  private func logIn(_ user: User, in db: borrowing Writer) throws -> Account {
    let token: String = randomSecret()
    try db.insert(Login(id: hasher.hash(token: token), user: user.id), expiresIn: .seconds(30 * 86_400))
    return Account(user, token: token)
  }

  /// Runs a transaction, and tells the client which unique index has refused it.
  private func saveAccount(_ body: (borrowing Writer) throws -> Account) async throws -> Account {
    do {
      return try await store.transaction(body)
    } catch let error as TernError where error.isDuplicate(of: \User.username.folded) {
      throw Refusal.taken("username")
    } catch let error as TernError where error.isDuplicate(of: \User.email) {
      throw Refusal.taken("email")
    }
  }
}
