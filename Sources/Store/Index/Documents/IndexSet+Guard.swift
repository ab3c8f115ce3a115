package import TernEngine

/// Decides which values a client may leave at the key of a document.
///
/// A value that makes queries fail is always refused. A foreign value, such as a hash, only makes reads of that one key
/// fail. It is tolerated where the key has another purpose: it holds such a value already, or has a name like
/// `user:ada:cart`.
extension IndexSet: RecordGuard {
  package func toleratesForeignValue(at key: RawBytes, _ access: DerivedAccess) -> Bool? {
    guard reader.id(of: key) != nil else { return nil }
    guard let entry: Entry = access.entry(key), !entry.isExpired(at: access.now) else {
      return key.after(layout.prefix.count).contains(UInt8(ascii: ":"))
    }
    return entry.type != .string || entry.withStringBytes(DocumentLayout.isForeign)
  }

  package func objection(to entry: Entry) -> String? {
    guard let id: RawBytes = reader.id(of: entry.keyBytes) else { return nil }
    return DeepStack.run {
      do throws(DocumentError) { _ = try reader.postings(of: entry, id: id) } catch {
        return error.isForeign ? nil : error.reason
      }
      return nil
    }
  }

  /// Returns true if the present command will be undone because of this error.
  func refuses(_ entry: Entry, _ error: DocumentError, at access: DerivedAccess) -> Bool {
    guard access.checks.isChecking, !error.isForeign || !access.checks.toleratesForeignValue(at: entry.keyBytes) else {
      return false
    }
    access.checks.refuse(entry.keyBytes, error.reason)
    return true
  }
}
