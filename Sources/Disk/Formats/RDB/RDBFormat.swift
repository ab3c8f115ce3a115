/// Versions of the RDB format. Redis 7.0 writes 10; 7.2 and Valkey 7.2/8 write 11; Redis 7.4 to 8.4 write 12, 8.6
/// writes 13, 8.8 writes 14. Valkey 9.0 writes 80 after its own magic, 9.2 writes 81.
///
/// A version says which types a file may contain. Existing types never change, since a new form of a value gets a new
/// type. So the reader accepts every version, and refuses unknown types.
package enum RDBVersion {
  package static let written = 10
  /// The versions accepted after `REDIS`; the magic has room for four digits.
  package static let redis = 1...9999
  /// The versions accepted after `VALKEY`, which has three digits.
  package static let valkey = 80...999
  /// The versions that RESTORE accepts: Redis's up to 79 and Valkey's up to 99. As in files, the type of the value
  /// decides.
  package static func isOfPayload(_ version: Int) -> Bool { version < 100 }
  /// A payload has no magic.
  static func isOfValkey(_ version: Int) -> Bool { version >= valkey.lowerBound }
  /// From here on a checksum follows the end.
  package static let firstWithChecksum = 5
}

/// The first byte of a record that is not a key.
package enum RDBOpcode: UInt8, Sendable {
  /// Names of fields that hashes share, of Redis.
  case hashTemplate = 242
  /// In Valkey a slot import in progress, in Redis the data of modules about a key.
  case slotImportOrKeyMetadata = 243
  case slotInfo = 244
  case function2 = 245
  case functionPreGA = 246
  case moduleAux = 247
  case idle = 248
  case frequency = 249
  case aux = 250
  case resizeDB = 251
  case expireMilliseconds = 252
  case expireSeconds = 253
  case selectDB = 254
  case end = 255
}

/// The first byte of a key's record: its type and the encoding of its value.
package enum RDBType: UInt8, Sendable, CaseIterable {
  case string = 0
  case list = 1
  case set = 2
  case sortedSet = 3
  case hash = 4
  case sortedSet2 = 5
  case modulePreGA = 6
  case module2 = 7
  case hashZipmap = 9
  case listZiplist = 10
  case setIntset = 11
  case sortedSetZiplist = 12
  case hashZiplist = 13
  case listQuicklist = 14
  case streamListpacks = 15
  case hashListpack = 16
  case sortedSetListpack = 17
  case listQuicklist2 = 18
  case streamListpacks2 = 19
  case setListpack = 20
  case streamListpacks3 = 21
  /// Hashes with field TTLs of a release candidate of Redis 7.4.
  case hashMetadataPreGA = 22
  case hashListpackTTLPreGA = 23
  case hashMetadata = 24
  case hashListpackTTL = 25
  /// With the ids of producers that repeat themselves; every stream of Redis 8.6.
  case streamListpacks4 = 26
  /// With entries that consumers have given back; every stream of Redis 8.8.
  case streamListpacks5 = 27
  case array = 28
  case hashTemplateListpack = 29
  case hashTemplateListpackReference = 30
  case hashTemplateArray = 31
  case hashTemplateArrayReference = 32
  /// Types that Valkey counts from 22 on, too: `valkeyOffset` more than in the file.
  case valkeyHashTTL = 86
  case valkeyPathHash = 87
  case valkeySetTTL = 88

  private static let valkeyOffset: UInt8 = 64
  private static let firstOfValkey: UInt8 = 22

  /// nil: unknown.
  init?(stored byte: UInt8, inValkey: Bool) {
    guard byte < RDBType.valkeyOffset else { return nil }
    self.init(rawValue: inValkey && byte >= RDBType.firstOfValkey ? byte + RDBType.valkeyOffset : byte)
  }

  /// As files have it.
  var stored: UInt8 { rawValue < RDBType.valkeyOffset ? rawValue : rawValue - RDBType.valkeyOffset }

  /// For messages: `a list (quicklist 2)`.
  package var name: String {
    switch self {
    case .string: "a string"
    case .list: "a list (linked)"
    case .set: "a set (hash table)"
    case .sortedSet: "a sorted set (scores as text)"
    case .hash: "a hash (hash table)"
    case .sortedSet2: "a sorted set (skiplist)"
    case .modulePreGA: "a module value (pre-release)"
    case .module2: "a module value"
    case .hashZipmap: "a hash (zipmap)"
    case .listZiplist: "a list (ziplist)"
    case .setIntset: "a set (intset)"
    case .sortedSetZiplist: "a sorted set (ziplist)"
    case .hashZiplist: "a hash (ziplist)"
    case .listQuicklist: "a list (quicklist)"
    case .streamListpacks: "a stream (listpacks)"
    case .hashListpack: "a hash (listpack)"
    case .sortedSetListpack: "a sorted set (listpack)"
    case .listQuicklist2: "a list (quicklist 2)"
    case .streamListpacks2: "a stream (listpacks 2)"
    case .setListpack: "a set (listpack)"
    case .streamListpacks3: "a stream (listpacks 3)"
    case .hashMetadataPreGA: "a hash with field TTLs (pre-release)"
    case .hashListpackTTLPreGA: "a hash with field TTLs (listpack, pre-release)"
    case .hashMetadata: "a hash with field TTLs"
    case .hashListpackTTL: "a hash with field TTLs (listpack)"
    case .streamListpacks4: "a stream (listpacks 4)"
    case .streamListpacks5: "a stream (listpacks 5)"
    case .array: "an array (Redis 8.8)"
    case .hashTemplateListpack, .hashTemplateListpackReference, .hashTemplateArray, .hashTemplateArrayReference:
      "a compact hash (Redis 8.10)"
    case .valkeyHashTTL: "a hash with field TTLs (Valkey)"
    case .valkeyPathHash: "a path hash (Valkey 9.2)"
    case .valkeySetTTL: "a set with member TTLs (Valkey 10)"
    }
  }
}

/// The first byte of a length. Its upper two bits say how the rest is to be read.
enum RDBLength {
  static let sixBits: UInt8 = 0x00
  static let fourteenBits: UInt8 = 0x40
  static let thirtyTwoBits: UInt8 = 0x80
  static let sixtyFourBits: UInt8 = 0x81
  /// A string in a special form; the lower six bits name it.
  static let encoded: UInt8 = 0xC0
  static let int8: UInt8 = 0xC0
  static let int16: UInt8 = 0xC1
  static let int32: UInt8 = 0xC2
  static let lzf: UInt8 = 0xC3
}

/// A key's data for the eviction policy; a file contains one of the two, or none.
package enum RDBEviction: Hashable, Sendable {
  /// Seconds since the last access (policies with LRU).
  case idle(seconds: UInt64)
  /// The logarithmic counter (policies with LFU).
  case frequency(UInt8)
}
