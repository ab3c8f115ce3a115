internal import TernEngine
internal import TernQuorum

extension ClusterReport {
  /// The doctor's findings, and the instances for the table of members.
  var json: JSON {
    let rows: [JSON] = members.map { member in
      [
        "id": .string(member.name), "address": .string(member.address?.description ?? ""), "zone": .string(member.zone),
        "role": .string(member.role.rawValue), "state": member.isUp ? "up" : "down",
      ]
    }
    return ["findings": .array(diagnosis.dropLast(members.count).map { .string($0) }), "members": .array(rows)]
  }
}
