public import Tern

/// Commands that read and write JSON documents, or parts of them, as values of the program's own types. These values
/// are always coded by `JSONValueCoder`, whichever coder the node has, so `@Default` and `Versioned` work.
extension KeyspaceCommand {
  /// A command that encodes `value` as JSON and sets or adds it at `path`, which by default is the whole document. The
  /// result is false if nothing was set, for example because `condition` was not met.
  ///
  /// - Throws: `notEncodable` if a value cannot be encoded as JSON.
  public static func jsonSet(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = "$", value: some Encodable,
    condition: JSONSET.Condition? = nil
  ) throws(TernError) -> Self where Value == Bool {
    .jsonSet(key, path: path, json: try text(of: value), condition: condition)
  }

  /// A command that merges the properties of `value` into the JSON objects at `path` (RFC 7396). Synthesized encoders
  /// omit properties that are `nil`, so the document keeps its stored values for those properties.
  ///
  /// - Throws: `notEncodable` if a value cannot be encoded as JSON.
  public static func jsonMerge(_ key: some KeyspaceBytes, path: some KeyspaceBytes = "$", value: some Encodable)
    throws(TernError) -> Self
  where Value == Void {
    .jsonMerge(key, path: path, json: try text(of: value))
  }

  /// A command that appends `values` to each JSON array at `path`. The result holds the new length of each array.
  ///
  /// - Throws: `notEncodable` if a value cannot be encoded as JSON.
  public static func jsonArrappend(_ key: some KeyspaceBytes, path: some KeyspaceBytes, values: [some Encodable])
    throws(TernError) -> Self
  where Value == [Int?] {
    var texts: [[UInt8]] = []
    for value in values { texts.append(try text(of: value)) }
    return .jsonArrappend(key, path: path, jsons: texts)
  }

  /// A command that decodes the first JSON value at `path`, which by default is the whole document. The result is `nil`
  /// if the key does not exist, or if a path that begins with `$` matches nothing.
  public static func jsonGet<Part: Decodable & SendableMetatype>(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes = "$", as type: Part.Type
  )
    -> Self where Value == Part?
  {
    let (key, path): (Bytes, Bytes) = (Bytes(key), Bytes(path))
    return Self(KeyspaceRequest("JSON.GET").value(key).value(path)) {
      try $0.decoded(Part.self, key, path, countMax: 1).first
    }
  }

  /// A command that decodes all JSON values that match `path`. The result is empty if the key does not exist.
  public static func jsonGet<Part: Decodable & SendableMetatype>(
    _ key: some KeyspaceBytes, path: some KeyspaceBytes, allAs type: Part.Type
  )
    -> Self where Value == [Part]
  {
    let (key, path): (Bytes, Bytes) = (Bytes(key), Bytes(path))
    return Self(KeyspaceRequest("JSON.GET").value(key).value(path)) {
      try $0.decoded(Part.self, key, path, countMax: .max)
    }
  }

  /// A command that decodes the first JSON value at `path` in each of `keys`. The result has one element for each key,
  /// which is `nil` if the key has no such value.
  public static func jsonMget<Part: Decodable & SendableMetatype>(
    keys: [some KeyspaceBytes], path: some KeyspaceBytes = "$", as type: Part.Type
  ) -> Self where Value == [Part?] {
    let (keys, path): ([Bytes], Bytes) = (keys.map { Bytes($0) }, Bytes(path))
    return Self(KeyspaceRequest("JSON.MGET").values(keys).value(path)) { reply in
      try zip(keys, try reply.asArray()).map { try $1.decoded(Part.self, $0, path, countMax: 1).first }
    }
  }

  private static func text(of value: some Encodable) throws(TernError) -> [UInt8] {
    do { return try JSONValueCoder().encode(value) } catch { throw TernError(encoding: Swift.type(of: value), error) }
  }
}

/// The first element of an array. The others may have any type.
private struct FirstMatch<Part: Decodable>: Decodable {
  let parts: [Part]

  init(from decoder: any Decoder) throws {
    var matches: any UnkeyedDecodingContainer = try decoder.unkeyedContainer()
    parts = matches.isAtEnd ? [] : [try matches.decode(Part.self)]
  }
}

extension Reply {
  fileprivate func decoded<Part: Decodable>(_ type: Part.Type, _ key: Bytes, _ path: Bytes, countMax: Int)
    throws(TernError) -> [Part]
  {
    guard let text: [UInt8] = try asOptionalBytes("jsonGet")?.array else { return [] }
    let coder: JSONValueCoder = JSONValueCoder()
    do {
      guard path.listsMatches else { return [try coder.decode(Part.self, from: text)] }
      return countMax == 1
        ? try coder.decode(FirstMatch<Part>.self, from: text).parts : try coder.decode([Part].self, from: text)
    } catch {
      throw TernError(reading: Part.self, at: key, error)
    }
  }
}
