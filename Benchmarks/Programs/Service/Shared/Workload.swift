import Foundation

/// The variant of the benchmark. It is fixed before a node starts, so it comes from the environment: TERN_WORKLOAD has
/// it as JSON.
struct Workload: Decodable {
  static let batchSize: Int = 500

  /// A multiple of `batchSize`.
  var recordCount: Int = 100_000
  /// Selects `RichTicket` instead of `Ticket`.
  var isRich: Bool = false
  /// Otherwise the keys of A, B and E have Zipf's distribution.
  var isUniform: Bool = false

  static let current: Workload = {
    guard let json: String = ProcessInfo.processInfo.environment["TERN_WORKLOAD"] else { return Workload() }
    guard let workload: Workload = try? JSONDecoder().decode(Workload.self, from: Data(json.utf8)),
      workload.recordCount > 0,
      workload.recordCount.isMultiple(of: batchSize)
    else {
      FileHandle.standardError.write(Data("TERN_WORKLOAD is not valid: \(json)\n".utf8))
      exit(2)
    }
    return workload
  }()
}
