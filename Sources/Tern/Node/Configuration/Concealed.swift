/// A value that may hold a password. `print`, `dump` and string interpolation of its owner do not show it.
struct Concealed<Value: Hashable & Sendable>: Hashable, Sendable, CustomStringConvertible, CustomReflectable {
  var value: Value

  init(_ value: Value) { self.value = value }

  var description: String { "(not shown)" }
  var customMirror: Mirror { Mirror(self, children: []) }
}
