/// The parts into which a Valkey or Redis Cluster divides the keyspace. A slot is the CRC-16 of the key, or of its hash
/// tag: what stands between the first `{` and the next `}`, if that is not empty.
/// Source: https://valkey.io/topics/cluster-spec/
package enum HashSlot {
  package static let count = 16_384

  package static func of(_ key: UnsafeRawBufferPointer) -> Int {
    var crc: UInt16 = 0
    for byte in tag(of: key) { crc = crc << 8 ^ table[Int(UInt8(truncatingIfNeeded: crc >> 8) ^ byte)] }
    return Int(crc) & (count - 1)
  }

  package static func of(_ key: [UInt8]) -> Int { key.withUnsafeBytes { of($0) } }

  /// The part of the key that decides about its slot.
  package static func tag(of key: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer {
    guard let open = key.firstIndex(of: UInt8(ascii: "{")),
      let close = key[(open + 1)...].firstIndex(of: UInt8(ascii: "}")),
      close > open + 1
    else { return key }
    return UnsafeRawBufferPointer(rebasing: key[(open + 1)..<close])
  }

  /// CRC-16/XMODEM: polynomial 0x1021, the highest bit first, beginning with 0.
  private static let table: [UInt16] = (0..<256).map { byte in
    var crc = UInt16(byte) << 8
    for _ in 0..<8 { crc = crc & 0x8000 == 0 ? crc << 1 : crc << 1 ^ 0x1021 }
    return crc
  }
}
