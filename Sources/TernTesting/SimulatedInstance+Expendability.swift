internal import Foundation
package import Tern
internal import TernNode
internal import TernSimulation

extension SimulatedInstance: ClusterInstance {
  package var expendability: Expendability {
    cluster.stateLock.withLock { (try? cluster.running(name))?.core.map { Expendability(of: $0) } ?? .needed }
  }
}
