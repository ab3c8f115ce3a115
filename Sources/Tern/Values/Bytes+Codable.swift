#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// In JSON and similar formats, UTF-8 is text, and other bytes are `base64:…`. The value of a ``Key``, and an argument
/// or result of a ``CustomCommand``, are the bytes themselves.
extension Bytes: Codable {
  private static let mark = "base64:"

  /// Decodes the bytes from a string: base64 after the prefix `base64:`, and otherwise the string's UTF-8.
  public init(from decoder: any Decoder) throws {
    let text = try decoder.singleValueContainer().decode(String.self)
    guard text.hasPrefix(Self.mark) else {
      self.init(Array(text.utf8))
      return
    }
    guard let data = Data(base64Encoded: String(text.dropFirst(Self.mark.count))) else {
      throw DecodingError.dataCorrupted(
        .init(codingPath: decoder.codingPath, debugDescription: "the text after '\(Self.mark)' is not base64"))
    }
    self.init(Array(data))
  }

  /// Encodes the bytes as one string. Valid UTF-8 is written as text, unless it begins with `base64:`. All other bytes
  /// are written as `base64:` followed by their base64 form.
  public func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    if let text = self.as(String.self), !text.hasPrefix(Self.mark) {
      try container.encode(text)
    } else {
      try container.encode(Self.mark + Data(array).base64EncodedString())
    }
  }
}
