import TernEngine
import Testing

@testable import TernDrivers

@Suite struct ImportFileTests {
  private func rows(_ text: String, _ options: String...) throws -> [String] {
    var rest = Array(text.utf8)
    var file = try ImportFile(
      { exchange(&rest, with: []) }, again: nil, TransferOptions(["c", "-"] + options, isImport: true), fields: ["id", "fullName"])
    var rows: [String] = []
    while let row = try file.next() { rows.append("\(file.line) " + String(decoding: row, as: UTF8.self)) }
    return rows
  }

  @Test func `random tables keep their cells and line numbers, wherever the chunks end`() throws {
    for seed: UInt64 in 1...300 {
      var random = SplitMix64(seed: seed)
      func pick<Value>(_ values: [Value]) -> Value { values[Int.random(in: values.indices, using: &random)] }
      let (delimiter, ending) = (pick([",", ";", "\t"]), pick(["\n", "\r\n", "\r"]))
      var text = ""
      var expected: [(line: Int, cells: [RowScanner.Cell])] = []
      for _ in 0..<pick([1, 2, 6]) {
        let line = 1 + text.count(where: \.isNewline)
        let cells = (0..<pick([2, 3, 5])).map { _ in
          let cell = (0..<pick([0, 1, 2, 7])).map { _ in pick(["a", "é", " ", "\"", ",", ";", "\t", "\n", "\r", "\\"]) }.joined()
          return (
            text: cell, isQuoted: pick([true, false]) || cell.first == "\"" || cell.contains { $0.isNewline || "\($0)" == delimiter }
          )
        }
        text += cells.map { $0.isQuoted ? "\"\($0.text.replacing("\"", with: "\"\""))\"" : $0.text }.joined(separator: delimiter) + ending
        expected.append((line, cells.map { RowScanner.Cell(text: Array($0.text.utf8), isQuoted: $0.isQuoted) }))
      }
      var rest = ArraySlice(text.dropLast(pick([0, 1])).utf8)
      var scanner = RowScanner([]) { (0..<pick([1, 2, 9])).compactMap { _ in rest.popFirst() } }
      for (line, cells) in expected {
        let found = try scanner.nextRow(delimiter: Array(delimiter.utf8)[0])
        #expect(found == cells && scanner.line == line, "seed \(seed)")
      }
      #expect(try scanner.nextLine() == nil, "seed \(seed)")
    }
  }

  @Test func `the header of a spreadsheet is found below its title`() throws {
    let file = "\u{FEFF}Staff, by id;;\r\n;;\r\nID;Full Name;\r\n1;'=A1;\r\n;;\r\n\r\n2;;\r\n3;\"\"\r\n"
    #expect(try rows(file) == [#"4 {"ID":"1","Full Name":"=A1"}"#, #"7 {"ID":"2","Full Name":null}"#, #"8 {"ID":"3","Full Name":""}"#])
    #expect(try rows("id, x\n1, a") + rows("id,x\n1, a") == [#"2 {"id":"1","x":"a"}"#, #"2 {"id":"1","x":" a"}"#])
    #expect(try rows("id\n'=A1") == [#"2 {"id":"'=A1"}"#])
  }

  @Test(arguments: [
    ("id,x\n1,\"a\n\n", "line 2: a quote is never closed"), ("id,x\n1,\"a\"b", "line 2: column 2 has text after"),
    ("id,x\n1,a\n2", "line 3: the row has 1 columns"), ("id,x\n1,a,b", "line 2: column 3 has a value"), ("1,a", "the file has no header"),
    (#"{"x":"a\\nb"}"#, "line 1: the doubled backslashes are ambiguous"), ("Product,Kind\nx,a\nid,b\nz,c", "the file has no header"),
  ])
  func `a damaged file is refused with its line`(file: String, message: String) {
    #expect(#expect(throws: Malformed.self) { try rows(file) }?.description.hasPrefix(message) == true)
  }

  @Test(arguments: ["--ignroe", "--from", "--restore-too"])
  func `an unknown option is refused by its name`(option: String) {
    let error = #expect(throws: Malformed.self) { try TransferOptions(["c", "-", option, "x"], isImport: true) }
    #expect(error?.description == "'\(option)' is not an option of --import")
  }

  @Test func `directives are not unknown options`() throws {
    let words: [String] = ["--masteruser", "ada", "--tls-replication yes", "--include", "login.conf", "--restore-to", "10m ago"]
    let options = try TransferOptions(["c", "-"] + words, isImport: false)
    #expect(options.directives == words)
  }

  @Test(arguments: ["id,Größe\n1,2\n", "Größe,Höhe\n1,2\n"])
  func `a header in Latin-1 is refused with a hint at UTF-8`(text: String) throws {
    let options = try TransferOptions(["c", "-"], isImport: true)
    func openFile() throws {
      var rest: [UInt8] = text.unicodeScalars.map { UInt8(truncatingIfNeeded: $0.value) }
      _ = try ImportFile({ exchange(&rest, with: []) }, again: nil, options, fields: ["id", "größe"])
    }
    let error = #expect(throws: Malformed.self) { try openFile() }
    #expect(error?.description.hasSuffix("is not UTF-8: save the file in that encoding") == true)
  }

  @Test func `a later line shows whether COPY has doubled the backslashes`() throws {
    let first = #"{"x":"a\\nb"}"# + "\n"
    #expect(try rows(first + #"{"x":"\\"hi\\""}"#) == [#"1 {"x":"a\nb"}"#, #"2 {"x":"\"hi\""}"#])
    #expect(try rows(first + #"{"x":"C:\\data"}"#).first == #"1 {"x":"a\\nb"}"#)
    #expect(try rows(first, "--format", "copy") == [#"1 {"x":"a\nb"}"#])
  }

  @Test func `a column of JSON may have line breaks`() throws {
    #expect(try rows("{\"x\":{\n\"y\":\"}\"}\n}\n{}") == [#"1 {"x":{ "y":"}"} }"#, "4 {}"])
  }

  @Test func `exported text is never a formula, and a number stays one`() {
    let json = #"{"a":"=1","b":" +1","c":"\t@x","d":-1,"e":"\u002d1","f":"'=1","g":"'tis"}"#
    let row = CSVTable.row(of: Array(json.utf8), columns: "abcdefg".map(String.init))
    #expect(String(decoding: row, as: UTF8.self) == #""'=1","' +1","'\#t@x",-1,"'-1","''=1","'tis"\#n"#)
  }
}
