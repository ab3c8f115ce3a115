internal import TernDrivers
internal import TernNode

/// A likely mistake in the environment, or in the properties of a configuration.
///
/// It is judged when the node is created, by the complete configuration: a program may read `TERN_DIR` itself, and set
/// the directory.
struct SettingSlip: Sendable {
  enum Reaction { case refuse, warn, mention, ignore }

  /// A fact about the complete configuration that makes a slip less serious.
  enum Excuse {
    case isSet(SettingKey)
    case hasDirective(String)
    /// There is no configuration file, or the file leaves this persistence as it is.
    case fileAgrees(Node.Configuration.Persistence)
    /// The program or a directive names a directory, or says how the data are stored.
    case storageIsChosen
  }

  let text: String
  let reaction: Reaction
  fileprivate let excuse: Excuse?
  fileprivate let excusedReaction: Reaction

  init(_ reaction: Reaction, _ text: String, unless excuse: Excuse? = nil, then excusedReaction: Reaction = .ignore) {
    self.text = text
    self.reaction = reaction
    self.excuse = excuse
    self.excusedReaction = excusedReaction
  }
}

extension Node.Configuration {
  /// Validates the configuration, and returns the slips that do not prevent a start.
  func reviewed(with modules: NodeModules) throws(TernError) -> (settings: TernNode.Configuration, slips: [SettingSlip])
  {
    let settings: TernNode.Configuration
    do throws(TernError) {
      settings = try validated(with: modules)
    } catch {
      // A missing setting is often a misspelled one.
      let hints: [String] = slips.compactMap { if case .isSet = $0.excuse { $0.text } else { nil } }
      throw hints.isEmpty ? error : TernError(error.code, ([error.message] + hints).joined(separator: ". "))
    }
    let judged: [SettingSlip] = (slips + propertySlips).map { slip in
      slip.excuse.map { holds($0, in: settings) } == true ? SettingSlip(slip.excusedReaction, slip.text) : slip
    }
    let refusals: [String] = judged.filter { $0.reaction == .refuse }.map(\.text)
    guard refusals.isEmpty else { throw TernError(.configuration, refusals.joined(separator: ". ")) }
    return (settings, judged.filter { $0.reaction != .ignore })
  }

  /// Warns if `file` overrules `persistence`.
  private var propertySlips: [SettingSlip] {
    guard let chosenPersistence, let file else { return [] }
    let finding: String =
      "`persistence` is overruled by \(file), and the node stores its data differently: remove 'appendonly', "
      + "'appendfsync' and 'save' there"
    return [SettingSlip(.warn, finding, unless: .fileAgrees(chosenPersistence))]
  }

  private func holds(_ excuse: SettingSlip.Excuse, in settings: TernNode.Configuration) -> Bool {
    let given: [String] = settings.givenDirectives
    switch excuse {
    case .isSet(.port): return port != nil || settings.port != 0 || settings.tlsPort != 0
    case .isSet(.directory): return given.contains("dir")
    case .isSet(.persistence): return settings.keepsData
    case .isSet(.backup): return !settings.backup.directory.isEmpty
    case .isSet(.restore): return !settings.restoreLocation.isEmpty
    case .isSet(.replicaOf): return settings.replicaof.address != nil
    case .isSet(.password): return settings.requirepass != nil || !settings.users.isEmpty || !settings.aclfile.isEmpty
    case .isSet(.certificate): return tls != nil || given.contains("tls-cert-file")
    case .isSet(.authority): return given.contains("tls-ca-cert-file") || given.contains("tls-ca-cert-dir")
    case .isSet(.join): return settings.isMember
    case .isSet: return false
    case .hasDirective(let name): return given.contains(name)
    case .storageIsChosen:
      let isStated: Bool = ["dir", "appendonly", "save"].contains(where: given.contains)
      return isStated || chosenPersistence != nil || settings.backup.restoresReadOnly
    case .fileAgrees(let wanted):
      guard file != nil else { return true }
      guard case .appendOnly(let sync) = wanted else {
        return !settings.appendonly && settings.keepsData == (wanted == .snapshots)
      }
      return settings.appendonly && settings.appendfsync.rawValue == sync.rawValue
    }
  }
}
