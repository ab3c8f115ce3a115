#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// An option of a command: adds any number of arguments.
package protocol KeyspaceRequestPart {
  func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest
}

/// An option that is one word.
package protocol KeyspaceRequestWord: KeyspaceRequestPart {
  var word: String { get }
}

extension KeyspaceRequestWord {
  package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(word) }
}

extension KeyspaceRequestWord where Self: RawRepresentable<String> {
  package var word: String { rawValue }
}

extension Bytes: KeyspaceRequestPart {}
extension Int: KeyspaceRequestPart {}
extension Double: KeyspaceRequestPart {}

extension KeyspaceRequestPart where Self: KeyspaceBytes {
  package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request.value(self) }
}

/// The typed commands are encoded with these, in one expression each. Every kind of argument has a name of its own, as
/// the compiler takes long to choose between overloads.
extension KeyspaceRequest {
  /// A word of the command's syntax.
  package consuming func word(_ word: StaticString, if isPresent: Bool = true) -> KeyspaceRequest {
    if isPresent { token(word) }
    return self
  }

  package consuming func value(_ value: some KeyspaceBytes, after word: StaticString? = nil) -> KeyspaceRequest {
    if let word { token(word) }
    add(value)
    return self
  }

  package consuming func values(_ values: [some KeyspaceBytes]) -> KeyspaceRequest {
    for value in values { add(value) }
    return self
  }

  /// Adds nothing, not even the word, if there is no value.
  package consuming func part(_ part: (some KeyspaceRequestPart)?, after word: StaticString? = nil) -> KeyspaceRequest {
    guard let part else { return self }
    if let word { token(word) }
    return part.added(to: self)
  }

  /// Adds nothing, not even the word, if there are no values.
  package consuming func parts(_ parts: [some KeyspaceRequestPart], after word: StaticString? = nil) -> KeyspaceRequest
  {
    if let word, !parts.isEmpty { token(word) }
    var request = self
    for part in parts { request = part.added(to: request) }
    return request
  }

  package consuming func parts(_ parts: [some KeyspaceRequestPart], eachAfter word: StaticString) -> KeyspaceRequest {
    var request = self
    for part in parts { request = request.part(part, after: word) }
    return request
  }

  /// A time that no integer can hold is sent as it is, and the command refuses it.
  consuming func time(_ time: Date?, after word: StaticString? = nil, inMilliseconds: Bool) -> KeyspaceRequest {
    guard let time else { return self }
    let value = (time.timeIntervalSince1970 * (inMilliseconds ? 1000 : 1)).rounded(.down)
    guard let whole = Int(exactly: value) else { return self.value("\(value)", after: word) }
    return self.value(whole, after: word)
  }
}
