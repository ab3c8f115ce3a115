/// SHA-1 (FIPS 180-4, §6.1), for DEBUG DIGEST and the names of scripts. Not for secrets.
package enum SHA1 {
  private static let initial: [UInt32] = [0x6745_2301, 0xefcd_ab89, 0x98ba_dcfe, 0x1032_5476, 0xc3d2_e1f0]

  package static func digest(_ bytes: some Sequence<UInt8>) -> [UInt8] {
    SecureHash.digest(bytes, initial: initial, compress)
  }

  private static func compress(_ state: SecureHash.Words, _ w: SecureHash.Words) {
    var (a, b, c, d, e): (UInt32, UInt32, UInt32, UInt32, UInt32) = (state[0], state[1], state[2], state[3], state[4])
    var t: Int = 0
    while t < 80 {
      if t >= 16 { w[t] = rotateLeft(w[t &- 3] ^ w[t &- 8] ^ w[t &- 14] ^ w[t &- 16], 1) }
      let mixed: UInt32
      if t < 20 {
        mixed = ((b & c) | (~b & d)) &+ 0x5a82_7999
      } else if t < 40 {
        mixed = (b ^ c ^ d) &+ 0x6ed9_eba1
      } else if t < 60 {
        mixed = ((b & c) | (b & d) | (c & d)) &+ 0x8f1b_bcdc
      } else {
        mixed = (b ^ c ^ d) &+ 0xca62_c1d6
      }
      (a, b, c, d, e) = (mixed &+ rotateLeft(a, 5) &+ e &+ w[t], a, rotateLeft(b, 30), c, d)
      t &+= 1
    }
    state[0] &+= a
    state[1] &+= b
    state[2] &+= c
    state[3] &+= d
    state[4] &+= e
  }
}
