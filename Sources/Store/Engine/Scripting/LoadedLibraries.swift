/// The function libraries of an interpreter. Adding, replacing or removing one takes no longer when there are many.
struct LoadedLibraries {
  private var libraries: [[UInt8]: (loadOrder: Int, library: FunctionLibrary)] = [:]
  /// By name in upper case, as the names of functions ignore case.
  private var functions: [[UInt8]: (library: [UInt8], function: FunctionLibrary.Function)] = [:]
  private var nextLoadOrder: Int = 0
  private(set) var sourceBytes: Int = 0

  var count: Int { libraries.count }
  var functionCount: Int { functions.count }
  var names: [[UInt8]] { Array(libraries.keys) }
  /// In the order in which they were first loaded.
  var inOrder: [FunctionLibrary] { libraries.values.sorted { $0.loadOrder < $1.loadOrder }.map(\.library) }

  func contains(_ name: [UInt8]) -> Bool { libraries[name] != nil }
  func function(_ name: some Sequence<UInt8>) -> FunctionLibrary.Function? { functions[name.map(uppercased)]?.function }

  func library(ofFunction name: some Sequence<UInt8>) -> FunctionLibrary? {
    functions[name.map(uppercased)].flatMap { libraries[$0.library]?.library }
  }

  /// Returns the library that it replaces.
  mutating func insert(_ library: FunctionLibrary) -> FunctionLibrary? {
    let loadOrder: Int = libraries[library.name]?.loadOrder ?? nextLoadOrder
    let old: FunctionLibrary? = remove(library.name)
    nextLoadOrder += 1
    libraries[library.name] = (loadOrder, library)
    sourceBytes += library.source.count
    for function in library.functions { functions[function.name.map(uppercased)] = (library.name, function) }
    return old
  }

  mutating func remove(_ name: [UInt8]) -> FunctionLibrary? {
    guard let library: FunctionLibrary = libraries.removeValue(forKey: name)?.library else { return nil }
    sourceBytes -= library.source.count
    for function in library.functions { functions[function.name.map(uppercased)] = nil }
    return library
  }
}
