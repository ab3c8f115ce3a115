import Foundation
import TestSupport
import Testing

/// TheaterTests and Tests/Scripts/tutorial.sh run the files that these tests compare.
@Suite struct TutorialTests {
  private let sample: String = "Samples/Theater/"

  /// The blocks of Swift and Docker. The paragraph before each ends with the file's path, in backticks, and a colon.
  private func fileBlocks() throws -> [(path: String, text: String)] {
    let parts: [String] = try Repository.text("Sources/Tern/Tern.docc/Guide/Tutorial.md").components(separatedBy: "```")
    var blocks: [(path: String, text: String)] = []
    for index in stride(from: 1, to: parts.count, by: 2) {
      let language: Substring = parts[index].prefix { $0 != "\n" }
      guard language == "swift" || language == "dockerfile" else { continue }
      let path: String = parts[index - 1].firstMatch(of: #/`([^`]+)`:\n\n\z/#).map { String($0.1) } ?? "(no path)"
      blocks.append((path, String(parts[index].dropFirst(language.count + 1))))
    }
    return blocks
  }

  @Test func `the tutorial shows every file of its sample once`() throws {
    let code: [String] = Repository.files(in: sample + "Sources") + Repository.files(in: sample + "Tests")
    let wanted: [String] = code + [sample + "Package.swift", sample + "Dockerfile"]
    let shown: [String] = try fileBlocks().map { sample + $0.path }
    #expect(shown.sorted() == wanted.sorted())
  }

  @Test func `each file of the tutorial equals the sample's`() throws {
    for block in try fileBlocks() {
      // The sample is inside Tern's folder, and the reader's package is beside it.
      let file: String = try Repository.text(sample + block.path).replacingOccurrences(
        of: #"path: "../..""#, with: #"path: "../tern""#)
      #expect(block.text == file, "\(block.path)")
    }
  }

  @Test func `the Kubernetes sample probes routes that both services have`() throws {
    let manifest: String = try Repository.text("Samples/Kubernetes/swift-service.yaml")
    let theater: String = try Repository.text(sample + "Sources/Theater/Routes.swift")
    let counter: String = try Repository.text("Tests/Processes/CounterService/main.swift")
    let paths: [String] = manifest.matches(of: #/httpGet: \{path: /(\w+),/#).map { String($0.1) }
    #expect(paths.count == 3)
    for path in paths {
      #expect(theater.contains("get(\"\(path)\")") && counter.contains("get(\"/\(path)\")"), "\(path)")
    }
  }

  /// Kubernetes counts the pause towards the grace period.
  @Test(arguments: ["swift-service.yaml", "tern-server.yaml"])
  func `a pod has 30 seconds to stop after its pause`(name: String) throws {
    let manifest: String = try Repository.text("Samples/Kubernetes/" + name)
    let grace: Int? = manifest.firstMatch(of: #/terminationGracePeriodSeconds: (\d+)/#).flatMap { Int($0.1) }
    let pause: Int? = manifest.firstMatch(of: #/preStop: \{sleep: \{seconds: (\d+)\}\}/#).flatMap { Int($0.1) }
    let graceSeconds: Int = try #require(grace)
    let pauseSeconds: Int = try #require(pause)
    #expect(graceSeconds - pauseSeconds >= 30)
  }
}
