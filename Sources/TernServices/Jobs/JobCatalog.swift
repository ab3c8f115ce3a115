internal import Tern

/// Describes job types for the catalog, which notices a renamed type or field while jobs are waiting.
extension NodeServiceStore {
  private static var sampleSize: Int { 100 }

  func declare<Work: Job>(_ type: Work.Type) {
    node?.declare(Work.self) {
      StoredType(job: Work.self, queue: Work.queue, changes: Work.schemaChanges, sample: Self.sample)
    }
  }

  /// Some of the jobs that a queue or its lanes hold, in any state; nil if none of them has ever numbered a job.
  private static func sample(of queue: String, in db: borrowing Reader) -> [Bytes]? {
    var jobs: [Bytes] = []
    var isUsed: Bool = false
    for lane in Lanes.all(of: Bytes(queue)) where jobs.count < sampleSize && db.exists(JobKeys(lane).number) {
      isUsed = true
      let key: Bytes = JobKeys(lane).data
      guard db.exists(key), let page: Reply = try? db.command("HSCAN", key, 0, "COUNT", sampleSize) else { continue }
      let fieldsAndValues: [Reply] = page[1].elements ?? []
      jobs += stride(from: 1, to: fieldsAndValues.count, by: 2).compactMap { fieldsAndValues[$0].bytes }
    }
    return isUsed ? jobs : nil
  }
}

extension ClusterServiceStore {
  func declare(_ type: (some Job).Type) {}
}
