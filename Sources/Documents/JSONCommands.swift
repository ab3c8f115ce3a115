package import TernEngine

/// The commands of JSON documents.
package enum JSONCommands {
  package static let all: [CommandSpec] = []
}
