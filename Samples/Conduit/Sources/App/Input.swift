import Foundation
import Hummingbird
import NIOCore

/// The fields of a body such as `{"user": {…}}`. Reading a field checks it.
struct Form {
  enum Field: String {
    case username, email, password, bio, image, title, description, body, tagList

    var bytesMax: Int {
      switch self {
      case .username, .tagList: 100
      case .email, .password, .title: 300
      case .bio, .image, .description: 2000
      case .body: 65_536
      }
    }
  }

  private struct Value: Decodable {
    var text: String?, list: [String]?

    init(from decoder: any Decoder) throws {
      text = try decoder.singleValueContainer().decodeNil() ? "" : try? String(from: decoder)
      list = try? [String](from: decoder)
    }
  }

  private let values: [String: Value]

  init(_ name: String, in request: Request) async throws {
    let json = Data(try await request.body.collect(upTo: 256 * 1024).readableBytesView)
    guard let values = try? JSONDecoder().decode([String: [String: Value]].self, from: json)[name] else {
      throw Refusal.invalid(name)
    }
    self.values = values
  }

  func has(_ field: Field) -> Bool { values[field.rawValue] != nil }

  /// Nil if the field is missing, null or blank.
  func optional(_ field: Field) throws -> String? {
    guard let value: Value = values[field.rawValue] else { return nil }
    guard let text: String = value.text else { throw Refusal.invalid(field.rawValue) }
    guard text.utf8.count <= field.bytesMax else { throw Refusal.invalid(field.rawValue, "is too long") }
    return text.allSatisfy(\.isWhitespace) ? nil : text
  }

  func text(_ field: Field) throws -> String {
    guard let text: String = try optional(field) else { throw Refusal.invalid(field.rawValue, "can't be blank") }
    return text
  }

  func email() throws -> String {
    let address: String = try text(.email)
    guard address.wholeMatch(of: /[^@\s]+@[^@\s]+/) != nil else { throw Refusal.invalid("email") }
    return address.lowercased()
  }

  func newPassword() throws -> String {
    let password: String = try text(.password)
    guard password.count >= 8 else { throw Refusal.invalid("password", "needs at least 8 characters") }
    return password
  }

  /// In the given order, without repetitions.
  func tags() throws -> [String] {
    guard let value: Value = values["tagList"] else { return [] }
    guard let tags: [String] = value.list, tags.count <= 20,
      tags.allSatisfy({ $0.utf8.count <= Field.tagList.bytesMax })
    else {
      throw Refusal.invalid("tagList")
    }
    var seen: Set<String> = []
    return tags.filter { !$0.isEmpty && seen.insert($0).inserted }
  }
}

extension Listing {
  init(_ request: Request, followedBy follower: Int? = nil) throws {
    func text(_ name: String) -> String? { request.uri.queryParameters.get(name) }
    func number(_ name: String) throws -> Int? {
      guard let digits: String = text(name) else { return nil }
      guard let number = Int(digits), number >= 0 else { throw Refusal.invalid(name) }
      return number
    }
    self.init(tag: text("tag"), author: text("author"), favoritedBy: text("favorited"), followedBy: follower)
    limit = try min(number("limit") ?? limit, 100)
    offset = try number("offset") ?? 0
  }
}
