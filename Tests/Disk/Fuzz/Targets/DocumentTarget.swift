import TernDocuments
import TernEngine

/// The parsers of JSON, JSONPath and its regular expressions.
package enum DocumentTarget {
  private static let document: [UInt8] = Array(
    #"""
    {"a":[1,-0,2.5e-7,0.30000000000000004,{"b":"k\u00e9\ud83d\udc26\n"}], \#
    "o":{"p":null,"p":true,"é":[[],{}]},"r":"(k|l)+.*"}
    """#
    .utf8)
  private static let paths: [[UInt8]] = [
    "$..a[-1,0:4:2,::-1].*", #".o["\u00e9"][0]"#, "$..[?@.b && !(@.x<=$.a[0] || length(@.b)!=4e0)]",
    "$[?count(@..*)>1&&value(@.p)==true]",
    #"$..[?@=~'(?i)^[^\\d-f]{1,3}(?:\p{L}|\b.)*?$']"#, "$..[?match(@,$.r)||search(@,'k')]",
  ].map { Array($0.utf8) }

  /// Canonical text must be valid and stay as it is, and each match must be a value.
  package static func run(_ mutator: inout Mutator) -> String? {
    func canonical(_ text: [UInt8]) -> [UInt8]? { text.withUnsafeBytes { JSONView.with(text: $0, Self.text) } }
    let mutated: [UInt8] = mutator.mutated(document, others: [document])
    let text: [UInt8] = canonical(mutated) ?? canonical(document) ?? []
    guard canonical(text) == text else { return "canonical JSON changes when it is read again" }
    let source: [UInt8] = mutator.mutated(paths[mutator.below(paths.count)], others: paths)
    guard let path: JSONPath = source.withUnsafeBytes({ try? JSONPath($0) }) else { return nil }
    var matches: [[UInt8]] = []
    _ = text.withUnsafeBytes {
      JSONView.with(text: $0) { document in
        try? path.forEachMatch(in: document) {
          matches.append(Self.text($0))
          return true
        }
      }
    }
    if path.isSingular, matches.count > 1 { return "a singular path has \(matches.count) matches" }
    return matches.allSatisfy { canonical($0) == $0 } ? nil : "a match is not canonical JSON"
  }

  private static func text(_ value: JSONView) -> [UInt8] {
    var text: [UInt8] = []
    value.appendText(to: &text)
    return text
  }
}
