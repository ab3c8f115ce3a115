import TernEngine
import TernQueryLanguage

/// The parsers of search queries and of expressions. Their only finding is a trap.
enum SearchTargets {
  private static let examples: [[UInt8]] = [
    #"(@t:{a\-b|c*|"d"|$v} -@n:[(1.5 +inf] | @n>=2 ismissing(@m) @at:[10 54 1 km])=>[KNN 3 @v $v EF_RUNTIME $v AS d]"#,
    #"@f|g:(the x* *y %%z%% w'a?*' "p q")=>{$weight:2; $slop:1} ~@v:[VECTOR_RANGE 0.5 $v]=>{$YIELD_DISTANCE_AS: d}"#,
    "exists(@a) && (@a + 1) * -2 ^ 3 % 4 >= log(@b) || case(!@a, split(upper(@b), ',', ' '), geodistance(@b, 1, 2))",
    "format('%s %s', substr(timefmt(@a, '%c %V'), -9, 4), parsetime('2000-02-29 +01:00', '%F %z'))",
  ].map { Array($0.utf8) }

  static func run(_ mutator: inout Mutator) -> String? {
    let dialect: Int = 1 + mutator.below(2)
    mutator.mutated(examples[mutator.below(examples.count)], others: examples).withUnsafeBytes { text in
      _ = try? Query(parsing: text, dialect: dialect, parameters: [([118], [55])], stopWords: .standard)
      _ = try? Expression(parsing: text).evaluate([.number(951_827_696), .text(Array("10.1,54.3".utf8))])
    }
    return nil
  }
}
