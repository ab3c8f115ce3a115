import Foundation
import TernDrivers
import TernNode
import TernQuorum

// For InvariantTests: a process with a node that violates an invariant, and is killed right afterwards.

let options = NodeHost.Options(identity: ProcessIdentity.make(configurationFile: ""))
let host = NodeHost(configuration: Configuration(), options: options)
invariant(false, "planted")
kill(getpid(), SIGKILL)
