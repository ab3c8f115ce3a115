import Foundation
import TernEngine
import Testing

@testable import TernFormats

/// Bloom filters in files. They stand for every `DataType`.
@Suite struct BloomFileTests {
  /// Saved by RedisBloom 2.8.2, beside RediSearch: `plain` has a, b and c; `scaled` has item0 to item49 in three
  /// layers; `fixed` is full with item0 to item19.
  private static let stackFile: [UInt8] = Array(
    Data(
      base64Encoded: """
        UkVESVMwMDEx+glyZWRpcy12ZXIGNy4yLjEx+gpyZWRpcy1iaXRzwED6BWN0aW1lwtdgL2v6CHVzZWQtbWVtwmiCEgD6CGFvZi1iYXNlwAD3
        gbHHbcqXtNABAgEA94F+3+Kd17HQFwIBAgAA/gD7AwAHBWZpeGVkgTAW5aKJvvgEAhQCAQINAgICFAT8qfHSTWJQPwIKBM0hTyhTwSxAAkFA
        AgAFKKWXxZmUjEoFRYwtshjj5YfRlugobNWYXNfYwoSVwdoC4KeUVYfAkZ8CFAAHBnNjYWxlZIEwFuWiib74BAIyAgMCBQICAgoEexSuR+F6
        dD8CCATphi+yNQ4mQAJAgAIABRCl2PWajWqIxocH0ITRxCobAgoCFAR7FK5H4XpkPwIJBEr31J7e8ChAAkEAAgAFIFe7bXTNVXY8lfaemBZD
        2LTvBMXLAM3hValXhCH3gFfHAhQCKAR7FK5H4XpUPwIKBKpneouH0ytAAkJAAgAFQEgeIJgsEGwJdxwAQQEWJAQSjIy0TCUBDKQACQVDPMRC
        AAMQswUBQ0YAIkkggCDmRygiBkpRKHQCSPGXIAocDACAFTQaFkgagEACFAAHBXBsYWlugTAW5aKJvvgEAgMCAQIFAgICQGQEexSuR+F6dD8C
        CATphi+yNQ4mQAJEgAIABcNAR0CQAQAA4AIAAECgCwBQYAcABEAFAAJABOAKAAUIQCAAAIJgGAAIYAXgCgAEEAABARBgFwABICzgCAAAgGA6
        AASAYiAgIA8BAAACAwD3gbHHbcqXtNABAgICAAD/QwEs1+qPtuA=
        """, options: .ignoreUnknownCharacters) ?? Data())

  private let subject: LoadedEngine = LoadedEngine()

  @discardableResult
  private func send(_ words: [String], to loaded: LoadedEngine? = nil) -> String {
    let engine: Engine = (loaded ?? subject).engine
    let session: Session = engine.openSession(address: "", localAddress: "")
    defer { engine.closeSession(session) }
    engine.execute(session, words.map { Array($0.utf8) })
    return String(decoding: session.reply.bytes, as: UTF8.self)
  }

  private func items(_ count: Int) -> [String] { (0..<count).map { "item\($0)" } }

  @Test(arguments: [Int.max, 1]) func `a file of Redis Stack has the filters that the same commands make here`(
    pieces: Int
  ) {
    send(["BF.MADD", "plain", "a", "b", "c"])
    send(["BF.RESERVE", "scaled", "0.01", "10"])
    send(["BF.MADD", "scaled"] + items(50))
    send(["BF.INSERT", "fixed", "CAPACITY", "20", "ERROR", "0.001", "NONSCALING", "ITEMS"] + items(20))
    let loaded: LoadedEngine = LoadedEngine()
    #expect(loaded.load(Self.stackFile, pieces: pieces) == nil)
    #expect(loaded.digest == subject.digest)
    #expect(send(["BF.ADD", "fixed", "more"], to: loaded) == "-ERR non scaling filter is full\r\n")
  }

  @Test func `filters are written byte for byte as Redis Stack has written them`() {
    #expect(subject.load(Self.stackFile) == nil)
    var records: [[UInt8]] = []
    subject.withEntries { _, entry in
      // Redis has compressed the bits of `plain`.
      guard !entry.keyBytes.elementsEqual("plain".utf8) else { return }
      var writer: RDBWriter = RDBWriter()
      writer.entry(entry)
      records.append(writer.takeChunk())
    }
    #expect(records.count == 2 && records.allSatisfy { Self.stackFile.contains($0) })
  }

  @Test func `a large filter survives a file, a payload, commands, and being written in pieces`() throws {
    send(["BF.RESERVE", "large", "0.001", "400000"])
    send(["BF.MADD", "large"] + items(300))
    let copy: LoadedEngine = LoadedEngine()
    #expect(copy.load(subject.rdb(), pieces: 70_001) == nil && copy.digest == subject.digest)
    copy.deallocate()
    let session: Session = copy.engine.openSession(address: "", localAddress: "")
    subject.commands.withUnsafeBytes { _ = copy.engine.execute(session, $0, now: copy.engine.now) }
    #expect(copy.digest == subject.digest)
    try subject.withEntries { _, entry in
      var (whole, parted): (RDBWriter, RDBWriter) = (RDBWriter(), RDBWriter())
      whole.entry(entry)
      var pieces: [[UInt8]] = []
      var writer: RDBEntryWriter? = RDBEntryWriter(entry, eviction: nil, to: &parted)
      while writer?.next(&parted, until: 1000) == false { pieces.append(parted.takeChunk()) }
      #expect(pieces.count > 20 && Array(pieces.joined()) + parted.takeChunk() == whole.takeChunk())
      let value: ValuePayload.Value = try ValuePayload.encode(entry, with: &whole).withUnsafeBytes {
        try ValuePayload.decode($0, copy.engine)
      }
      guard case .collection(let restored) = value else { throw CommandError.wrongType }
      entry.keyBytes.withUnsafeBytes {
        copy.engine.database(0).setCollectionValue(copy.engine.database(0).key($0), restored, expiry: nil)
      }
    }
    #expect(copy.digest == subject.digest)
  }

  @Test func `a damaged filter is refused or works, and leaves no memory behind`() {
    // Without its checksum, so that the damage reaches the filters.
    let file: [UInt8] = Self.stackFile.dropLast(8) + [UInt8](repeating: 0, count: 8)
    var refused: Int = 0
    for offset in 110..<(file.count - 9) {
      for byte in [0, 0x3f, file[offset] ^ 1] {
        var damaged: [UInt8] = file
        damaged[offset] = byte
        if subject.load(damaged) != nil { refused += 1 }
        for key in ["plain", "scaled", "fixed"] { send(["BF.MADD", key, "x", "y"]) }
        subject.deallocate()
        #expect(subject.engine.usedBytes == 0, "byte \(byte) at \(offset)")
      }
    }
    #expect(refused > 200)
  }
}
