import Testing

/// cjson, cmsgpack, struct and bit. The answers are those of redis-server.
struct DataLibraryTests {
  private func check(_ cases: [(String, String)]) throws {
    var machine = try Machine()
    for (program, expected) in cases {
      let actual = machine.run("local function show(...) print(...) end \(program)")
      #expect(actual == expected + (expected.hasPrefix("stdin") ? "" : "\n"), "\(program)")
    }
  }

  @Test func `cjson writes as the C library does`() throws {
    try check([
      (
        "show(cjson.encode('text'), cjson.encode(5), cjson.encode(true), cjson.encode(nil), cjson.encode(cjson.null))",
        "\"text\"\t5\ttrue\tnull\tnull"
      ),
      (
        "show(cjson.encode({0.1, 1/3, 1e15, 1e100, -0.5, 100, 2^53}))",
        "[0.1,0.33333333333333,1e+15,1e+100,-0.5,100,9.007199254741e+15]"
      ),
      (
        "show(cjson.encode({}), cjson.encode({{}, {}}), cjson.encode({1, nil, 3}), cjson.encode({[5] = 'five'}))",
        "{}\t[{},{}]\t[1,null,3]\t[null,null,null,null,\"five\"]"
      ),
      ("show(cjson.encode({[1]=1,[2]=2,[3]=3,x=5,[2.5]=1}))", #"{"2":2,"2.5":1,"3":3,"1":1,"x":5}"#),
      ("show(cjson.encode('q\" b\\\\ s/ \\n\\r\\t\\b\\0\\31\\127'))", #""q\" b\\ s\/ \n\r\t\b\u0000\u001f\u007f""#),
      ("cjson.encode({[1] = 1, [11] = 1})", "stdin:1: Cannot serialise table: excessively sparse array"),
      ("cjson.encode({f = print})", "stdin:1: Cannot serialise function: type not supported"),
      ("cjson.encode({[true] = 1})", "stdin:1: Cannot serialise boolean: table key must be a number or string"),
      ("cjson.encode(1/0)", "stdin:1: Cannot serialise number: must not be NaN or Inf"),
      ("cjson.encode()", "stdin:1: bad argument #1 to 'encode' (expected 1 argument)"),
      ("local t = {} t.self = t cjson.encode(t)", "stdin:1: Cannot serialise, excessive nesting (1001)"),
      (
        "cjson.encode_invalid_numbers('null') show(cjson.encode({1/0, 0/0})) cjson.encode_invalid_numbers(false)",
        "[null,null]"
      ),
      (
        """
        show(cjson.encode_sparse_array()) show(cjson.encode_number_precision(3), cjson.encode(1/3), \
        cjson.encode_number_precision(14))
        """,
        "false\t2\t10\n3\t0.333\t14"
      ),
      (
        "cjson.encode_number_precision(99)",
        "stdin:1: bad argument #1 to 'encode_number_precision' (expected integer between 1 and 14)"
      ),
    ])
  }

  @Test func `what cjson new returns has settings of its own`() throws {
    try check([
      (
        """
        local a, b = cjson.new(), cjson.new() a.encode_number_precision(3) b.encode_invalid_numbers('null')
        show(a.encode(1/3), b.encode({1/3, 0/0}), cjson.encode(1/3), pcall(a.encode, 0/0))
        """, "0.333\t[0.33333333333333,null]\t0.33333333333333\tfalse\tCannot serialise number: must not be NaN or Inf"
      ),
      (
        """
        local a = cjson.new() show(a.encode_max_depth(5), a.encode_max_depth(), cjson.encode_max_depth(), a.null \
        == cjson.null)
        """,
        "5\t5\t1000\ttrue"
      ),
    ])
  }

  @Test func `cjson reads as the C library does`() throws {
    try check([
      (
        """
        local t = cjson.decode('{\"a\": {\"b\": [10, 20.5, \"x\", true, null]}}').a.b show(#t, t[1], t[2], t[3], \
        t[4], t[5] == cjson.null)
        """,
        "5\t10\t20.5\tx\ttrue\ttrue"
      ),
      (#"show(cjson.decode('"\\u00e9\\n\\"\\/\\\\ \\ud83d\\ude00"'))"#, "é\n\"/\\ 😀"),
      (
        """
        show(cjson.decode('01'), cjson.decode('+1'), cjson.decode('0x10'), cjson.decode('Infinity'), \
        cjson.decode('-1.5e3 '), #cjson.decode('[]'))
        """,
        "1\t1\t16\tinf\t-1500\t0"
      ),
      ("cjson.decode('')", "stdin:1: Expected value but found T_END at character 1"),
      ("cjson.decode('{')", "stdin:1: Expected object key string but found T_END at character 2"),
      ("cjson.decode('[1, 2')", "stdin:1: Expected comma or array end but found T_END at character 6"),
      ("cjson.decode('[1, ]')", "stdin:1: Expected value but found T_ARR_END at character 5"),
      ("cjson.decode('{\"a\" 1}')", "stdin:1: Expected colon but found T_NUMBER at character 6"),
      ("cjson.decode('[1] x')", "stdin:1: Expected the end but found invalid token at character 5"),
      ("cjson.decode('\"open')", "stdin:1: Expected value but found unexpected end of string at character 6"),
      ("cjson.decode('\"\\\\x41\"')", "stdin:1: Expected value but found invalid escape code at character 2"),
      ("cjson.decode('-')", "stdin:1: Expected value but found invalid number at character 1"),
      ("cjson.decode(('['):rep(1001))", "stdin:1: Found too many nested data structures (1001) at character 1001"),
    ])
  }

  @Test func `cmsgpack packs by the smallest form, and reads it back`() throws {
    try check([
      (
        """
        local function hex(s) return (s:gsub('.', function(c) return ('%02x'):format(c:byte()) end)) end \
        show(hex(cmsgpack.pack(127, 128, 256, 65536, 2^32, -1, -33, -129, -32769, -2^31 - 1, 0.5, 0.1, true, nil, \
        'a')))
        """,
        """
        7fcc80cd0100ce00010000cf0000000100000000ffd0dfd1ff7fd2ffff7fffd3ffffffff7fffffff\
        ca3f000000cb3fb999999999999ac3c0a161
        """
      ),
      (
        """
        show(cmsgpack.pack({}) == '\\144', cmsgpack.pack({1, nil, 3}) == '\\130\\1\\1\\3\\3', cmsgpack.pack({a = \
        1}) == '\\129\\161a\\1')
        """,
        "true\ttrue\ttrue"
      ),
      (
        """
        local t = cmsgpack.unpack(cmsgpack.pack({1, 'two', {three = 3}, -4.5, {-1, -200, -40000, 1e10}})) show(#t, \
        t[2], t[3].three, t[4], unpack(t[5]))
        """,
        "5\ttwo\t3\t-4.5\t-1\t-200\t-40000\t10000000000"
      ),
      (
        """
        show(cmsgpack.unpack_one('\\1\\2\\3')) show(cmsgpack.unpack_one('\\1\\2\\3', 2)) \
        show(cmsgpack.unpack_limit('\\1\\2\\3', 2))
        """,
        "1\t1\n-1\t3\n2\t1\t2"
      ),
      ("cmsgpack.unpack('\\147\\1')", "stdin:1: Missing bytes in input."),
      ("cmsgpack.unpack('\\193')", "stdin:1: Bad data format in input."),
      ("cmsgpack.pack()", "stdin:1: bad argument #0 to 'pack' (MessagePack pack needs input.)"),
      ("cmsgpack.unpack_one('abc', 9)", "stdin:1: Start offset 9 greater than input length 3."),
      ("show(type(cmsgpack.unpack(('\\145'):rep(1e6) .. '\\1')))", "table"),
    ])
  }

  @Test func `struct packs and unpacks C's structures`() throws {
    try check([
      (
        """
        show(struct.pack('>HIL', 1, 2, 3) == '\\0\\1\\0\\0\\0\\2\\0\\0\\0\\0\\0\\0\\0\\3', struct.pack('<i3', -3) \
        == '\\253\\255\\255', struct.pack('>!4BI', 1, 2) == '\\1\\0\\0\\0\\0\\0\\0\\2')
        """,
        "true\ttrue\ttrue"
      ),
      (
        "show(struct.unpack('>HbBc0sd', struct.pack('>HbBc0sd', 258, -1, 3, 'abc', 'text', 0.1)))",
        "258\t-1\tabc\ttext\t0.1\t21"
      ),
      (
        """
        show(struct.size('b'), struct.size('H'), struct.size('L'), struct.size('i3'), struct.size('!BI'), \
        struct.unpack('>i12', struct.pack('>i12', -5)))
        """,
        "1\t2\t8\t3\t8\t-5\t13"
      ),
      ("struct.pack('y', 1)", "stdin:1: bad argument #1 to 'pack' (invalid format option 'y')"),
      ("struct.pack('H')", "stdin:1: bad argument #2 to 'pack' (number expected, got nil)"),
      ("struct.pack('c10', 'short')", "stdin:1: bad argument #3 to 'pack' (string too short)"),
      ("struct.unpack('>I', 'ab')", "stdin:1: bad argument #2 to 'unpack' (data string too short)"),
      ("struct.unpack('s', 'no end')", "stdin:1: unfinished string in data"),
      ("struct.pack('!3B', 1)", "stdin:1: alignment 3 is not a power of 2"),
      ("struct.pack('i33', 1)", "stdin:1: integral size 33 is larger than limit of 32"),
    ])
  }

  @Test func `bit works on 32 bits`() throws {
    try check([
      (
        """
        show(bit.band(12, 10), bit.bor(1, 2, 4, 8), bit.bxor(12, 10), bit.bnot(0), bit.lshift(1, 31), \
        bit.lshift(1, 32), bit.rshift(-1, 28), bit.arshift(-16, 2))
        """,
        "8\t15\t6\t-1\t-2147483648\t1\t15\t-4"
      ),
      (
        """
        show(bit.rol(0x12345678, 12), bit.ror(0x12345678, 12), bit.bswap(0x12345678), bit.tobit(2^32 + 5), \
        bit.tobit(1.5), bit.rol(5, 0))
        """,
        "1164411171\t1736516421\t2018915346\t5\t2\t5"
      ),
      ("show(bit.tohex(255), bit.tohex(255, 4), bit.tohex(-1, -8), bit.tohex(255, 0))", "000000ff\t00ff\tFFFFFFFF\t"),
      ("bit.band()", "stdin:1: bad argument #1 to 'band' (number expected, got no value)"),
    ])
  }
}
