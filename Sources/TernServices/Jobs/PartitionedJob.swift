public import Tern
internal import TernSharding

/// A job whose queue is spread over the shards of a Redis Cluster. Each job is stored with its partition, so
/// `db.enqueue` and `db.complete` can share a transaction with that partition's records and keys.
///
/// ```swift
/// struct Delivery: PartitionedJob {
///   var item: String, order: Int
///   var partition: Partition { Partition(item) }
/// }
/// ```
///
/// The queue has 120 parts, which workers serve in turn. Order, priorities and unique names apply only within a part,
/// and all jobs of one partition are in the same part. A partitioned job cannot have a ``Job/limit``.
/// `JOBS.COUNT` and the console do not show the parts.
public protocol PartitionedJob: Job {
  /// The partition with whose records and keys the job is stored.
  var partition: Partition { get }
}

/// The parts of a partitioned queue. Each is a queue whose name begins with the tag of a bucket.
enum Lanes {
  /// The ids of their jobs begin here, above those that the queue gave before it was partitioned.
  static let firstID: Int = Bucket.count << 33

  static func name(_ bucket: Int, of queue: Bytes) -> Bytes { Bytes(Bucket.tag(bucket) + queue.array) }

  /// The queue itself comes last: it may still have jobs.
  static func all(of queue: Bytes) -> [Bytes] { (0..<Bucket.count).map { name($0, of: queue) } + [queue] }

  static func name(holding id: Int, of queue: Bytes) -> Bytes {
    id < firstID ? queue : name(id % Bucket.count, of: queue)
  }

  /// The queue or the lane for a new job.
  static func name<Work: Job>(for job: Work, in queue: Bytes) throws(TernError) -> Bytes {
    guard let job: any PartitionedJob = job as? any PartitionedJob else { return queue }
    guard Work.limit == nil else { throw noLimit(Work.self) }
    return name(job.partition.bucket, of: queue)
  }

  static func noLimit(_ type: any Job.Type) -> TernError {
    TernError(.configuration, "\(type) is partitioned, and so cannot have a limit")
  }
}

extension JobKeys {
  /// A job's id is `first` plus `step` times the counter. So the id of a job in a lane tells the lane.
  var numbering: (first: Int, step: Int) {
    Bucket.split(queue.array).map { (Lanes.firstID + $0.bucket, Bucket.count) } ?? (0, 1)
  }
}
