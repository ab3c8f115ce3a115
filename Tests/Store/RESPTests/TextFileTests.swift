import TernEngine
import Testing

@Suite struct TextFileTests {
  private let plain = Array("# Grüße\n\nport 1\nrequirepass secret".utf8)

  private func utf16(_ text: [UInt8], isBigEndian: Bool) -> [UInt8] {
    String(decoding: text, as: UTF8.self).utf16.flatMap { unit in
      let (high, low) = (UInt8(unit >> 8), UInt8(unit & 0xFF))
      return isBigEndian ? [high, low] : [low, high]
    }
  }

  @Test func `text is the same in every encoding that editors save`() throws {
    #expect(try TextFile.normalized(plain) == plain)
    #expect(try TextFile.normalized([0xEF, 0xBB, 0xBF] + plain) == plain)
    #expect(try TextFile.normalized([0xFF, 0xFE] + utf16(plain, isBigEndian: false)) == plain)
    #expect(try TextFile.normalized([0xFE, 0xFF] + utf16(plain, isBigEndian: true)) == plain)
    #expect(try TextFile.normalized(utf16(plain, isBigEndian: false)) == plain)
    #expect(try TextFile.normalized(utf16(plain, isBigEndian: true)) == plain)
  }

  @Test(arguments: ["\r", "\r\n"]) func `a carriage return ends a line`(end: String) throws {
    let text = String(decoding: plain, as: UTF8.self).split(separator: "\n", omittingEmptySubsequences: false).joined(
      separator: end)
    #expect(try TextFile.normalized(Array(text.utf8)) == plain)
  }

  @Test func `a line that was added to a file with other line ends is a line`() throws {
    #expect(
      try TextFile.normalized(Array("# old\rport 1\rtimeout 5\n".utf8)) == Array("# old\nport 1\ntimeout 5\n".utf8))
  }

  @Test func `text that cannot be read is refused with the cause`() {
    func reason(_ bytes: [UInt8]) -> String? {
      do {
        _ = try TextFile.normalized(bytes)
        return nil
      } catch {
        return error.description
      }
    }
    #expect(reason([0xFF, 0xFE, 0, 0, 0x61, 0, 0, 0])?.contains("UTF-32") == true)
    // Half a unit, and half a character.
    #expect(reason([0xFF, 0xFE] + utf16(plain, isBigEndian: false).dropLast())?.contains("UTF-16") == true)
    #expect(reason([0xFF, 0xFE, 0, 0xD8])?.contains("UTF-16") == true)
    // PowerShell appends text in another encoding.
    #expect(
      reason(plain + utf16(Array("port 2".utf8), isBigEndian: false))?.hasPrefix("line 4 contains a zero byte") == true)
    #expect(reason([]) == nil)
  }
}
