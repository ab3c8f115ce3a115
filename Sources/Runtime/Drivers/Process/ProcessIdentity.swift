package import TernNode

/// The identity of this process for clients, for example in INFO.
package enum ProcessIdentity {
  package static func make(configurationFile: String) -> NodeCore.Identity {
    var identity: NodeCore.Identity = NodeCore.Identity(
      runID: randomHex(bytes: 16) + machineMark, processID: Int(CurrentProcess.id),
      operatingSystem: Machine.operatingSystem,
      executable: CurrentProcess.executablePath ?? "", configurationFile: configurationFile)
    identity.multiplexer = KernelPoller.name
    return identity
  }

  /// The same at every start, so that a node recognises histories that it has begun earlier (`ReplicationOrigin`).
  private static var machineMark: String {
    let hash = Machine.hostName.utf8.reduce(0x811c_9dc5 as UInt32) { ($0 ^ UInt32($1)) &* 0x0100_0193 }
    let digits = String(hash, radix: 16)
    return String(repeating: "0", count: NodeCore.Identity.machineMarkCount - digits.count) + digits
  }

  static func randomHex(bytes: Int) -> String {
    var text = ""
    for _ in 0..<bytes {
      let byte = UInt8.random(in: .min ... .max)
      text += (byte < 16 ? "0" : "") + String(byte, radix: 16)
    }
    return text
  }
}
