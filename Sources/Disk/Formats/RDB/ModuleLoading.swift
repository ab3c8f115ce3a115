package import TernEngine

/// Says what a node lacks for some data or a command, and what to do about it.
package enum MissingModule {
  /// The optional modules, with their names in files and the beginning of their commands.
  private static let known: [(name: String, inFiles: String, prefix: String, product: String, member: String)] = [
    ("ReJSON", "ReJSON-RL", "JSON.", "TernJSON", ".json"), ("search", "ft_index0", "FT.", "TernSearch", ".search"),
  ]

  /// The end of a sentence about what needs the module.
  package static func advice(_ name: String) -> String {
    let remedy: String? = known.first { $0.name == name }.map {
      ": add \($0.member) (product \($0.product)) to Node.Configuration.modules"
    }
    return "the module '\(name)', which this node does not have\(remedy ?? "")"
  }

  /// A sentence to append to the error about an unknown command; empty if the command is not one of a module.
  package static func remark(onCommand command: String) -> String {
    known.first { command.uppercased().hasPrefix($0.prefix) }.map { ". It needs \(advice($0.name))" } ?? ""
  }

  static func name(inFiles name: String) -> String? { known.first { $0.inFiles == name }?.name }

  /// Why a value with this id cannot be loaded.
  static func refusal(ofType id: UInt64, _ modules: [Module]) -> String {
    let what: String = "data of the module type '\(ModuleID.name(id))' in version \(id & 1023)"
    if ModuleID.name(id) == "ReJSON-RL", id & 1023 > 3 {
      return
        "\(what): JSON documents of Redis 8.8 or later, which Tern cannot read. Samples/move-json.lua converts them"
    }
    guard let name = name(inFiles: ModuleID.name(id)), !modules.contains(where: { $0.name == name }) else {
      return "\(what), which Tern does not have"
    }
    return "\(what). They need \(advice(name))"
  }
}

extension CommandTable {
  /// The type with this id in a file.
  func type(id: UInt64) -> (any DataType.Type)? {
    var seen: Module?
    // Optional modules come last.
    for i in records.indices.reversed() {
      guard case .module(let module) = records[i].spec.group, module != seen else { continue }
      if let type = module.types.first(where: { $0.id == id }) { return type }
      seen = module
    }
    return nil
  }
}

/// Reads the definitions in an RDB into a staged keyspace.
///
/// The keys are complete without definitions. So a file of Redis Stack loads on a node without the module, with a
/// warning. A file of Tern does not, as the next save would lose the definitions; nor does a full sync, after which the
/// replica would pass for a complete copy.
package struct DefinitionLoader {
  package enum Finding: Hashable {
    case warning(String)
    case refusal(String)
  }

  /// The aux field by which a file names a module that it needs. Redis ignores it.
  static let requirementField: String = "tern-module"

  private let modules: [Module]
  private let isFullSync: Bool

  package init(_ modules: [Module], isFullSync: Bool = false) {
    (self.modules, self.isFullSync) = (modules, isFullSync)
  }

  /// Ignores events that have nothing to do with definitions.
  package func take(_ event: RDBEvent, into followers: inout [any KeyFollower]) -> Finding? {
    if case .aux(let field, let value) = event, field.elementsEqual(Self.requirementField.utf8) {
      return modules.contains { value.elementsEqual($0.name.utf8) } ? nil : .refusal(Self.lack(printable(value)))
    }
    guard case .moduleAux(let aux) = event, !aux.isEmpty else { return nil }
    guard let format = modules.compactMap(\.definitions).first(where: { ModuleID.name($0.id) == aux.name }) else {
      return skip(aux)
    }
    do throws(CommandError) {
      guard aux.id == format.id else {
        throw CommandError("they are in version \(aux.id & 1023), and Tern reads \(format.id & 1023)")
      }
      guard let items = aux.items else { throw CommandError("they have more than \(ModuleAux.bytesMax) bytes") }
      // Later definitions replace earlier ones, as keys do with DEBUG RELOAD NOFLUSH.
      followers = followers.filter { format.items(of: [$0]).isEmpty } + (try format.followers(of: items))
      return nil
    } catch {
      return .warning(
        "The RDB has search indexes ('\(aux.name)') that cannot be read: \(error.line). All keys are loaded, but the "
          + "indexes are missing: create them again.")
    }
  }

  private static func lack(_ module: String) -> String {
    "The RDB contains definitions that need \(MissingModule.advice(module))"
  }

  private func skip(_ aux: ModuleAux) -> Finding {
    if let module = MissingModule.name(inFiles: aux.name), aux.name == "ft_index0" {
      let warning: String =
        """
        The RDB file has search indexes ('\(aux.name)'), which are left out. They need \
        \(MissingModule.advice(module)).
        """
      return isFullSync ? .refusal(Self.lack(module)) : .warning(warning)
    }
    if aux.name == "scdtype00" {
      return .warning("The RDB has dictionaries for spelling ('\(aux.name)'), which are left out.")
    }
    if isFullSync {
      return .warning("The RDB has data of the module '\(aux.name)' beside the keys, which are left out.")
    }
    return .refusal("The RDB file contains AUX module data I can't load: no matching module '\(aux.name)'")
  }
}
