internal import CTernSystem

/// The functions of the running program.
package enum ProgramCode {
  /// The demangled symbol; nil if the program's file has none for this address, or several. It reads the whole symbol table.
  package static func name(ofFunctionAt address: UInt) -> String? {
    var name: [UInt8] = Array(repeating: 0, count: 4096)
    let count: Int = tern_function_name(address, &name, 4096)
    return count > 0 ? String(decoding: name.prefix(count), as: UTF8.self) : nil
  }

  /// The same in each run of one build, and different for another build or function.
  package static func identity(ofFunctionAt address: UInt) -> UInt64 { tern_function_identity(address) }
}
