import TernEngine

/// The parameters of typed commands, the expressions that encode them, and the types that some of them need.
struct TypedCommandOptions {
  struct Parameter {
    /// Without backticks.
    var name: String
    var type: String
    /// ` = nil`, or nothing.
    var defaultValue = ""
    var hidesLabel = false
    /// The part that a structure stores.
    var stored: String
    var isConverted = false

    var escaped: String { TypedCommandOptions.escaped(name) }
    var declaration: String { "\(hidesLabel ? "_ " : "")\(escaped): \(type)\(defaultValue)" }
    var label: String { hidesLabel ? "_:" : "\(name):" }
    /// The parameter as an argument of another function with the same parameters.
    var passed: String { hidesLabel ? escaped : "\(name): \(escaped)" }
  }

  /// The definitions, by command.
  private var definitions: [(command: [String], types: [(name: String, text: String)])] = []
  private var command: [String] { definitions.last?.command ?? [] }
  private var namespace: String { command.joined(separator: ".") }
  /// The current command's name as Redis writes it, such as `XGROUP CREATE`.
  private var commandName: String { command.joined(separator: " ") }
  /// `SET.`, before the names of a command's types.
  private var prefix: String { command.joined().filter(\.isLetter) + "." }

  mutating func begin(_ command: [String]) { definitions.append((command, [])) }

  var text: String {
    definitions.filter { !$0.types.isEmpty }.map { command, types in
      """

      /// The types of the options that the command `\(command.joined(separator: " "))` takes.
      public enum \(command.joined().filter(\.isLetter)) {
      \(types.map(\.text).joined(separator: "\n\n"))
      }

      """
    }.joined()
  }

  // MARK: parameters

  /// - Returns: the parameters, and the calls that add them to a `KeyspaceRequest`.
  mutating func lower(_ arguments: [CommandArgument], isMethod: Bool = true) -> (
    parameters: [Parameter], encoding: String
  ) {
    var parameters: [Parameter] = []
    var encoding = ""
    var used: [String: Int] = [:]
    for (i, var argument) in arguments.enumerated() {
      let word = argument.token.flatMap { "\($0)".isEmpty ? nil : "\"\($0)\"" }
      if TypedCommandWriter.counts.contains("\(argument.name)"), i + 1 < arguments.count,
        arguments[i + 1].isMultiple
      {
        let counted = Self.escaped(TypedCommandWriter.label(arguments[i + 1], namespace))
        encoding += ".value(\(counted).count\(word.map { ", after: \($0)" } ?? ""))"
        continue
      }
      if argument.isWord, !argument.isOptional {
        if let word { encoding += ".word(\(word))" }
        continue
      }
      var name = TypedCommandWriter.label(argument, namespace)
      used[name, default: 0] += 1
      if let count = used[name], count > 1 { name += "\(count)" }
      let fallback: String? = ModuleCommands.defaultValue(of: argument, namespace)
      if fallback != nil { argument.isOptional = false }
      var parameter = self.parameter(argument, name)
      if let fallback { parameter.defaultValue = " = " + fallback }
      if case .key = argument.type, isMethod, name == "key", !argument.isMultiple { parameter.hidesLabel = true }
      parameters.append(parameter)
      encoding += Self.encoding(argument, parameter.escaped)
    }
    return (parameters, encoding)
  }

  private mutating func parameter(_ argument: CommandArgument, _ name: String) -> Parameter {
    if argument.isWord { return Parameter(name: name, type: "Bool", defaultValue: " = false", stored: "Bool") }
    let type = type(of: argument)
    let concrete = type ?? "Bytes"
    if argument.isOptional {
      let full = argument.isMultiple ? "[\(concrete)]" : "\(concrete)?"
      return Parameter(name: name, type: full, defaultValue: argument.isMultiple ? " = []" : " = nil", stored: full)
    }
    func full(_ one: String) -> String { argument.isMultiple ? "[\(one)]" : one }
    return Parameter(
      name: name, type: full(type ?? "some KeyspaceBytes"), stored: full(concrete), isConverted: type == nil)
  }

  /// Nil: any bytes.
  private mutating func type(of argument: CommandArgument) -> String? {
    switch argument.type {
    case .key, .string, .pattern: return nil
    // Redis's own table calls what ZINCRBY adds an integer; it takes any number.
    case .integer: return namespace == "ZINCRBY" ? "Double" : "Int"
    case .double: return "Double"
    case .unixTime: return "Date"
    case .pureToken: return "Bool"
    case .oneOf(let options): return prefix + keep(nameOfType(argument), definition(ofChoice: options))
    case .block(let parts): return prefix + keep(nameOfType(argument), definition(ofStruct: parts))
    }
  }

  /// The calls that add an argument to a `KeyspaceRequest`.
  private static func encoding(_ argument: CommandArgument, _ name: String) -> String {
    let word = argument.token.flatMap { "\($0)".isEmpty ? nil : "\"\($0)\"" }
    let after = word.map { ", after: \($0)" } ?? ""
    switch argument.type {
    case .pureToken: return word.map { ".word(\($0), if: \(name))" } ?? ""
    case .integer where name == "cursor": return ".cursor(cursor)"
    case .unixTime: return ".time(\(name)\(after), inMilliseconds: \("\(argument.name)".contains("milliseconds")))"
    case _ where argument.isMultiple && argument.isTokenRepeated:
      return ".parts(\(name)\(word.map { ", eachAfter: \($0)" } ?? ""))"
    case _ where argument.isMultiple && argument.isOptional: return ".parts(\(name)\(after))"
    case .oneOf, .block:
      return argument.isMultiple ? "\(word.map { ".word(\($0))" } ?? "").parts(\(name))" : ".part(\(name)\(after))"
    default:
      if argument.isMultiple { return "\(word.map { ".word(\($0))" } ?? "").values(\(name))" }
      return argument.isOptional ? ".part(\(name)\(after))" : ".value(\(name)\(after))"
    }
  }

  // MARK: definitions

  private func nameOfType(_ argument: CommandArgument) -> String {
    if "\(argument.name)" == "vertex" { return "Vertex" }
    return TypedCommandWriter.capitalized(TypedCommandWriter.label(argument, namespace, plural: false))
  }

  /// Adds a definition under an unused name, and returns the name. `@@` in the definition stands for the name.
  private mutating func keep(_ name: String, _ definition: String) -> String {
    var candidate = name
    var number = 1
    while let taken = definitions[definitions.count - 1].types.first(where: { $0.name == candidate }) {
      if taken.text == definition.replacing("@@", with: candidate) { return candidate }
      number += 1
      candidate = name + "\(number)"
    }
    definitions[definitions.count - 1].types.append((candidate, definition.replacing("@@", with: candidate)))
    return candidate
  }

  /// A structure with static members, because a new case of a public enum would break programs.
  private mutating func definition(ofChoice options: [CommandArgument]) -> String {
    let choices: String = options.map(TypedCommandWriter.syntax).joined(separator: " | ")
    let head: String = "  /// A choice between these options of `\(commandName)`: `\(choices)`.\n  public struct @@: "
    return head + (options.allSatisfy(\.isWord) ? body(ofWords: options) : body(ofOptionsWithValues: options))
  }

  private func body(ofWords options: [CommandArgument]) -> String {
    let members: [String] = options.map { option in
      let word: String = option.token.map { "\($0)" } ?? ""
      let label: String = Self.escaped(TypedCommandWriter.label(option, namespace))
      return "\(comment(forOption: word))\n    public static let \(label) = Self(word: \"\(word)\")\n"
    }
    return "KeyspaceRequestWord, Hashable, Sendable {\n    package let word: String\n\(members.joined())  }"
  }

  private mutating func body(ofOptionsWithValues options: [CommandArgument]) -> String {
    var cases: [String] = []
    var members: [String] = []
    var branches: [String] = []
    for option in options {
      let label: String = Self.escaped(TypedCommandWriter.label(option, namespace))
      members.append(comment(forOption: TypedCommandWriter.syntax(option)))
      if option.isWord {
        cases.append(label)
        members.append("    public static let \(label) = Self(choice: .\(label))")
        branches.append("      case .\(label): request.word(\"\(option.token.map { "\($0)" } ?? "")\")")
        continue
      }
      let element: String = local(type(of: option) ?? "Bytes")
      let type: String = option.isMultiple ? "[\(element)]" : element
      cases.append("\(label)(\(type))")
      members.append("    public static func \(label)(_ value: \(type)) -> Self { Self(choice: .\(label)(value)) }")
      var plain = option
      plain.isOptional = false
      branches.append("      case .\(label)(let value): request\(Self.encoding(plain, "value"))")
    }
    return """
      KeyspaceRequestPart, Hashable, Sendable {
          private enum Choice: Hashable {
      \(cases.map { "      case " + $0 }.joined(separator: "\n"))
          }
          private let choice: Choice
      \(members.joined(separator: "\n"))

          package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest {
            switch choice {
      \(branches.joined(separator: "\n"))
            }
          }
        }
      """
  }

  private mutating func definition(ofStruct parts: [CommandArgument]) -> String {
    let (parameters, encoding) = lower(parts, isMethod: false)
    let syntax = parts.map(TypedCommandWriter.syntax).joined(separator: " ")
    var lines = [
      "  /// Arguments that `\(commandName)` takes together: `\(syntax)`.",
      "  public struct @@: KeyspaceRequestPart, Hashable, Sendable {",
    ]
    for (field, part) in zip(parameters, parts.filter(TypedCommandWriter.isField)) {
      lines.append(comment(forOption: TypedCommandWriter.syntax(part)))
      lines.append("    public var \(field.escaped): \(local(field.stored))")
    }
    lines.append("    /// Creates the arguments `\(syntax)` of `\(commandName)`.")
    lines.append("    public init(\(parameters.map { local($0.declaration) }.joined(separator: ", "))) {")
    for field in parameters {
      let value = field.escaped
      let bytes = field.stored == "[Bytes]" ? "\(value).map { Bytes($0) }" : "Bytes(\(value))"
      lines.append("      self.\(value) = \(field.isConverted ? bytes : value)")
    }
    lines.append("    }")
    lines.append(
      "    package func added(to request: consuming KeyspaceRequest) -> KeyspaceRequest { request\(encoding) }")
    lines.append("  }")
    return lines.joined(separator: "\n")
  }

  /// The documentation comment of a static member or a property: the option's meaning, and its syntax in Redis.
  private func comment(forOption syntax: String) -> String {
    guard let meaning: String = OptionMeanings.meaning(of: syntax, in: commandName) else {
      return "    /// The option `\(syntax)` of `\(commandName)`."
    }
    return "    /// \(meaning) This is `\(syntax)` in the syntax of `\(commandName)`."
  }

  /// A type's name as it is written beside the type.
  private func local(_ type: String) -> String { type.replacing(prefix, with: "") }

  private static let keywords: Set<String> = [
    "operator", "where", "in", "default", "is", "as", "init", "self", "func", "repeat",
  ]
  static func escaped(_ name: String) -> String { keywords.contains(name) ? "`\(name)`" : name }
}

extension CommandArgument {
  /// A word without a value.
  fileprivate var isWord: Bool { if case .pureToken = type { true } else { false } }
}
