import Tern

// The optimizer merges equal functions. So these protocols and types have the same shapes on purpose.

protocol Owned: Record { var owner: String { get } }
protocol Named: Record { var name: String { get } }
protocol Stamped: Record { var created: Int { get } }

struct Like: Owned, Named, Stamped {
  var user: Int, post: Int, owner = "ada", name = "bob", created = 5
  var id: PairID<Int, Int> { PairID(user, post) }
  static let indexes = [index(\.owner), index(\.name), index(\.created)]
}

struct Star: Stamped {
  var user: Int, post: Int, owner = "ada", name = "bob", created = 5
  var id: PairID<Int, Int> { PairID(post, user) }
  var pair: PairID<Int, Int> { PairID(user, post) }
}
