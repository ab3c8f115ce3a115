public import Tern

/// How the distance between two vectors is measured. Less is nearer.
public enum VectorMetric: String, Hashable, Sendable {
  /// The square of the Euclidean distance.
  case l2 = "L2"
  /// 1 minus the dot product.
  case ip = "IP"
  /// 1 minus the cosine of the angle, from 0 to 2.
  case cosine = "COSINE"
}

/// How the nearest vectors are found.
public struct VectorAlgorithm: Hashable, Sendable {
  struct Graph: Hashable { let m: Int, efConstruction: Int, efRuntime: Int }
  let graph: Graph?

  /// Compares all vectors, so the result is exact. Writes are quick, and a query takes time in proportion to the
  /// vectors.
  public static var flat: VectorAlgorithm { VectorAlgorithm(graph: nil) }

  /// Follows the links of a graph, so it may miss a neighbor. Queries are quick, and a write takes as long as several
  /// of them.
  ///
  /// - Parameters:
  ///   - m: the links of each vector, from 2 to 512.
  ///   - efConstruction: the candidates that a write considers, at most 4096.
  ///   - efRuntime: the candidates that a query considers, at most 4096. More give a better recall.
  public static func hnsw(m: Int = 16, efConstruction: Int = 200, efRuntime: Int = 100) -> VectorAlgorithm {
    VectorAlgorithm(graph: Graph(m: m, efConstruction: efConstruction, efRuntime: efRuntime))
  }
}

extension Bytes {
  /// A vector as a field of a hash holds it: `FLOAT32`, little-endian.
  public init(vector: [Float]) { self.init(vector.map(\.bitPattern.littleEndian).withUnsafeBytes { Array($0) }) }
}
