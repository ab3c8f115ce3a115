internal import TernEngine

extension Bytes {
  /// The part in braces that decides about a key's slot in a Valkey or Redis Cluster; nil if the whole key does.
  package var hashTag: Bytes? {
    array.withUnsafeBytes { key in
      let tag = HashSlot.tag(of: key)
      return tag.count < key.count ? Bytes(Array(tag)) : nil
    }
  }
}
