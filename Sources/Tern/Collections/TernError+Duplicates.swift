internal import TernEngine

/// Only the message of an error travels between instances, and the leader may run another release. So the wording of `exists`,
/// `IndexView.clash` and `Duplicate.error` is part of the protocol.
extension TernError {
  static func exists(_ key: Bytes) -> TernError { TernError(line: "DUPLICATE '\(key)' exists") }

  /// Whether a write was refused by the unique index on these fields, in their declared order: `error.isDuplicate(of: \User.email)`.
  /// `\User.id` asks whether the id was taken, and `\User.login` also stands for `\User.login.folded`.
  ///
  /// A write that has several duplicates reports one of them.
  public func isDuplicate<Value: Record, each Field: IndexField>(
    of field: KeyPath<Value, some IndexField>, _ others: repeat KeyPath<Value, each Field>
  ) -> Bool {
    guard code == .duplicate else { return false }
    let fields: [RecordField] = [RecordField(field)] + Value.index(repeat each others).fields
    let prefix: String = Value.collectionName + ":"
    if message.hasSuffix(" exists") {
      return fields.count == 1 && fields[0].isID(of: Value.self) && message.utf8.starts(with: "DUPLICATE '\(Bytes(prefix))".utf8)
    }
    let names: [String] = fields.map(\.name)
    let keyStart: String = printable(prefix.utf8)
    guard message.hasPrefix("DUPLICATE '" + keyStart) else { return false }
    return message.split(separator: "' has the same (").dropFirst().contains { rest in
      guard let end: String.Index = rest.firstRange(of: ") as '" + keyStart)?.lowerBound else { return false }
      return rest[..<end].split(separator: ", ").elementsEqual(names) { $0 == $1 || $0 == $1 + InspectedField.foldedSuffix }
    }
  }
}
