/// A library of functions, as `functionList` returns it.
public struct FunctionLibraryInfo: Hashable, Sendable {
  /// The library's name, as declared in the first line of its source.
  public var name: Bytes
  /// The functions that the library registers.
  public var functions: [Function]
  /// The library's source code, or nil unless `withcode` was requested.
  public var code: Bytes?

  /// A callable function of a library.
  public struct Function: Hashable, Sendable {
    /// The function's name.
    public var name: Bytes
    /// The description that the function's author gave, or nil if there is none.
    public var description: Bytes?
    /// The function's flags, such as `no-writes`.
    public var flags: [Bytes]
  }
}

extension Reply {
  func asFunctionLibraries(_ call: StaticString = #function) throws(TernError) -> [FunctionLibraryInfo] {
    try list(call) { (library) throws(TernError) -> FunctionLibraryInfo in
      let functions = try library.field("functions", call).list(call) {
        (function) throws(TernError) -> FunctionLibraryInfo.Function in
        FunctionLibraryInfo.Function(
          name: try function.field("name", call).asBytes(call),
          description: try function["description"].asOptionalBytes(call),
          flags: try function["flags"].asBytesArray(call))
      }
      return FunctionLibraryInfo(
        name: try library.field("library_name", call).asBytes(call), functions: functions,
        code: try library["library_code"].asOptionalBytes(call))
    }
  }
}
