import Foundation

// Writes the files that follow from the command table and the directive table, and the links of the manual's pages.
//
//   tern-generate            writes those that are out of date
//   tern-generate --check    only compares, and fails if one is

let isCheck: Bool = CommandLine.arguments.dropFirst() == ["--check"]
guard isCheck || CommandLine.arguments.count == 1 else {
  print("usage: tern-generate [--check]")
  exit(2)
}

let module: String = URL(filePath: #filePath).appending(path: "../../../Tern").standardized.path + "/"
let typed: String = "Commands/Typed/"

/// Empty if the file is missing.
func contents(_ path: String) -> String { (try? String(contentsOfFile: module + path, encoding: .utf8)) ?? "" }

/// The paths of the manual's pages within Tern.docc, such as `Guide/Tutorial.md`.
let pages: [String] = try FileManager.default.subpathsOfDirectory(atPath: module + "Tern.docc")
  .filter { $0.hasSuffix(".md") }.sorted()

func article(at page: String) -> (path: String, text: String) {
  let path: String = "Tern.docc/" + page
  let text: String =
    switch LinkDefinitions.name(ofPageAt: page) {
    case "Directives": DirectiveDocument.text
    // The list of commands is the last section of a hand-written page.
    case "MovingFromRedis":
      contents(path).components(separatedBy: "\n" + CommandDocument.heading)[0] + "\n" + CommandDocument.text
    default: contents(path)
    }
  return (path, LinkDefinitions.update(text, at: page, pages: pages))
}

let files: [(path: String, text: String)] =
  TypedCommandWriter.files.map { (typed + $0.name, $0.text) } + ModuleCommands.files + pages.map(article)

var problems: [String] =
  TypedCommandWriter.problems(article: contents("Tern.docc/Reference/TypedCommands.md")) + CommandDocument.problems
  + DirectiveDocument.problems
for name in try FileManager.default.contentsOfDirectory(atPath: module + typed)
where !files.contains(where: { $0.path == typed + name }) {
  problems.append("\(typed + name) is not generated; remove it")
}

func essence(ofSwift text: String) -> String {
  text.replacing("///", with: "").filter { !$0.isWhitespace }.replacing(",]", with: "]")
}

for (path, unwrapped) in files {
  let isSwift: Bool = path.hasSuffix(".swift")
  let text: String = isSwift ? CommentWrapper.wrapped(unwrapped) : unwrapped
  // The formatter only changes white space, and the commas that end lists.
  let versions: [String] = [contents(path), text].map { isSwift ? essence(ofSwift: $0) : $0 }
  guard versions[0] != versions[1] else { continue }
  guard !isCheck else {
    problems.append("\(path) is out of date; run `swift run tern-generate`")
    continue
  }
  try text.write(toFile: module + path, atomically: true, encoding: .utf8)
  print("wrote \(path)")
  guard isSwift else { continue }
  let formatter: Process = try Process.run(
    URL(filePath: "/usr/bin/env"), arguments: ["swift", "format", "-i", module + path])
  formatter.waitUntilExit()
  if formatter.terminationStatus != 0 { problems.append("\(path) could not be formatted") }
}

for problem in problems { print("error: \(problem)") }
exit(problems.isEmpty ? 0 : 1)
