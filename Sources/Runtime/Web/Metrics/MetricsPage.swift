/// A page in Prometheus's text format. Source: https://prometheus.io/docs/instrumenting/exposition_formats/
struct MetricsPage {
  typealias Labels = [(String, String)]

  private struct Family {
    var type: String
    var lines: [String] = []
  }

  private var families: [String: Family] = [:]
  private var order: [String] = []

  mutating func gauge(_ name: String, _ value: Double, _ labels: Labels = []) { add(name, "gauge", value, labels) }
  mutating func counter(_ name: String, _ value: Double, _ labels: Labels = []) { add(name, "counter", value, labels) }

  /// - Parameter suffix: of a line that belongs to the family but has a longer name: `_sum`
  mutating func add(_ name: String, _ type: String, _ value: Double, _ labels: Labels, suffix: String = "") {
    if families[name] == nil {
      families[name] = Family(type: type)
      order.append(name)
    }
    let text =
      labels.isEmpty ? "" : "{" + labels.map { "\($0.0)=\"\(Self.escaped($0.1))\"" }.joined(separator: ",") + "}"
    families[name]?.lines.append("redis_\(name)\(suffix)\(text) \(Self.text(value))")
  }

  private static func text(_ value: Double) -> String {
    if value.isNaN { return "NaN" }
    if value.isInfinite { return value < 0 ? "-Inf" : "+Inf" }
    return value == value.rounded() && value.magnitude < 1e15 ? "\(Int64(value))" : "\(value)"
  }

  private static func escaped(_ label: String) -> String {
    var text = ""
    for character in label.unicodeScalars {
      switch character {
      case "\\": text += "\\\\"
      case "\"": text += "\\\""
      case "\n": text += "\\n"
      default: text.unicodeScalars.append(character)
      }
    }
    return text
  }

  var text: String {
    order.map { name in
      let family = families[name]
      return "# TYPE redis_\(name) \(family?.type ?? "untyped")\n" + (family?.lines.map { $0 + "\n" }.joined() ?? "")
    }.joined()
  }
}
