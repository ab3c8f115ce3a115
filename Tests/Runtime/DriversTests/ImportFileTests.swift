import TernEngine
import Testing

@testable import TernDrivers

@Suite struct ImportFileTests {
  private static let fields = [
    DeclaredField(name: "id", typeName: "Int", isID: true), DeclaredField(name: "fullName"),
    DeclaredField(name: "pay", typeName: "Double?"), DeclaredField(name: "share", typeName: "Double?"),
    DeclaredField(name: "day", typeName: "Date?"),
  ]

  private func open(_ text: String, _ options: [String] = [], isPipe: Bool = false) throws -> any ImportRows {
    func source() -> ChunkSource {
      var rest = Array(text.utf8)[...]
      return {
        defer { rest = rest.dropFirst(1 << 16) }
        return Array(rest.prefix(1 << 16))
      }
    }
    let options = try TransferOptions(["c", "-"] + options, isImport: true)
    return try ImportFile.rows(of: source(), reopen: isPipe ? nil : { source() }, options: options, fields: Self.fields)
  }

  private func rows(_ text: String, _ options: String...) throws -> [String] { try rows(of: open(text, options)) }

  private func rows(of file: any ImportRows) throws -> [String] {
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
          let cell = (0..<pick([0, 1, 2, 7])).map { _ in pick(["a", "é", " ", "\"", ",", ";", "\t", "\n", "\r", "\\"]) }
            .joined()
          return (
            text: cell,
            isQuoted: pick([true, false]) || cell.first == "\""
              || cell.contains { $0.isNewline || "\($0)" == delimiter }
          )
        }
        text +=
          cells.map { $0.isQuoted ? "\"\($0.text.replacing("\"", with: "\"\""))\"" : $0.text }.joined(
            separator: delimiter) + ending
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
    #expect(
      try rows(file) == [
        #"4 {"ID":"1","Full Name":"=A1"}"#, #"7 {"ID":"2","Full Name":null}"#, #"8 {"ID":"3","Full Name":""}"#,
      ])
    #expect(try rows("id, x\n1, a") + rows("id,x\n1, a") == [#"2 {"id":"1","x":"a"}"#, #"2 {"id":"1","x":" a"}"#])
    #expect(try rows("id\n'=A1") == [#"2 {"id":"'=A1"}"#])
  }

  @Test(arguments: [
    ("id,x\n1,\"a\n\n", "line 2: a quote is never closed"), ("id,x\n1,\"a\"b", "line 2: column 2 has text after"),
    ("id,x\n1,a\n2", "line 3: the row has 1 columns"), ("id,x\n1,a,b", "line 2: column 3 has a value"),
    ("1,a", "the file has no header"),
    (#"{"x":"a\\nb"}"#, "line 1: the doubled backslashes are ambiguous"),
    ("Product,Kind\nx,a\nid,b\nz,c", "the file has no header"),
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
    let words: [String] = [
      "--masteruser", "ada", "--tls-replication yes", "--include", "login.conf", "--restore-to", "10m ago",
    ]
    let options = try TransferOptions(["c", "-"] + words, isImport: false)
    #expect(options.directives == words)
  }

  @Test(arguments: ["id,Größe\n1,2\n", "Größe,Höhe\n1,2\n"])
  func `a header in Latin-1 is refused with a hint at UTF-8`(text: String) throws {
    let options = try TransferOptions(["c", "-"], isImport: true)
    func openFile() throws {
      var rest: [UInt8] = text.unicodeScalars.map { UInt8(truncatingIfNeeded: $0.value) }
      let fields = ["id", "größe"].map { DeclaredField(name: $0) }
      _ = try ImportFile.rows(of: { exchange(&rest, with: []) }, reopen: nil, options: options, fields: fields)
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

  @Test func `a pipe can be read twice, also beyond the part that stays in memory`() throws {
    let bytes = (0..<200_000).map { UInt8($0 % 251) }
    var rest = bytes[...]
    let pipe = RecordedPipe({ (0..<999).compactMap { _ in rest.popFirst() } }, memoryBytesMax: 5000)
    func read(_ source: ChunkSource, atLeast count: Int = .max) throws -> [UInt8] {
      var all: [UInt8] = []
      while all.count < count, case let chunk = try source(), !chunk.isEmpty { all += chunk }
      return all
    }
    #expect(try bytes.starts(with: read(pipe.reader(), atLeast: 100_000)))
    pipe.stopRecording()
    #expect(try read(pipe.reader()) == bytes)
  }

  @Test func `a column of JSON may have line breaks`() throws {
    #expect(try rows("{\"x\":{\n\"y\":\"}\"}\n}\n{}") == [#"1 {"x":{ "y":"}"} }"#, "4 {}"])
  }

  @Test func `exported text is never a formula, and a number stays one`() {
    let json = #"{"a":"=1","b":" +1","c":"\t@x","d":-1,"e":"\u002d1","f":"'=1","g":"'tis"}"#
    let row = CSVWriter(columns: "abcdefg".map(String.init)).row(of: Array(json.utf8))
    #expect(String(decoding: row, as: UTF8.self) == #""'=1","' +1","'\#t'@x",-1,"'-1","''=1","'tis"\#n"#)
  }

  @Test func `no cell begins like a formula, wherever a spreadsheet splits a text`() {
    var random = SplitMix64(seed: 1)
    let parts = ["a", "=", "-", "@", "'", "\"", " ", ";", "\t", "\n", "\r", "\0", "\u{FF1D}"]
    for _ in 0..<5000 {
      let count = Int.random(in: 0...6, using: &random)
      let text = Array((0..<count).compactMap { _ in parts.randomElement(using: &random) }.joined().utf8)
      let guarded = FormulaGuard.adding(to: text)
      #expect(FormulaGuard.removing(from: guarded) == text)
      let cells = guarded.split(omittingEmptySubsequences: false) { ";\t\n\r".utf8.contains($0) }
      for (number, cell) in cells.enumerated() {
        let start = cell.first { $0 != .space && (number == 0 || $0 != .quote) }
        #expect(!"=-@\u{FF1D}".utf8.contains(start ?? 0), "\(String(decoding: guarded, as: UTF8.self))")
      }
    }
  }

  @Test func `guards are removed from an export that has lost its byte order mark, with a warning`() throws {
    let export = "\"id\",\"fullName\"\n1,\"'+49\"\n"
    let file = try open(export)
    #expect(try rows(of: file) == [#"2 {"id":"1","fullName":"+49"}"#])
    #expect(file.warnings.messages.first?.hasSuffix("was removed; --plain keeps it") == true)
    #expect(try rows(export, "--plain") == [#"2 {"id":"1","fullName":"'+49"}"#])
  }

  @Test(arguments: [
    ("id,pay\n1,1.234\n2,\"12,5\"", "NOTATION pay comma"), ("id;pay\n1;1,234\n2;1,234,567", "NOTATION pay point"),
    ("id,pay,share\n1,1.234,\"0,5\"", "NOTATION pay unknown"), ("id,pay\n1,1.234\n2,5", ""),
    ("id,day\n1,01/02/2026\n2,13/02/2026", "NOTATION day dmy"), ("id,day\n1,1-2-2026\n2,1-31-2026", "NOTATION day mdy"),
    ("id,fullName\n1,1.234\n2,\"12,5\"", ""),
  ])
  func `a later row explains an ambiguous cell before it is passed on`(text: String, rules: String) throws {
    let file = try open(text)
    _ = try file.next()
    #expect(file.rules.dropFirst(2).joined(separator: " ") == rules)
  }

  @Test func `a pipe is refused when it contradicts what was assumed`() throws {
    let text = "id,pay\n1,1.234\n" + String(repeating: "2,5\n", count: 100_000) + "3,\"12,5\"\n"
    let error = #expect(throws: Malformed.self) { try rows(of: open(text, isPipe: true)) }
    #expect(error?.description.hasPrefix("line 100003: pay has a decimal comma, but line 2 was read") == true)
  }

  @Test(arguments: [
    ("id;pay\n1;1,5\n2;2.5", "line 3: pay has a decimal point, but a decimal comma in line 2"),
    ("id,day\n1,13/01/2026\n2,01/13/2026", "line 3: day has the month first, but the day first in line 2"),
    ("id\tx\n1\ta\\nb", "line 2: its quotes or backslashes are ambiguous"),
    ("id\tx\n1\t\"a\"", "line 2: its quotes or backslashes are ambiguous"),
    ("id,x\n1,\\N", "line 2: x: '\\N' may mean NULL"), (",id\n0,1", "line 2: column 1 has a value, but no name"),
    ("id,x\n1,a\nx,id\nb,2", "line 3 is a header with another order"),
    ("id,fullName,pay\n1,a,5\n2,b,6\n,,11", "line 4 looks like a row of totals"),
    ("fullName;pay;share\na;1,5;1\nb;2,25;3\nGrand total;3,75;2", "line 4 looks like a row of totals"),
    ("[{\"id\":1},\n{\"id\":2}", "line 2: the array is never closed"),
    ("[{\"id\":1},\n2]", "line 2: expected an object"),
    ("[{}] x", "line 1: there is text after"), ("[{\"x\":\"}]", "line 1: the object is never closed"),
  ])
  func `a file with two meanings is refused with its line`(file: String, message: String) {
    let error = #expect(throws: Malformed.self) { try rows(file) }
    #expect(error?.description.hasPrefix(message) == true, "\(String(describing: error))")
  }

  @Test func `totals and repeated headers are left out and named, and records with a sum stay`() throws {
    let file = try open("fullName,pay\na,1\nb,2\nSum,3\nfullName,pay\nc,3\n", ["--totals", "skip"])
    #expect(try rows(of: file).map(\.first) == ["2", "3", "6"])
    #expect(file.warnings.messages.map { $0.prefix(7) } == ["line 4:", "line 5:"])
    #expect(try rows("fullName,pay\na,1\nb,2\n,3", "--totals", "keep").count == 3)
    #expect(try rows("id,fullName,pay\n1,a,1\n2,b,2\n3,,3").count == 3)
    #expect(try rows("fullName,pay\n\"a\",1\n\"b\",2\n,3").count == 3)
  }

  @Test func `the text format of COPY is told from other files with tabs`() throws {
    let copied = "id\tx\n1\t\"a\\nb\\\\\n2\t\\N\n3\t\n\\.\n"
    let expected = [#"2 {"id":"1","x":"\u0022a\u000ab\u005c"}"#, #"3 {"id":"2","x":null}"#, #"4 {"id":"3","x":""}"#]
    #expect(try rows(copied) == expected)
    #expect(try rows("id\tx\n1\tC:\\new\n2\tC:\\data").first == #"2 {"id":"1","x":"C:\u005cnew"}"#)
    #expect(try rows("id\tx\n1\t\\101\\x42", "--format", "copy") == [#"2 {"id":"1","x":"AB"}"#])
    #expect(try rows("id,x,y,z\n1,NULL,\"NULL\",", "--null", "NULL") == [#"2 {"id":"1","x":null,"y":"NULL","z":""}"#])
  }

  @Test(arguments: [
    ("a\tb", #"a\u0009b"#), ("a\nb", #"a\u000ab"#), ("a\n\nb", #"a\u000a\u000ab"#),
    ("a\nb\tc", #"a\u000ab\u0009c"#), ("a\"\"\tb", #"a\u0022\u0009b"#),
  ])
  func `quotes in a file with tabs may enclose tabs and line breaks`(text: String, json: String) throws {
    let found = try rows("id\tfullName\n1\t\"x\"\n2\t\"\(text)\"\n")
    #expect(found == [#"2 {"id":"1","fullName":"x"}"#, #"3 {"id":"2","fullName":"\#(json)"}"#])
  }

  @Test func `quotes that COPY may have written as text do not join two rows`() {
    let error = #expect(throws: Malformed.self) { try rows("id\tfullName\n1\t\"a\n2\tb\"\n") }
    #expect(error?.description.hasPrefix("line 2: its quotes or backslashes are ambiguous") == true)
  }

  @Test func `the objects of an array are rows, and an unnamed column can be dropped or named`() throws {
    let array = "[\n  {\n    \"x\": \"} \\\\\"\n  },\r\n{\"y\":{}}]\n[]"
    #expect(try rows(array) == [#"2 { "x": "} \\" }"#, #"5 {"y":{}}"#])
    #expect(try rows(",id\n0,1", "--ignore", "") == [#"2 {"id":"1"}"#])
    #expect(try rows(",fullName\n0,a", "--rename", "=id") == [#"2 {"":"0","fullName":"a"}"#])
  }

  @Test func `conditions are split, and a stray word is a mistake`() throws {
    let words = ["c", "-", "--where", "a>=1", "--where", "b PREFIX x y", "--where=c = "]
    let options = try TransferOptions(words, isImport: false)
    #expect(options.conditions == [["a", ">=", "1"], ["b", "PREFIX", "x y"], ["c", "=", ""]])
    let error = #expect(throws: Malformed.self) { try TransferOptions(["c", "-", "--restart", "yes"], isImport: true) }
    #expect(error?.description == "'yes' is neither an option nor the value of one")
  }
}
