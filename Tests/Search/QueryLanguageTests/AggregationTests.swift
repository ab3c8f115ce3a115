import TernEngine
import TernQueryLanguage
import TernWire
import TestSupport
import Testing

/// `t` and `u` are attributes, `n` is a sortable one, and `extra` is only a field.
private final class Hits: RowSource {
  static let names: [String] = ["t", "u", "n", "extra"]
  let rows: [[RowValue?]]
  var reads: [Int] = [0, 0, 0, 0]
  var count: Int { rows.count }
  var total: Int { count }
  let byteCount: Int = 0
  let computedNames: [[UInt8]] = []

  init(_ rows: [String] = ["x p 1 e", "x q 2 -", "x q 7 -", "Y,z p 0.5 -", "- p - -"]) {
    self.rows = rows.map {
      $0.split(separator: " ").map { $0 == "-" ? nil : Double($0).map { .number($0) } ?? .text(Array($0.utf8)) }
    }
  }

  func column(named name: [UInt8], isLoaded: Bool) -> (number: Int, isSortable: Bool)? {
    Self.names.prefix(isLoaded ? 4 : 3).firstIndex(of: string(name)).map { ($0, $0 == 2) }
  }

  func value(ofColumn column: Int, inRow row: Int) -> RowValue? {
    reads[column] += 1
    return rows[row][column]
  }

  func allValues(inRow row: Int) -> [(name: [UInt8], value: RowValue)] {
    zip(Self.names, rows[row]).compactMap { name, value in value.map { (bytes(name), $0) } }
  }
}

private func parse(_ steps: String) throws -> Aggregation {
  try bytes(steps).withUnsafeBytes { text in
    try text.split(separator: 32).map { ArgumentView(text.baseAddress! + $0.startIndex, $0.count) }
      .withUnsafeBufferPointer { arguments in
        var reader: ArgumentReader = ArgumentReader(arguments, from: 0)
        var aggregation: Aggregation = Aggregation()
        while try aggregation.parseStep(&reader) {}
        #expect(reader.isAtEnd)
        return aggregation
      }
  }
}

private func table(_ steps: String, _ hits: Hits = Hits(), bytesMax: Int = 64 << 20, _ limit: WorkLimit = WorkLimit())
  throws -> RowTable
{
  try parse(steps).run(hits, rowsMax: 500, bytesMax: bytesMax, limit).table(limit)
}

private func result(_ steps: String, _ hits: Hits = Hits(), bytesMax: Int = 64 << 20, _ limit: WorkLimit = WorkLimit())
  -> String
{
  outcome {
    let table: RowTable = try table(steps, hits, bytesMax: bytesMax, limit)
    return "\(table.total):"
      + table.rows.map { $0.map { " \(string($0.name))=\(show($0.value))" }.joined() + ";" }.joined()
  }
}

@Suite struct AggregationTests {
  @Test func `steps give Redis Stack's rows and errors`() {
    let cases: String = #"""
      LOAD 5 @t extra AS e none LIMIT 0 2  ->  5: t=x e=e; t=x;
      LOAD * APPLY upper(@extra) AS t LIMIT 0 1  ->  5: u=p n=1 extra=e t=E;
      SORTBY 2 @n DESC  ->  5: n=7; n=2; n=1; n=0.5;;
      SORTBY 4 @u DESC @n ASC MAX 3  ->  5: u=q n=2; u=q n=7; u=p n=0.5;
      LIMIT 1 1 SORTBY 1 @n  ->  5: n=1;
      SORTBY 1 @n FILTER exists(@n)&&@n>1 LIMIT 1 9223372036854775807  ->  2: n=7;
      FILTER exists(@n) LIMIT 0 0  ->  4:
      APPLY @n+1 APPLY @n*3 AS n LIMIT 1 1  ->  5: n=6 @n+1=3;
      GROUPBY 1 @t REDUCE COUNT 0 AS c SORTBY 1 @t  ->  3: t=null c=1; t=Y,z c=1; t=x c=3;
      GROUPBY 0 REDUCE COUNT 0 REDUCE SUM 1 @n  ->  1: __generated_aliascount=5 __generated_aliassumn=10.5;
      GROUPBY 1 @t REDUCE AVG 1 n AS a REDUCE STDDEV 1 n AS d REDUCE QUANTILE 2 n 0.5 AS q LIMIT 0 1  ->  3: t=x \#
      a=3.33333333333 d=3.21455025366 q=2;
      GROUPBY 1 @t REDUCE MIN 1 n AS a REDUCE MAX 1 n AS b REDUCE AVG 1 n AS c LIMIT 2 1  ->  3: t=null a=0 b=0 c=0;
      GROUPBY 0 REDUCE COUNT_DISTINCT 1 t AS c REDUCE TOLIST 1 u AS l REDUCE RANDOM_SAMPLE 2 n 9 AS s  ->  1: c=2 \#
      l=[p,q] s=[1,2,7,0.5];
      GROUPBY 0 REDUCE FIRST_VALUE 1 u AS a REDUCE FIRST_VALUE 4 u BY n DESC AS b REDUCE FIRST_VALUE 3 t BY n AS c  \#
      ->  1: a=p b=q c=Y,z;
      GROUPBY 1 @t REDUCE COUNT 0 AS c GROUPBY 1 @c REDUCE COUNT 0 AS d APPLY @d*2 AS e  ->  2: c=3 d=1 e=2; c=1 d=2 \#
      e=4;
      LOAD 1 t LIMIT 3 1 APPLY split(@t) AS a APPLY split('1,2') AS b GROUPBY 2 @a @b  ->  4: a=Y b=1; a=z b=1; a=Y \#
      b=2; a=z b=2;
      APPLY 1/0 AS a GROUPBY 1 @a REDUCE COUNT 0 AS c  ->  1: a=nan c=5;
      FILTER 0 GROUPBY 0 REDUCE COUNT 0  ->  0:
      APPLY @t AS e  ->  -Property `t` not loaded nor in pipeline
      GROUPBY 1 @u APPLY @n AS gone  ->  -Property `n` not loaded nor in pipeline
      SORTBY 1 @extra  ->  -Property `extra` not loaded nor in schema
      SORTBY 2 @n UP  ->  -MISSING ASC or DESC after sort field (UP)
      GROUPBY 1 u  ->  -Bad arguments for GROUPBY: Unknown property `u`. Did you mean `@u`?
      GROUPBY 1 @none  ->  -No such property `none`
      GROUPBY 1 @u REDUCE MEDIAN 1 @n  ->  -No such reducer: MEDIAN
      GROUPBY 1 @u REDUCE SUM 0  ->  -Missing arguments for SUM
      GROUPBY 0 REDUCE QUANTILE 2 @n 2  ->  -Percentage must be between 0.0 and 1.0
      """#
    for (steps, expected) in examples(cases) { #expect(result(steps) == expected, "\(steps)") }
  }

  @Test(arguments: testSeeds(1...5)) func `groups and pages agree with a plain computation`(seed: UInt64) {
    var random: SplitMix64 = SplitMix64(seed: seed)
    let rows: [(t: Int, n: Int)] = (0..<300).map { _ in
      (Int.random(in: 0..<40, using: &random), Int.random(in: -9...50, using: &random))
    }
    let hits: Hits = Hits(rows.enumerated().map { "\($1.t) - \($1.n) \($0)" })
    let (offset, count): (Int, Int) = (Int.random(in: 0..<9, using: &random), Int.random(in: 1..<20, using: &random))

    let page = rows.indices.sorted { (rows[$0].n, $0) > (rows[$1].n, $1) }.dropFirst(offset).prefix(count)
    let sorted: String = page.map { " extra=\($0) n=\(rows[$0].n);" }.joined()
    #expect(result("LOAD 1 extra SORTBY 2 @n DESC LIMIT \(offset) \(count)", hits) == "300:" + sorted)
    #expect(hits.reads[3] == count)

    let groups: [Int: [Int]] = Dictionary(grouping: rows.filter { $0.n > offset }, by: \.t).mapValues { $0.map(\.n) }
    let lines: [String] = groups.keys.sorted().prefix(10).map { t in
      let values: [Int] = groups[t]!.sorted()
      return
        " t=\(t) s=\(values.reduce(0, +)) m=\(values[0]) d=\(Set(values).count) q=\(values[(values.count - 1) / 2]);"
    }
    let reducers: String =
      "REDUCE SUM 1 n AS s REDUCE MIN 1 n AS m REDUCE COUNT_DISTINCTISH 1 n AS d REDUCE QUANTILE 2 n 0.5 AS q"
    #expect(
      result("FILTER @n>\(offset) GROUPBY 1 @t \(reducers) SORTBY 1 @t", hits) == "\(groups.count):" + lines.joined())
  }

  @Test func `time and memory are bounded, and rows stream where they can`() {
    let hits: Hits = Hits((0..<1000).map { "x p \($0) e" })
    let tooMuch: String = "-The aggregation needs more than 4000 bytes of memory"
    #expect(result("SORTBY 2 @n DESC MAX 1", hits, bytesMax: 4000) == "1000: n=999;")
    #expect(result("GROUPBY 0 REDUCE MAX 1 n AS m", hits, bytesMax: 4000) == "1: m=999;")
    for steps in ["LOAD *", "SORTBY 1 @n LIMIT 900 1", "GROUPBY 1 @n LIMIT 0 0", "GROUPBY 0 REDUCE COUNT_DISTINCT 1 n"]
    {
      #expect(result(steps, hits, bytesMax: 4000) == tooMuch)
    }
    #expect(result("LOAD 1 n", hits) == "-The aggregation has more than 500 rows: add a LIMIT")
    #expect(result("GROUPBY 0", hits, WorkLimit { _ in true }) == "-Timeout limit was reached")
    let doubling: String = "LOAD 1 t" + String(repeating: " APPLY format('%s%s',@t,@t) AS t", count: 60)
    #expect(result(doubling) == "-An expression has processed more than 16777216 bytes for one row")
    #expect(
      result(String(repeating: "FILTER 1 ", count: 1025)) == "-The aggregation has more than 1024 steps and fields")
  }

  @Test func `a table is written in both protocols`() throws {
    let table: RowTable = try table("LOAD 1 n LIMIT 3 1")
    #expect(written(table.write) == "*2 :5 *2 $1 n $3 0.5")
    let row: String = "%2 +extra_attributes %1 $1 n $3 0.5 +values *0"
    #expect(
      written(isRESP3: true, table.write)
        == "%5 +attributes *0 +total_results :5 +format +STRING +results *1 \(row) +warning *0")
  }

  @Test func `a cursor pages, belongs to its user, and expires`() throws {
    let cursors: Cursors = Cursors(countMax: 2)
    let options: CursorOptions = try #require(try parse("WITHCURSOR COUNT 1 MAXIDLE 100").cursor)
    let rows: Cursors.Rows = .pending(try parse("LOAD 1 u").run(Hits(), rowsMax: 500, WorkLimit()))
    func open(in cursors: Cursors, index: UInt8 = 1, seed: UInt64 = 1) -> Int64? {
      let owner: Cursors.Owner = Cursors.Owner(index: [index], prefixes: [], user: [7])
      let reply: String = written {
        try cursors.open(rows, options, for: owner, seed: seed, now: 0, WorkLimit(), reply: $0)
      }
      return Int64(reply.split(separator: ":").last!)
    }
    func read(_ id: Int64, count: Int? = nil, user: UInt8 = 7, now: Int64) -> String {
      written { try cursors.read(id, count: count, user: [user], now: now, reply: $0) }
    }
    let id: Int64 = try #require(open(in: cursors))
    #expect(read(id, user: 8, now: 0) == "-Cursor not found")
    #expect(!cursors.remove(id, user: nil))
    #expect(read(id, count: 2, now: 100) == "*2 *3 :5 *2 $1 u $1 q *2 $1 u $1 q :\(id)")
    #expect(read(id, now: 200) == "*2 *3 :5 *2 $1 u $1 p *2 $1 u $1 p :\(id)")
    #expect(read(id, now: 200) == "*2 *1 :5 :0")
    #expect(read(id, now: 200) == "-Cursor not found")

    let ids: [Int64] = [1, 2, 2].compactMap { open(in: cursors, index: $0) }
    #expect(Set(ids).count == 2)
    cursors.removeAll(of: [1])
    #expect(
      [cursors.count(of: [1], now: 100), cursors.count(of: nil, now: 100), cursors.count(of: nil, now: 101)] == [
        0, 1, 0,
      ])
    #expect(open(in: Cursors(), seed: 2) != id)
    #expect(open(in: Cursors(bytesMax: 100)) == nil)

    let limited: Cursors = Cursors()
    #expect(open(in: limited) != nil && open(in: limited, seed: 2) != nil)
    #expect(limited.limit(to: 300, snapshotBytes: 0) == 240 && open(in: limited, seed: 3) == nil)
    #expect(limited.limit(to: 300, snapshotBytes: 100) == 120)
  }
}
