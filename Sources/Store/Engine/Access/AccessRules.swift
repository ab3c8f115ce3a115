/// A set of rules that allows or denies commands with all their keys and channels. A user has one, and another one for
/// each selector in parentheses.
package struct AccessRules {
  package var commands: CommandRights
  package var keys = KeyRights()
  package var channels = ChannelRights()

  init(_ table: CommandTable, allChannels: Bool) {
    commands = CommandRights(table)
    channels.allowAll(allChannels)
  }

  var allowsEverything: Bool { commands.allowsEverything && keys.allowsAll && channels.allowsAll }

  mutating func apply(_ rule: [UInt8], _ table: CommandTable) throws(AccessRuleError) {
    if rule.isWord("allkeys") || rule.isWord("~*") {
      keys.allowAll(true)
    } else if rule.isWord("resetkeys") {
      keys.allowAll(false)
    } else if rule.isWord("allchannels") || rule.isWord("&*") {
      channels.allowAll(true)
    } else if rule.isWord("resetchannels") {
      channels.allowAll(false)
    } else if rule.isWord("alldbs") {
      // Valkey 9.1 writes this for every user. Its other rules about databases stay errors: ignoring one would grant
      // too much.
    } else if rule.isWord("allcommands") {
      commands.allowAll(true)
    } else if rule.isWord("nocommands") {
      commands.allowAll(false)
    } else {
      switch rule.first {
      case UInt8(ascii: "~"), UInt8(ascii: "%"): try keys.apply(rule)
      case UInt8(ascii: "&"): try channels.apply(rule)
      case UInt8(ascii: "+"), UInt8(ascii: "-"): try commands.apply(rule, table)
      default: throw .syntax
      }
    }
  }

  /// `~a* resetchannels &news -@all +get`. Applied to an empty set of rules, this text creates an equal one.
  var text: [UInt8] {
    var words = keys.text.isEmpty ? [] : [keys.text]
    if !channels.allowsAll { words.append(Array("resetchannels".utf8)) }
    if !channels.text.isEmpty { words.append(channels.text) }
    words.append(commands.text)
    return Array(words.joined(separator: [UInt8(ascii: " ")]))
  }
}
