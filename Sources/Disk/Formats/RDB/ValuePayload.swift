package import TernEngine

/// A single value, as DUMP returns it and RESTORE accepts it: type, value, version of the format (16 bits), CRC-64 of
/// everything.
package enum ValuePayload {
  package enum Refusal: Error, Hashable, Sendable {
    /// Redis: `DUMP payload version or checksum are wrong`.
    case versionOrChecksum
    /// Redis: `Bad data format`.
    case malformed(String)
  }

  private static let footerBytes = 10

  /// `writer` is a reused one, without anything pending.
  package static func encode(_ entry: Entry, with writer: inout RDBWriter) -> [UInt8] {
    writer.typeAndValue(of: entry)
    return seal(writer.takeChunk())
  }

  /// Function libraries have no type, but records as in a file.
  package static func encode(libraries: [[UInt8]]) -> [UInt8] {
    var writer = RDBWriter()
    for library in libraries { writer.function(library) }
    return seal(writer.takeChunk())
  }

  private static func seal(_ body: [UInt8]) -> [UInt8] {
    var payload = body
    withUnsafeBytes(of: UInt16(RDBVersion.written).littleEndian) { payload.append(contentsOf: $0) }
    var crc = CRC64()
    crc.update(payload)
    withUnsafeBytes(of: crc.value.littleEndian) { payload.append(contentsOf: $0) }
    return payload
  }

  /// Whether the footer is right.
  package static func verify(_ payload: UnsafeRawBufferPointer, skippingChecksum: Bool) -> Bool {
    guard payload.count >= footerBytes, RDBVersion.isOfPayload(version(of: payload)) else { return false }
    if skippingChecksum { return true }
    let stored = UInt64(littleEndian: payload.loadUnaligned(fromByteOffset: payload.count - 8, as: UInt64.self))
    var crc = CRC64()
    crc.update(UnsafeRawBufferPointer(rebasing: payload.dropLast(8)))
    return crc.value == stored
  }

  private static func version(of payload: UnsafeRawBufferPointer) -> Int {
    Int(UInt16(littleEndian: payload.loadUnaligned(fromByteOffset: payload.count - footerBytes, as: UInt16.self)))
  }

  package enum Value {
    case string(RDBValue)
    case collection(CollectionValue)
  }

  /// Returns the value of a payload with a valid footer. If it throws, nothing was changed.
  package static func decode(_ payload: UnsafeRawBufferPointer, _ engine: Engine) throws(Refusal) -> Value {
    guard payload.count > footerBytes,
      let type = RDBType(stored: payload[0], inValkey: RDBVersion.isOfValkey(version(of: payload)))
    else { throw .malformed("unknown type") }
    let body = UnsafeRawBufferPointer(rebasing: payload[1..<(payload.count - footerBytes)])
    var input = RDBInput(bytes: body, base: 1, stringBytesMax: Engine.valueBytesMax)
    if let collection: CollectionValue = try? copied(type, input, engine) { return .collection(collection) }
    var decoder = RDBValueDecoder(type)
    var builder: CollectionBuilder?
    while true {
      let part: RDBValueDecoder.Part
      do throws(RDBStop) {
        part = try decoder.decode(&input)
        input.commit()
      } catch {
        builder?.discard()
        switch error {
        case .needsMore: throw .malformed("the payload ends within the value")
        case .failed(let failure): throw .malformed("\(failure.message) (offset \(failure.offset))")
        }
      }
      let (value, isLast): (RDBValue, Bool) =
        switch part {
        case .last(let value): (value, true)
        case .some(let value): (value, false)
        }
      guard value.collectionType != nil else { return .string(value) }
      if builder == nil { builder = CollectionBuilder(for: value, engine) }
      if builder == nil, case .module(let id, _) = value {
        throw .malformed(MissingModule.refusal(ofType: id, engine.table.modules))
      }
      guard builder?.append(value) == true else {
        builder?.discard()
        throw .malformed("a duplicate or contradictory element")
      }
      guard isLast else { continue }
      guard let finished = builder?.finish() else { throw .malformed("the value is empty") }
      return .collection(finished)
    }
  }

  /// The quick way for a value that consists of listpacks. If it fails, the general way finds out why.
  private static func copied(_ type: RDBType, _ start: RDBInput, _ engine: Engine) throws(RDBStop) -> CollectionValue? {
    var input: RDBInput = start
    switch type {
    case .hashListpack: return try input.withString { engine.collection(.hash, listpack: $0) }
    case .setListpack: return try input.withString { engine.collection(.set, listpack: $0) }
    case .sortedSetListpack: return try input.withString { engine.collection(.sortedSet, listpack: $0) }
    case .listQuicklist2: return try copiedList(&input, engine)
    default: return nil
    }
  }

  private static func copiedList(_ input: inout RDBInput, _ engine: Engine) throws(RDBStop) -> CollectionValue? {
    let nodes: UInt64 = try input.length()
    var builder: CollectionBuilder?
    defer { builder?.discard() }
    for _ in 0..<nodes {
      guard try input.length() == RDBWriter.packedNode else { return nil }
      var small: CollectionValue?
      let isValid: Bool = try input.withString { bytes in
        if nodes == 1 { small = engine.collection(.list, listpack: bytes) }
        guard small == nil else { return true }
        if builder == nil { builder = CollectionBuilder(.list, engine) }
        return builder?.list?.append(listpack: bytes) == true
      }
      guard isValid, small == nil else { return small }
    }
    var complete: CollectionBuilder? = builder.take()
    return complete?.finish()
  }
}
