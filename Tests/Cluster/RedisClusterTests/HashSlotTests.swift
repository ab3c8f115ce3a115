import TernEngine
import Testing

@Suite struct HashSlotTests {
  private func slot(_ key: String) -> Int { HashSlot.of(Array(key.utf8)) }

  @Test func `slots are those of the cluster specification`() {
    // The CRC's check value, 0x31C3, and slots that redis-server 7.0 answers to CLUSTER KEYSLOT.
    #expect(slot("123456789") == 0x31C3)
    #expect(slot("foo") == 12_182)
    #expect(slot("somekey") == 11_058)
    #expect(slot("") == 0)
  }

  @Test func `only the hash tag counts`() {
    #expect(slot("{user1000}.following") == slot("{user1000}.followers"))
    #expect(slot("foo{hash_tag}") == slot("hash_tag"))
    #expect(slot("foo{{bar}}zap") == slot("{bar"))
    #expect(slot("foo{bar}{zap}") == slot("bar"))
  }

  @Test(arguments: ["foo{}{bar}", "foo{bar", "foo}bar{", "{}"])
  func `without a tag the whole key counts`(key: String) {
    let bytes = Array(key.utf8)
    #expect(bytes.withUnsafeBytes { Array(HashSlot.tag(of: $0)) } == bytes)
  }
}
