// The arguments of a procedure as the words of a command. They have the forms of a `CustomCommand`'s properties (see
// `ArgumentEncoder`), except that Swift sends everything but numbers and texts in its `ExactForm`.

internal import TernEngine

/// Builds the words of a call from Swift.
struct ProcedureWords {
  private let definition: ProcedureDefinition
  private var words: [Bytes] = []

  init(for definition: ProcedureDefinition) {
    self.definition = definition
    words.reserveCapacity(definition.signatures.count + 1)
    words.append(Bytes(definition.name))
  }

  mutating func add<Value: Codable>(_ value: Value) throws(TernError) {
    do {
      let word: [UInt8]? = try (value as? any OptionalArgument)?.word()
      words.append(Bytes(try word ?? ArgumentEncoder.word(of: value, isExact: true) ?? []))
    } catch {
      throw TernError(encoding: Value.self, error)
    }
  }

  /// The name, the arguments without the nils at their end, and the signature.
  consuming func finished() -> [Bytes] {
    while words.count - 1 > definition.requiredCount, words.last?.isEmpty == true { words.removeLast() }
    words.append(definition.signatures[words.count - 1])
    return words
  }
}

/// Reads the arguments of one call, from the first to the last.
final class ProcedureArguments {
  let areFromSwift: Bool
  private let procedureName: String
  private var remaining: ArraySlice<Bytes>
  /// Of the argument that is being read, from 1.
  private var number: Int = 0

  init(_ words: ArraySlice<Bytes>, of procedureName: String, areFromSwift: Bool) {
    remaining = words
    self.procedureName = procedureName
    self.areFromSwift = areFromSwift
  }

  func next<Value: Codable>(_ type: Value.Type) throws -> Value {
    number += 1
    let word: Bytes = remaining.popFirst() ?? ""
    guard let optional = type as? any OptionalArgument.Type else { return try value(type, in: word) }
    return try Node.result(try optional.init(word: word, in: self) as? Value)
  }

  fileprivate func value<Value: Decodable>(_ type: Value.Type, in word: Bytes) throws -> Value {
    do {
      if case .some(let exact) = try ExactForm.completeValue(type, in: word.array) { return exact }
      return try CommandValue.decode(type, from: .bytes(word))
    } catch let error as TernError where error.code == .newerVersion {
      throw TernError(.newerVersion, "\(procedureName) cannot read argument \(number): \(error.message)")
    } catch {
      // The words "NAME takes" tell a Swift caller that the leader has another version.
      let expectation: String = "ERR \(procedureName) takes a value of type \(type) as argument \(number)"
      throw TernError(line: type is any PlainValue.Type ? expectation : "\(expectation): \(RecordJSON.explain(error))")
    }
  }
}

/// An argument that may be nil, which is the empty word.
protocol OptionalArgument {
  static var wrappedType: Any.Type { get }
  init(word: Bytes, in arguments: ProcedureArguments) throws
  func word() throws -> [UInt8]
}

extension Optional: OptionalArgument where Wrapped: Codable {
  static var wrappedType: Any.Type { Wrapped.self }

  init(word: Bytes, in arguments: ProcedureArguments) throws {
    self = word.isEmpty ? .none : .some(try arguments.value(Wrapped.self, in: ArgumentEncoder.unescaped(word)))
  }

  func word() throws -> [UInt8] {
    guard let value: Wrapped = self else { return [] }
    return ArgumentEncoder.escaped(try ArgumentEncoder.word(of: value, isExact: true) ?? [])
  }
}
