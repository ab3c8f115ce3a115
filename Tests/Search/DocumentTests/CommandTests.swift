import Foundation
import Testing

@testable import TernDocuments
@testable import TernEngine

/// The expected replies are those of RedisJSON 2.8.3, except for Tern's limits, overflow, and the order after a
/// removal.
struct CommandTests {
  private let test: DocumentEngine = DocumentEngine()

  @Test func `values are set, merged, read and deleted`() {
    test.expect([
      "JSON.SET d $.a 1": "ERR new objects must be created at the root", "JSON.SET d $ 1 XX": "nil",
      #"JSON.SET d $ {"a":1,"b":{"a":2},"c":[3,4]} NX"#: "OK", "JSON.SET d $.a 5 NX": "nil",
      "JSON.SET d $.n 5 XX": "nil",
      "JSON.SET d .n 5": "OK", "JSON.SET d $.no.such 1": "nil", "JSON.SET d $.c[2] 1": "ERR array index out of range",
      "JSON.SET d $..x 1": "Err wrong static path", "JSON.SET d $..a 0": "OK", "JSON.GET d $..a": "[0,0]",
      "JSON.GET d c[-1]": "4",
      "JSON.GET d .x": "ERR Path '$.x' does not exist", "JSON.GET d .n $.x": #"{".n":[5],"$.x":[]}"#,
      "JSON.GET d INDENT - NEWLINE / SPACE _ $.b": #"[/-{/--"a":_0/-}/]"#, "JSON.MGET d none .n": "[5, nil]",
      "JSON.MGET d $.c[*]": "[[3,4]]",
      #"JSON.MERGE d $ {"a":null,"b":{"z":{"y":null}}}"#: "OK",
      "JSON.GET d $": #"[{"b":{"a":0,"z":{}},"c":[3,4],"n":5}]"#,
      "JSON.RESP d .b": "[{, a, 0, z, [{]]", "JSON.TYPE d $.*": "[object, array, integer]",
      "JSON.OBJKEYS d": "[b, c, n]",
      "JSON.OBJLEN d $.*": "[2, nil, nil]", "JSON.DEL d $.c[0,0]": "1", "JSON.CLEAR d $.*": "3", "JSON.DEL d $..*": "3",
      "JSON.GET d": "{}",
      "TYPE d": "ReJSON-RL", "JSON.FORGET d": "1", "EXISTS d": "0", "SET s v": "OK",
      "JSON.SET s $ 1": "Existing key has wrong Redis type",
    ])
  }

  @Test func `scalars and arrays are changed in place`() {
    test.expect([
      #"JSON.SET d $ {"i":1,"s":"a\n","t":true,"l":[1,2.0]}"#: "OK", "JSON.NUMINCRBY d $.* 2": "[3,null,null,null]",
      "JSON.NUMPOWBY d .i 40": "12157665459056928801", "JSON.NUMMULTBY d .i 2": "ERR numeric overflow",
      "JSON.NUMMULTBY d .i 0.0": "0.0",
      "JSON.NUMPOWBY d .i -1": "ERR result is not a number", #"JSON.STRAPPEND d $.s "\u00e9""#: "[4]",
      "JSON.STRLEN d .s": "4",
      "JSON.TOGGLE d .t": "false", "JSON.ARRAPPEND d $.l 3 [4]": "[4]", "JSON.ARRINSERT d .l -4 0": "5",
      "JSON.ARRINSERT d .l 6 0": "ERR index out of bounds", "JSON.ARRINDEX d .l 2": "-1", "JSON.ARRINDEX d .l 2.0": "2",
      "JSON.ARRPOP d .l": "[4]", "JSON.ARRTRIM d $.l 1 -2": "[2]", "JSON.ARRLEN d $.*": "[nil, nil, nil, 2]",
      "JSON.ARRPOP d .l -9223372036854775808": "1", "JSON.GET d": #"{"i":0.0,"s":"a\né","t":false,"l":[2.0]}"#,
    ])
    test.ask("HELLO 3")
    test.expect(["JSON.NUMINCRBY d .i 1.5": "[1.5]", "JSON.TYPE d $.i": "[[number]]"])
  }

  @Test func `a command that fails changes nothing and is not logged`() {
    let list: String = "[" + repeated("1,", 3000) + "1e308]"
    test.expect(["JSON.MSET a $ \(list) b $ {} b $.x [] b $.x [1]": "OK", "JSON.GET b": #"{"x":[1]}"#])
    test.engine.log.isActive = true
    let before: Int = test.settledBytes
    test.expect([
      "JSON.NUMMULTBY a $[*] 2": "ERR result is not a number",
      "JSON.MSET a $[5] \(list) c $ \(list) a $ [] a $[0] 1": "ERR array index out of range", "JSON.GET a": list,
      "EXISTS c": "0",
    ])
    #expect(test.settledBytes == before && test.engine.log.endOffset == 0)
  }

  @Test func `limits give an error`() {
    let deep: String = repeated("[", 127) + repeated("]", 127)
    test.expect([
      "JSON.SET d $ [\(deep)]": "recursion limit exceeded at line 1 column 128", "JSON.SET d $ \(deep)": "OK",
      "JSON.SET d $[0] \(deep)": "ERR the document would be nested more than 127 levels deep",
      "JSON.DEL d $..*..*..*..*": "ERR the path is too expensive: it needs more than 1001016 steps in this document",
      "JSON.GET d $..[?$..[?$..x]]": "ERR the path is too expensive: its filters descend too deep",
      "JSON.GET d $[?\(repeated("(", 99))": "ERR the path has more than 32 levels of nested expressions",
      "JSON.GET d $\(repeated(".a", 40_000))": "ERR the path is longer than 65536 bytes",
      "JSON.GET d $[?@=~'(a{999}){999}']": PatternCompiler.tooLarge.line, "JSON.GET d": deep,
      "JSON.SET d $ [\"\(repeated("a", 100_000))\"]": "OK",
      "JSON.SET d $[\(repeated("0,", 6000))0] \"\(repeated("b", 100_000))\"":
        "ERR the document would be larger than 512 MB",
      "JSON.GET d $[\(repeated("0,", 6000))0]":
        "ERR the result is too large: more than 68708928 bytes for this document",
    ])
  }

  @Test func `insertions that multiply are refused`() {
    test.expect([
      "JSON.SET d $ [\(repeated("[],", 4000))[]]": "OK",
      "JSON.ARRAPPEND d $[*] \(repeated("1 ", 3000))":
        "ERR the command would insert too many values at too many matches",
    ])
  }

  @Test func `the deepest documents and paths fit into a small stack`() async {
    await withCheckedContinuation { (done: CheckedContinuation<Void, Never>) in
      let thread: Thread = Thread {
        let test: DocumentEngine = DocumentEngine()
        let deep: String = repeated(#"{"a":"#, 127) + "\"\(repeated("x", 3000))\"" + repeated("}", 127)
        test.expect([
          "JSON.SET d $ {}": "OK", "JSON.MERGE d $ \(deep)": "OK", "JSON.SET d $ \(deep)": "OK",
          "JSON.OBJLEN d $..[?$==$].x": "[]",
        ])
        test.expect(["JSON.GET d $\(repeated(".a", 126))[?$\(repeated(".a", 12))[?$==$]].x": "[]"])
        test.expect(["JSON.STRAPPEND d \(repeated(".a", 127)) \"y\"": "3001"])
        done.resume()
      }
      thread.stackSize = 512 << 10
      thread.start()
    }
  }

  @Test(arguments: [false, true])
  func `a change under a snapshot copies only a few nodes`(isObject: Bool) {
    let children: String = (0..<30_000).map { isObject ? "\"k\($0)\":\($0)" : "\($0)" }.joined(separator: ",")
    test.send([
      "JSON.SET", "d", "$",
      "{\"s\":\"\(repeated("s", 300_000))\",\"c\":\(isObject ? "{\(children)}" : "[\(children)]")}",
    ])
    let changes: [String] =
      isObject
      ? ["SET d $.c.k777 0", "SET d $.c.new 0", "DEL d $.c.k20000", #"MERGE d $ {"c":{"k5":null}}"#, "MSET d $.c.k9 1"]
      : ["SET d $.c[777] 0", "ARRAPPEND d $.c 0", "ARRINSERT d $.c 9000 0", "ARRPOP d $.c 0", #"STRAPPEND d $.s "t""#]
    for change in changes {
      let (before, snapshot): (Int, Snapshot) = (test.settledBytes, test.engine.takeSnapshot())
      test.ask("JSON." + change)
      #expect((100..<16_000).contains(test.engine.usedBytes - before), "\(change)")
      test.engine.release(snapshot)
    }
    // Freeing takes more than the steps of one command.
    test.ask("DEL d")
    #expect(test.engine.usedBytes > 50_000 && test.settledBytes < 10_000)
  }

  @Test func `a small document takes its text and a header`() {
    test.send(["JSON.SET", "a", "$", "1"])
    let before: Int = test.settledBytes
    test.send(["JSON.SET", "doc:12345", "$", "\"\(repeated("x", 278))\""])
    #expect(test.settledBytes - before <= 344)
  }
}
