public import Tern

/// How the distance between two vectors is measured. A smaller distance means that the vectors are nearer.
public enum VectorMetric: String, Hashable, Sendable {
  /// The square of the Euclidean distance.
  case l2 = "L2"
  /// The inner-product distance: 1 minus the dot product of the two vectors.
  case ip = "IP"
  /// The cosine distance: 1 minus the cosine of the angle between the two vectors. It ranges from 0 to 2.
  case cosine = "COSINE"
}

/// How the nearest vectors are found.
public struct VectorAlgorithm: Hashable, Sendable {
  struct Graph: Hashable { let m: Int, efConstruction: Int, efRuntime: Int }
  let graph: Graph?

  /// An exhaustive search that compares the query with every vector, so the result is exact. Writes are fast, and a
  /// query takes time in proportion to the number of vectors.
  public static var flat: VectorAlgorithm { VectorAlgorithm(graph: nil) }

  /// An approximate search that follows the links of an HNSW graph, so it may miss a neighbor. Queries are fast, and a
  /// write takes as long as several queries.
  ///
  /// - Parameters:
  ///   - m: the number of links of each vector, from 2 to 512.
  ///   - efConstruction: the number of candidates that a write considers, at most 4096.
  ///   - efRuntime: the number of candidates that a query considers, at most 4096. More candidates improve recall.
  public static func hnsw(m: Int = 16, efConstruction: Int = 200, efRuntime: Int = 100) -> VectorAlgorithm {
    VectorAlgorithm(graph: Graph(m: m, efConstruction: efConstruction, efRuntime: efRuntime))
  }
}

extension Bytes {
  /// Encodes a vector for storage in a hash field, with each component as a little-endian `FLOAT32`.
  public init(vector: [Float]) { self.init(vector.map(\.bitPattern.littleEndian).withUnsafeBytes { Array($0) }) }
}
