internal import TernEngine

/// Compiles I-Regexp (RFC 9485), and what users of `=~` add to it: anchors, `\d \w \s \b`, `(?:…)`, lazy repeats and
/// the flags `(?ims)`. Backreferences and lookaround are not valid, as they cannot run in linear time.
struct PatternCompiler {
  private typealias Code = [Pattern.Instruction]
  private typealias Member = Pattern.CharacterClass.Member

  /// A step reads a byte, or writes or copies an instruction.
  static var stepsMax: Int { 100_000 }
  private static var depthMax: Int { 32 }
  static var tooLarge: CommandError {
    CommandError("ERR the regular expression is too large, or nested more than \(depthMax) levels deep")
  }

  /// nil if the source is not a valid pattern, or is too large.
  private(set) var pattern: Pattern?
  private(set) var steps: Int = 0
  var isTooLarge: Bool { steps > Self.stepsMax }

  /// The rest, in reverse.
  private var source: [Unicode.Scalar] = []
  private var classes: [Pattern.CharacterClass] = []
  private var flags: (ignoresCase: Bool, isMultiline: Bool, dotMatchesAll: Bool) = (false, false, false)

  init(_ string: JSONView) {
    guard string.kind == .string, spend(string.textByteCount) else { return }
    string.withString { text in
      var offset: Int = 0
      while case (let scalar?, let length) = Pattern.scalar(in: text, at: offset) {
        source.append(scalar)
        offset += length
      }
    }
    source.reverse()
    if let code: Code = alternatives(depth: 0), source.isEmpty { pattern = Pattern(program: code, classes: classes) }
  }

  private mutating func spend(_ count: Int) -> Bool {
    steps += count
    return !isTooLarge
  }

  private mutating func take(_ scalar: Unicode.Scalar) -> Bool { source.last == scalar && source.popLast() != nil }

  private mutating func alternatives(depth: Int) -> Code? {
    guard spend(depth > Self.depthMax ? Self.stepsMax : 0) else { return nil }
    var (code, exits): (Code, [Int]) = ([], [])
    while true {
      var branch: Code = []
      while let next: Unicode.Scalar = source.last, next != "|", next != ")" {
        guard let atom: Code = atom(depth: depth), let piece: Code = repeated(atom), spend(piece.count) else {
          return nil
        }
        branch += piece
      }
      guard take("|") else {
        code += branch
        for exit in exits { code[exit] = .jump(code.count - exit) }
        return code
      }
      code.append(.fork(branch.count + 2))
      code += branch
      exits.append(code.count)
      code.append(.jump(0))
    }
  }

  private mutating func repeated(_ atom: Code) -> Code? {
    var (least, most): (Int, Int?) = (0, nil)
    if take("+") {
      least = 1
    } else if take("?") {
      most = 1
    } else if take("{") {
      guard let count: Int = number() else { return nil }
      (least, most) = (count, take(",") ? number() : count)
      guard take("}"), most ?? least >= least else { return nil }
    } else if !take("*") {
      return atom
    }
    // Laziness does not change whether a text matches.
    _ = take("?")
    guard spend((atom.count + 1) * (most ?? least)) else { return nil }
    var code: Code = []
    for _ in 0..<least { code += atom }
    if let most {
      for left in (0..<most - least).reversed() {
        code.append(.fork((atom.count + 1) * (left + 1)))
        code += atom
      }
    } else if least > 0 {
      code.append(.fork(-atom.count))
    } else {
      code.append(.fork(atom.count + 2))
      code += atom
      code.append(.jump(-atom.count - 1))
    }
    return code
  }

  private mutating func number() -> Int? {
    var value: Int?
    while let digit: UInt32 = source.last.map({ $0.value &- 48 }), digit < 10 {
      value = min((value ?? 0) * 10 + Int(digit), Self.stepsMax + 1)
      source.removeLast()
    }
    return value
  }

  private mutating func atom(depth: Int) -> Code? {
    guard let scalar: Unicode.Scalar = source.popLast() else { return nil }
    var set: Pattern.CharacterClass = Pattern.CharacterClass(members: [], ignoresCase: flags.ignoresCase)
    switch scalar {
    case "(": return group(depth: depth + 1)
    case "*", "+", "?", "{": return nil
    case "^": return [.start(ofLine: flags.isMultiline)]
    case "$": return [.end(ofLine: flags.isMultiline)]
    case ".": (set.members, set.isNegated) = (flags.dotMatchesAll ? [] : [.range(10, 10), .range(13, 13)], true)
    case "[":
      set.isNegated = take("^")
      repeat {
        guard var member: Member = source.popLast().flatMap({ self.member($0) }) else { return nil }
        if case .range(let low, _) = member, source.dropLast().last != "]", take("-") {
          guard case .range(let high, _)? = source.popLast().flatMap({ self.member($0) }), low <= high else {
            return nil
          }
          member = .range(low, high)
        }
        set.members.append(member)
      } while !take("]")
    default:
      if scalar == "\\" {
        if take("b") { return [.wordBoundary(true)] }
        if take("B") { return [.wordBoundary(false)] }
        if take("A") { return [.start(ofLine: false)] }
        if take("z") { return [.end(ofLine: false)] }
      }
      guard let member: Member = member(scalar) else { return nil }
      set.members = [member]
    }
    classes.append(set)
    return [.character(classes.count - 1)]
  }

  private mutating func group(depth: Int) -> Code? {
    let outer: (Bool, Bool, Bool) = flags
    if take("?") {
      var isOn: Bool = true
      while !take(":") {
        switch source.popLast() {
        case "i": flags.ignoresCase = isOn
        case "m": flags.isMultiline = isOn
        case "s": flags.dotMatchesAll = isOn
        case "-": isOn = false
        // The flags hold up to the end of the enclosing group.
        case ")": return []
        default: return nil
        }
      }
    }
    defer { flags = outer }
    guard let code: Code = alternatives(depth: depth), take(")") else { return nil }
    return code
  }

  /// The character or escape that begins with `first`.
  private mutating func member(_ first: Unicode.Scalar) -> Member? {
    guard first == "\\" else { return .range(first.value, first.value) }
    guard let letter: Unicode.Scalar = source.popLast() else { return nil }
    switch letter {
    case "n": return .range(10, 10)
    case "r": return .range(13, 13)
    case "t": return .range(9, 9)
    case "d", "D": return .categories(letter == "d" ? Pattern.digitBits : ~Pattern.digitBits)
    case "w", "W": return .categories(letter == "w" ? Pattern.wordBits : ~Pattern.wordBits)
    case "s", "S": return .space(letter == "s")
    case "p", "P":
      guard take("{"), let major: UInt32 = source.popLast()?.value else { return nil }
      let minor: UInt32? = source.last == "}" ? nil : source.popLast()?.value
      let names: Bytes = Pattern.categoryNames.utf8Start
      var bits: UInt32 = 0
      for i in 0..<30 where UInt32(names[2 * i]) == major && (minor == nil || UInt32(names[2 * i + 1]) == minor) {
        bits |= 1 << i
      }
      return bits != 0 && take("}") ? .categories(letter == "p" ? bits : ~bits) : nil
    default:
      return letter.value &- 48 < 10 || (letter.value | 0x20) &- 97 < 26 ? nil : .range(letter.value, letter.value)
    }
  }
}
