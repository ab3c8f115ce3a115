internal import CTernSystem

/// The functions of the running program.
package enum ProgramCode {
  /// The demangled symbol at an address; nil if the program has none there, or several. It reads the whole symbol
  /// table.
  ///
  /// - Parameter isFunction: whether the address is that of code, which may forward to a function with a symbol
  package static func symbol(at address: UInt, isFunction: Bool) -> String? {
    var name: [UInt8] = Array(repeating: 0, count: 4096)
    let count: Int = tern_symbol(address, isFunction, &name, 4096)
    return count > 0 ? String(decoding: name.prefix(count), as: UTF8.self) : nil
  }

  /// The same in each run of one build, and different for another build or function.
  package static func identity(ofFunctionAt address: UInt) -> UInt64 { tern_function_identity(address) }
}
