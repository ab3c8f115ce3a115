/// Every public symbol must have a documentation comment.
enum DocumentationRules {
  /// The modules with the package's public symbols.
  static let folders: Set<String> = [
    "Tern", "TernServices", "TernHummingbird", "TernConsole", "TernJSON", "TernSearch", "TernTesting",
  ]

  private static let declarations: Set<String> = [
    "struct", "class", "enum", "protocol", "actor", "func", "var", "let", "init", "init?", "subscript", "typealias",
    "case",
    "associatedtype",
  ]
  private static let modifiers: Set<String> = [
    "static", "class", "final", "mutating", "nonmutating", "borrowing", "consuming", "override", "required",
    "convenience", "indirect",
    "isolated", "lazy", "weak", "unowned", "optional", "dynamic",
  ]

  /// The kind of scope that a brace opens.
  private enum Scope {
    /// Its cases are as public as the enum.
    case publicEnum
    /// So are its requirements.
    case publicProtocol
    /// Members need a `public` of their own, unless it has one itself.
    case type(isPublicExtension: Bool)
    /// Function bodies, closures and non-public declarations: nothing inside is public.
    case hidden
  }

  static func violations(in source: SourceText) -> [Violation] {
    guard folders.contains(source.folder) else { return [] }
    var found: [Violation] = []
    var scopes: [Scope] = []
    /// The scope of a declaration whose brace has not come yet.
    var pending: Scope?
    var parentheses = 0
    var isDocumented = false
    for line in source.lines {
      let text = line.text.drop { $0 == " " }
      if text.hasPrefix("///") {
        isDocumented = true
        continue
      }
      // Hidden symbols have no page.
      if text.hasPrefix("@"), text.contains("@_documentation(visibility: internal)") { isDocumented = true }
      // A compiler condition or an attribute may stand between a comment and its declaration.
      if text.hasPrefix("#") { continue }
      if parentheses == 0, !isInBody(scopes), let declaration = Declaration(line.code) {
        if declaration.isSeen(in: scopes.last.map(kind)), !isDocumented {
          found.append(Violation(path: source.path, line: line.number, reason: "no documentation: \(text.prefix(80))"))
        }
        pending = declaration.scope
        isDocumented = false
      } else if parentheses == 0, !(text.hasPrefix("@") && Declaration(line.code) == nil) {
        // The further lines of a wrapped attribute are within its parentheses, and so do not get here.
        isDocumented = false
      }
      for character in line.code {
        switch character {
        case "(", "[": parentheses += 1
        case ")", "]": parentheses -= 1
        case "{":
          scopes.append(pending ?? .hidden)
          pending = nil
        case "}": if !scopes.isEmpty { scopes.removeLast() }
        default: break
        }
      }
    }
    return found
  }

  private static func isInBody(_ scopes: [Scope]) -> Bool {
    if case .hidden? = scopes.last { return true }
    return false
  }

  private enum Kind { case publicEnum, publicProtocol, publicExtension, type }
  private static func kind(_ scope: Scope) -> Kind {
    switch scope {
    case .publicEnum: .publicEnum
    case .publicProtocol: .publicProtocol
    case .type(let isPublicExtension): isPublicExtension ? .publicExtension : .type
    case .hidden: .type
    }
  }

  /// The words that a declaration begins with.
  private struct Declaration {
    private let isPublic: Bool
    private let isLess: Bool
    private let keyword: String
    private let isHiddenFromReaders: Bool

    /// Nil if the line begins none.
    init?(_ code: String) {
      var rest = Substring(code)
      var isPublic = false
      var isLess = false
      var isHidden = false
      while true {
        rest = rest.drop { $0 == " " }
        let word = rest.prefix { $0 != " " && $0 != "(" && $0 != "<" && $0 != ":" && $0 != "{" }
        guard !word.isEmpty else { return nil }
        rest = rest.dropFirst(word.count)
        if word.hasPrefix("@") {
          if rest.first == "(" {
            isHidden = isHidden || rest.hasPrefix("(visibility: internal)")
            rest = rest.drop { $0 != ")" }.dropFirst()
          }
          continue
        }
        if word == "public" || word == "open" {
          // `public private(set)` is public.
          isPublic = true
        } else if ["private", "fileprivate", "internal", "package"].contains(word) {
          if rest.first == "(" { rest = rest.drop { $0 != ")" }.dropFirst() } else { isLess = true }
        } else if word == "nonisolated" {
          if rest.first == "(" { rest = rest.drop { $0 != ")" }.dropFirst() }
          // `internal import`, `package import`
        } else if word == "import" {
          return nil
        } else if word == "extension" || DocumentationRules.declarations.contains(String(word)) {
          // `class func`
          let next = rest.drop { $0 == " " }.prefix { $0.isLetter }
          if word == "class", DocumentationRules.declarations.contains(String(next)) { continue }
          (self.isPublic, self.isLess, keyword, isHiddenFromReaders) = (isPublic, isLess, String(word), isHidden)
          return
        } else if !DocumentationRules.modifiers.contains(String(word)) {
          return nil
        }
      }
    }

    func isSeen(in kind: Kind?) -> Bool {
      guard keyword != "extension", !isHiddenFromReaders, !isLess else { return false }
      if isPublic { return true }
      switch kind {
      case .publicEnum: return keyword == "case"
      case .publicProtocol, .publicExtension: return true
      case .type, nil: return false
      }
    }

    /// The scope that its brace opens.
    var scope: Scope {
      switch keyword {
      case "extension": .type(isPublicExtension: isPublic)
      case "enum": isPublic ? .publicEnum : .type(isPublicExtension: false)
      case "protocol": isPublic ? .publicProtocol : .hidden
      case "struct", "class", "actor": .type(isPublicExtension: false)
      default: .hidden
      }
    }
  }
}
