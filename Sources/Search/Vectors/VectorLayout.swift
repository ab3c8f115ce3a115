internal import CTernVectors

/// The vectors of a field, and how they are indexed.
package struct VectorLayout: Hashable, Sendable {
  /// Kernels.c has the same raw values.
  package enum Element: UInt8, Sendable, CaseIterable {
    case float32, float64, bfloat16, float16, int8, uint8

    package var byteCount: Int {
      switch self {
      case .float64: 8
      case .float32: 4
      case .bfloat16, .float16: 2
      case .int8, .uint8: 1
      }
    }
  }

  /// Kernels.c has the same raw values.
  package enum Metric: UInt8, Sendable, CaseIterable {
    /// The square of the Euclidean distance.
    case l2
    /// 1 minus the dot product.
    case innerProduct
    /// 1 minus the cosine of the angle, from 0 to 2. A zero vector has the distance 1 from every vector.
    case cosine
  }

  /// The parameters of HNSW. A value outside of its range counts as the nearest one inside.
  package struct Graph: Hashable, Sendable {
    /// M: the number of neighbors that a new vector is linked to, from 2 to `linksMax`.
    package var links: Int
    /// EF_CONSTRUCTION: the number of vectors that these are chosen from, from `links` to `candidatesMax`.
    package var constructionCandidates: Int
    /// EF_RUNTIME: the default of `VectorSearch.candidates`.
    package var searchCandidates: Int

    package init(links: Int = 16, constructionCandidates: Int = 200, searchCandidates: Int = 10) {
      self.links = links
      self.constructionCandidates = constructionCandidates
      self.searchCandidates = searchCandidates
    }

    var degree: Int { min(max(links, 2), VectorLayout.linksMax) }
    var constructionWidth: Int { min(max(constructionCandidates, degree), VectorLayout.candidatesMax) }
  }

  /// These three bound the time of a step of the graph.
  package static let dimensionMax: Int = 32_768
  package static let linksMax: Int = 512
  package static let candidatesMax: Int = 4096

  package var element: Element
  /// From 1 to `dimensionMax`.
  package var dimension: Int
  package var metric: Metric
  /// Nil for FLAT.
  package var graph: Graph?

  package init(element: Element, dimension: Int, metric: Metric, graph: Graph?) {
    self.element = element
    self.dimension = dimension
    self.metric = metric
    self.graph = graph
  }

  /// The size of a blob.
  package var byteCount: Int { dimension * element.byteCount }

  var paddedDimension: Int { (dimension + Int(TERN_VECTOR_LANES) - 1) & -Int(TERN_VECTOR_LANES) }
  /// The size of a `Vector`.
  var paddedBytes: Int { paddedDimension * element.byteCount }

  var kernel: DistanceKernel {
    DistanceKernel(
      dimension: Int32(clamping: paddedDimension), element: element.rawValue, metric: metric.rawValue,
      instructions: tern_vector_instructions())
  }
}

typealias DistanceKernel = tern_vector_kernel

extension DistanceKernel {
  func distance(_ a: UnsafeRawPointer, _ b: UnsafeRawPointer?) -> Double {
    var (other, distance): (UnsafeRawPointer?, Double) = (b, 0)
    tern_vector_distances(self, a, &other, 1, &distance)
    return distance
  }
}
