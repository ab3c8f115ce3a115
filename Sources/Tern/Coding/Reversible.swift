/// A ``Versioned`` type that can also convert back, so that its deploy can be rolled back.
///
/// ```swift
/// extension Customer: Reversible {
///   func reverted() -> CustomerV1 { CustomerV1(id: id, name: names.joined(separator: " ")) }
/// }
/// ```
///
/// A record of this type is stored in the old form until you call ``TernRecords/finalizeVersion(_:force:)``. Meanwhile,
/// writing a record that the old form cannot hold throws ``TernError/Code/notFinal``. See <doc:Evolving>.
///
/// If the new version also adds a field, add it to the old declaration as an optional, and convert it in both
/// directions. Old instances then keep the field. An `update` of a record rewrites only the top-level fields that it
/// changes, so a field that the migration drops is still there after a rollback. A new or replaced record is stored as
/// `reverted()` returns it.
///
/// Conversions can form a chain. If version 3 converts back to 2, and 2 to 1, records are stored in version 1 until you
/// call `finalizeVersion(2)` or `finalizeVersion()`. The chain ends at the first type that is not `Reversible`.
///
/// Only a collection has a final version. Other values, such as jobs and the fields of records, use the old form until
/// you remove the conformance. If the old form cannot hold such a value, the outcome depends on where the value is:
///
/// - In a field of a record, the write throws ``TernError/Code/notFinal``, since the new form would stop the queries of
///   old instances.
/// - A job, a session, the value of a ``Key``, and a command's argument or result get the new form, which old instances
///   cannot read.
///
/// Add no field to the type in the release that removes the conformance. The release before it would refuse to update
/// such values, since converting them back would drop the field.
public protocol Reversible: Versioned where Previous: Encodable {
  /// Converts this value to the previous version. The result must depend on nothing but this value.
  ///
  /// The method need not check for losses: Tern migrates the result again, and compares that with this value.
  func reverted() throws -> Previous
}

/// When an encoder gives a ``Reversible`` value its oldest form.
enum Reversal {
  /// A value that would lose something gets a newer form, so only the readers of that value fail.
  case ifLossless
  /// Such a value throws ``TernError/Code/notFinal``. This is for records, since one unreadable record stops all
  /// queries.
  case always
  case never
}

extension Reversible {
  fileprivate static var previousVersion: Int { (Previous.self as? any Versioned.Type)?.version ?? version - 1 }

  /// The versions to which it can convert, step by step.
  static var olderVersions: [Int] {
    guard previousVersion >= 1, previousVersion < version else { return [] }
    return [previousVersion] + ((Previous.self as? any Reversible.Type)?.olderVersions ?? [])
  }

  /// The form for a value that is not a whole record.
  func form(for reversal: Reversal) throws -> VersionedForm {
    for version in reversal == .never ? [] : Self.olderVersions.reversed() {
      do {
        return try form(
          ofVersion: version, remedy: "Remove Reversible from \(Self.self) once all instances read its version")
      } catch let error as TernError where error.code == .notFinal && reversal == .ifLossless {}
    }
    return VersionedForm(value: self, version: Self.version)
  }

  /// Converts to one of `olderVersions`, and checks that reading the result gives this value again.
  ///
  /// - Parameter remedy: ends the error's message
  /// - Throws: ``TernError/Code/notFinal``; `EncodingError`.
  func form(ofVersion version: Int, remedy: @autoclosure () -> String) throws -> VersionedForm {
    var form = VersionedForm(value: self, version: Self.version)
    guard version < Self.version else { return form }
    let original: [UInt8] = try RecordJSON.encode(self, reversal: .never)
    let problem: String
    do {
      for older in Self.olderVersions where older >= version {
        if let value = form.value as? any Reversible {
          form = VersionedForm(value: try value.erasedPrevious(), version: older)
        }
      }
      let restored: [UInt8] = try Self.newestJSON(of: try RecordJSON.encode(form, reversal: .never))
      if restored == original { return form }
      problem = "\(JSONFields.firstDifference(original, restored).map { "the field '\($0)'" } ?? "it") would change"
    } catch {
      problem = RecordJSON.explain(error)
    }
    throw TernError(.notFinal, "version \(version) of \(Self.self) cannot hold this value: \(problem). \(remedy())")
  }

  private func erasedPrevious() throws -> any Encodable { try reverted() }

  /// Migrates JSON of any version. Equal values give equal bytes.
  static func newestJSON(of json: [UInt8]) throws -> [UInt8] {
    try RecordJSON.encode(try json.withUnsafeBytes { try RecordJSON.decode(Self.self, from: $0) }, reversal: .never)
  }
}

/// A value with the version under which it is stored. The oldest type of a chain is not ``Versioned``, so it does not
/// know its version.
struct VersionedForm: Encodable {
  let value: any Encodable
  let version: Int

  func encode(to encoder: any Encoder) throws {
    guard let writer = encoder as? JSONWriter else { return try value.encode(to: encoder) }
    if value is any Versioned { try value.encode(to: writer) } else { try writer.encode(value) }
    try writer.tree.addVersion(version, of: type(of: value), to: writer.index)
  }
}
