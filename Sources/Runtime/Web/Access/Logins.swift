internal import Synchronization

/// Who has logged in. A login lasts until it is unused for a while, the password changes, or the process ends.
final class Logins: Sendable {
  struct Login: Sendable {
    var name: [UInt8]
    var passwordHash: [UInt8]
    /// Sent with each request that may change something; see `ConsoleSite.admit`.
    var csrfToken: String
    var lastUse: Int64
  }

  static let idleMilliseconds: Int64 = 12 * 3600 * 1000
  static let countMax = 1000
  /// Wrong passwords in a minute, for one user from one address. More are refused unchecked, so that guessing is
  /// hopeless.
  static let failuresMax = 20
  /// The same from all addresses. It spares those from which the user has logged in.
  static let userFailuresMax: Int = 200
  /// Bounds the memory. With more failures in a minute, all new addresses are barred.
  private static let allFailuresMax: Int = 5000

  struct Attempt: Hashable, Sendable {
    let user: [UInt8]
    let peer: String
    /// By the header Authorization, and not by the page.
    let isBasic: Bool

    init(user: [UInt8], peer: String, isBasic: Bool) {
      self.user = Array(user.prefix(256))
      self.peer = peer
      self.isBasic = isBasic
    }
  }

  private struct State {
    var logins: [String: Login] = [:]
    var failures: [(attempt: Attempt, time: Int64)] = []
    /// The hash of the password that was last accepted.
    var successes: [Attempt: [UInt8]] = [:]
  }
  private let state = Mutex(State())

  /// Returns the token for the cookie.
  func begin(_ name: [UInt8], passwordHash: [UInt8], now: Int64) -> (token: String, login: Login) {
    let login = Login(name: name, passwordHash: passwordHash, csrfToken: Self.secret(), lastUse: now)
    let token = Self.secret()
    state.withLock { state in
      state.logins = state.logins.filter { now - $0.value.lastUse < Self.idleMilliseconds }
      if state.logins.count >= Self.countMax, let oldest = state.logins.min(by: { $0.value.lastUse < $1.value.lastUse })
      {
        state.logins[oldest.key] = nil
      }
      state.logins[token] = login
    }
    return (token, login)
  }

  func find(_ token: String, now: Int64) -> Login? {
    state.withLock { state in
      guard let login = state.logins[token], now - login.lastUse < Self.idleMilliseconds else { return nil }
      state.logins[token]?.lastUse = now
      return login
    }
  }

  func end(_ token: String) { state.withLock { $0.logins[token] = nil } }

  /// Whether there were too many wrong passwords lately.
  func isBarred(_ attempt: Attempt, now: Int64) -> Bool {
    state.withLock { state in
      // A clock that was set back must not bar people for longer.
      state.failures.removeAll { now - $0.time >= 60_000 || $0.time > now }
      let ofUser: [Attempt] = state.failures.map(\.attempt).filter { $0.user == attempt.user }
      if ofUser.count(where: { $0 == attempt }) >= Self.failuresMax { return true }
      return state.successes[attempt] == nil
        && (ofUser.count >= Self.userFailuresMax || state.failures.count >= Self.allFailuresMax)
    }
  }

  func noteFailure(_ attempt: Attempt, now: Int64) { state.withLock { $0.failures.append((attempt, now)) } }

  func noteSuccess(_ attempt: Attempt, passwordHash: [UInt8]) {
    state.withLock { state in
      if state.successes.count >= Self.countMax, state.successes[attempt] == nil { state.successes = [:] }
      state.successes[attempt] = passwordHash
    }
  }

  func hasSucceeded(_ attempt: Attempt, passwordHash: [UInt8]) -> Bool {
    state.withLock { $0.successes[attempt] == passwordHash }
  }

  /// 256 random bits.
  static func secret() -> String {
    (0..<4).map { _ in
      let text = String(UInt64.random(in: .min ... .max), radix: 16)
      return String(repeating: "0", count: 16 - text.count) + text
    }.joined()
  }
}
