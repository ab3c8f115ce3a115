/// Gives a record the form that all instances read.
extension RecordVersions {
  /// - Parameters:
  ///   - old: the stored value, for an update
  ///   - hasUnknownFields: false if `old` is known to have none
  /// - Throws: ``TernError/Code/notFinal``, and as `RecordJSON.encode(_:replacing:)`.
  @inline(__always)
  func json<Value: Record>(of record: Value, final: Int, replacing old: Bytes?, hasUnknownFields: Bool) throws
    -> [UInt8]
  {
    if isReversible, let record = record as? any Reversible {
      return try reversibleJSON(of: record, final: final, replacing: old)
    }
    return try Self.encode(record, of: Value.self, replacing: old, hasUnknownFields: hasUnknownFields)
  }

  @inline(__always)
  private static func encode(
    _ form: some Encodable, of type: (some Codable).Type, replacing old: Bytes?, hasUnknownFields: Bool
  ) throws
    -> [UInt8]
  {
    let json: [UInt8]
    do { json = try RecordJSON.encode(form, reversal: .always) } catch {
      guard let old, hasIrreversibleField(old, type) else { throw error }
      json = try RecordJSON.encode(form, reversal: .ifLossless)
    }
    guard hasUnknownFields, let old else { return json }
    return try old.array.withUnsafeBytes { try UnknownFields.copy(from: $0, into: json, of: type) }
  }

  /// Whether a later release, in which a field's type is no longer ``Reversible``, has stored a value that needs the
  /// new form.
  private static func hasIrreversibleField(_ json: Bytes, _ type: (some Codable).Type) -> Bool {
    guard let record = json.array.withUnsafeBytes({ try? RecordJSON.decode(type, from: $0) }) else { return false }
    return (try? RecordJSON.encode(VersionedForm(value: record, version: 1), reversal: .always)) == nil
  }

  private func reversibleJSON<Value: Reversible>(of record: Value, final: Int, replacing old: Bytes?) throws -> [UInt8]
  {
    let oldVersion: Int? = old?.array.withUnsafeBytes { try? JSONDocument($0).version(at: 0) }
    // An update never converts a record back, which would drop the fields that this type does not know.
    let version: Int = stored(final: max(final, oldVersion ?? 1))
    func encode(_ record: Value) throws -> [UInt8] {
      let form: VersionedForm = try record.form(
        ofVersion: version, remedy: "Call finalizeVersion() once the deploy is complete")
      return try Self.encode(form, of: Value.self, replacing: old, hasUnknownFields: true)
    }
    let json: [UInt8] = try encode(record)
    guard version < current, version == oldVersion, let old: [UInt8] = old?.array,
      let unchanged: [UInt8] = try? encode(old.withUnsafeBytes { try RecordJSON.decode(Value.self, from: $0) }),
      unchanged != old
    else { return json }
    // The migration drops or normalizes something that old instances still use, so the fields that the update has not
    // changed stay.
    let merged: [UInt8] = JSONFields.applyChanges(from: unchanged, to: json, in: old)
    return try (try? Value.newestJSON(of: merged)) == Value.newestJSON(of: json) ? merged : json
  }

  /// Throws if a field of the record would be stored in an old form.
  func checkFieldsAreFinal<Value: Record>(in record: Value) throws {
    let form = VersionedForm(value: record, version: current)
    let forms: [[UInt8]] = try [Reversal.ifLossless, .never].map { try RecordJSON.encode(form, reversal: $0) }
    guard forms[0] != forms[1], let field: String = JSONFields.firstDifference(forms[0], forms[1]) else { return }
    throw TernError(
      .notFinal,
      "the field '\(field)' of \(Value.self) is still stored in an old form: remove Reversible from its type first")
  }
}
