package import TernEngine
internal import TernPersistence

/// Function libraries are data: RDB files and full syncs contain them, and FUNCTION DUMP returns them.
extension NodeCore: LibraryCoder {
  package var functions: [[UInt8]] { engine.scripting.librarySources }

  /// Replaces the libraries by those of a loaded file or full sync.
  package func keepFunctions(_ sources: [[UInt8]]) { engine.scripting.replaceLibraries(sources) }

  func applyScriptSettings() {
    var settings = engine.scripting.settings
    settings.busyMilliseconds = configuration.busyReplyThreshold
    settings.millisecondsMax = configuration.ternScriptTimeLimit > 0 ? configuration.ternScriptTimeLimit : nil
    settings.bytesMax = configuration.ternScriptMemoryLimit
    settings.undoesOnError = configuration.ternScriptUndoOnError
    engine.scripting.settings = settings
  }

  /// A script on a snapshot has ended.
  ///
  /// - Parameter epoch: `readEpoch` when the script began. In a later epoch, another leader may have undone what the script
  ///   has read.
  package func complete(_ read: LongRead, _ outcome: LongRead.Outcome, epoch: UInt64?, now: Int64) {
    setTime(now)
    let isOutdated = readEpoch != epoch
    engine.complete(
      read, isOutdated ? .reply(Array("-NOLEADER the epoch changed while the script was running; run it again\r\n".utf8)) : outcome)
    afterEvent()
  }

  package func dump(libraries: [[UInt8]]) -> [UInt8] { ValuePayload.encode(libraries: libraries) }

  package func libraries(ofDump payload: [UInt8]) throws(CommandError) -> [[UInt8]] {
    guard payload.withUnsafeBytes({ ValuePayload.verify($0, skippingChecksum: engine.settings.skipsChecksums) }) else {
      throw CommandError("ERR DUMP payload version or checksum are wrong")
    }
    var reader = RDBReader(options: .init(verifiesChecksum: false))
    reader.append("REDIS0010".utf8)
    reader.append(payload.dropLast(10))
    reader.append([0xff] + [UInt8](repeating: 0, count: 8))
    var sources: [[UInt8]] = []
    do throws(RDBError) {
      while let event = try reader.next() {
        guard case .function(let source) = event else { continue }
        sources.append(source)
      }
    } catch {
      throw CommandError("ERR given type is not a function")
    }
    guard reader.isEnded, !sources.isEmpty || payload.count == 10 else { throw CommandError("ERR given type is not a function") }
    return sources
  }
}
