internal import TernEngine
internal import TernIndex

/// Only the message of an error travels between instances, and the leader may run another release. So the wording of
/// `exists`, `IndexView.clash` and `Duplicate.error` is part of the protocol.
extension TernError {
  static func exists(_ key: Bytes) -> TernError { TernError(line: "DUPLICATE '\(key)' exists") }

  /// Whether a write was refused by the unique index on these fields, in their declared order:
  /// `error.isDuplicate(of: \User.email)`. `\User.id` asks whether the id was taken, and `\User.login` also stands for
  /// `\User.login.folded`.
  ///
  /// A write that has several duplicates reports one of them.
  ///
  /// Tern cannot always find the name of a key path's property, as for a computed `id` in a stripped program. This
  /// method and searches then identify the field by its values in recent or stored records. So they can mistake a field
  /// without an index for an indexed field that has the same values.
  public func isDuplicate<Value: Record, each Field: IndexField>(
    of field: KeyPath<Value, some IndexField>, _ others: repeat KeyPath<Value, each Field>
  ) -> Bool {
    guard code == .duplicate else { return false }
    let fields: [RecordField] = [RecordField(field)] + Value.index(repeat each others).fields
    let rules: [UniqueRule] = RecordSchema<Value>.shared.uniqueRules(on: fields)
    let prefix: String = Value.collectionName + ":"
    if message.hasSuffix(" exists") {
      return rules.contains(.id) && message.utf8.starts(with: "DUPLICATE '\(Bytes(prefix))".utf8)
    }
    let keyStart: String = printable(prefix.utf8)
    guard message.hasPrefix("DUPLICATE '" + keyStart) else { return false }
    return message.split(separator: "' has the same (").dropFirst().contains { rest in
      guard let end: String.Index = rest.firstRange(of: ") as '" + keyStart)?.lowerBound else { return false }
      guard rules.isEmpty else { return rules.contains(.index(name: "(\(rest[..<end]))")) }
      // Only another version of the type declares the index.
      return rest[..<end].split(separator: ", ").elementsEqual(fields.map(\.name)) { reported, name in
        reported == name || reported == name + InspectedField.foldedSuffix
      }
    }
  }
}

/// A reason why two records of a collection cannot both exist.
private enum UniqueRule: Equatable {
  case id
  /// The name is that in the error's message: `(owner, title)`.
  case index(name: String)
}

extension RecordSchema {
  /// The rules that a caller means by these fields.
  ///
  /// A stripped build may be unable to tell whether two key paths lead to the same property. It then compares their
  /// values in the records that this process has written last, among which is the refused record.
  fileprivate func uniqueRules(on wanted: [RecordField]) -> [UniqueRule] {
    let certain: [UniqueRule] = uniqueRules(on: wanted) { $0.isSame(as: $1) }
    if wanted.count == 1, wanted[0].isID(of: Value.self) { return certain + [.id] }
    guard certain.isEmpty else { return certain }
    var records: [Value]?
    return uniqueRules(on: wanted) { field, declared in
      guard field.mayBeSame(as: declared) else { return false }
      let recent: [Value] = records ?? recentRecords()
      records = recent
      return recent.allSatisfy { field.indexBytes(of: $0) == declared.indexBytes(of: $0) }
    }
  }

  private func uniqueRules(on wanted: [RecordField], matches: (RecordField, RecordField) -> Bool) -> [UniqueRule] {
    var rules: [UniqueRule] = wanted.count == 1 && matches(wanted[0], .id(of: Value.self)) ? [.id] : []
    for index in layout.indexes where index.isUnique {
      let isMeant: Bool = wanted.elementsEqual(index.fields.map { fields[$0] }) { field, declared in
        if matches(field, declared) { return true }
        guard let text = field.path as? KeyPath<Value, String> else { return false }
        return matches(RecordField(text.appending(path: \.folded)), declared)
      }
      if isMeant { rules.append(.index(name: layout.name(of: index))) }
    }
    return rules
  }
}

extension RecordField {
  fileprivate func indexBytes<Value>(of record: Value) -> [UInt8] {
    var encoder = IndexEncoder()
    encode(record, &encoder)
    return encoder.values.bytes
  }
}
