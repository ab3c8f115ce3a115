internal import TernEngine
internal import TernFormats

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// An error of Tern: a code for programs, and a message for people.
public struct TernError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The kind of an error. New versions of Tern can add kinds, so a `switch` over a code needs a `default`.
  public struct Code: RawRepresentable, Hashable, Sendable, CustomStringConvertible {
    /// The code's name, for logs and metrics.
    public let rawValue: String
    /// Creates a code with the given name.
    public init(rawValue: String) { self.rawValue = rawValue }
    /// The code's name.
    public var description: String { rawValue }

    /// The key holds another kind of value.
    public static let wrongType = Code(rawValue: "wrongType")
    /// The value is not an integer, or is out of range; also if an increment would overflow.
    public static let notAnInteger = Code(rawValue: "notAnInteger")
    /// The value cannot be read as the type that was asked for.
    public static let notConvertible = Code(rawValue: "notConvertible")
    /// This node is a replica; writes go to its primary, which the message names (``Node/keyspace`` sends commands
    /// there).
    public static let readOnly = Code(rawValue: "readOnly")
    /// The node is still loading its data, or building its indexes.
    public static let loading = Code(rawValue: "loading")
    /// The node refuses the call for now, for example because of a failing disk, too few replicas, too little memory,
    /// or a pause.
    public static let refused = Code(rawValue: "refused")
    /// A write may or may not have been applied, or may not survive: no quorum acknowledged it in time, this node no
    /// longer leads, or the reply was lost. Errors with other codes can also follow a write: check
    /// ``TernError/isOutcomeUnknown``.
    public static let outcomeUnknown = Code(rawValue: "outcomeUnknown")
    /// No leader was found in time, or no leader accepted the command in time. Nothing was applied.
    public static let unavailable = Code(rawValue: "unavailable")
    /// This node's data did not become fresh enough in time (``ReadConsistency``), or did not reach the position of a
    /// change feed.
    public static let stale = Code(rawValue: "stale")
    /// The database's number is out of range.
    public static let noSuchDatabase = Code(rawValue: "noSuchDatabase")
    /// A setting is not valid.
    public static let configuration = Code(rawValue: "configuration")
    /// The node cannot listen on the port or the socket: it is in use, or not permitted.
    public static let addressUnavailable = Code(rawValue: "addressUnavailable")
    /// The files on the disk cannot be read, or another node uses them.
    public static let storage = Code(rawValue: "storage")
    /// ``Node/start()`` was called on a node that has been started or stopped already.
    public static let notStartable = Code(rawValue: "notStartable")
    /// The node has not been started, or has been stopped. An awaited call first waits for the start, until its
    /// deadline.
    public static let notRunning = Code(rawValue: "notRunning")
    /// A method of the node was called inside a closure of the same node, on the same thread, which would deadlock.
    public static let reentrant = Code(rawValue: "reentrant")
    /// A task asked for the next change of a ``Changes`` sequence while another task was already waiting for it. The
    /// task that was waiting is not disturbed.
    public static let inUse = Code(rawValue: "inUse")
    /// A transaction gave up, because other writers changed the data that it had read during each attempt. Nothing was
    /// applied.
    public static let conflict = Code(rawValue: "conflict")
    /// The log no longer holds the position of the change feed: start from a snapshot.
    public static let tooOld = Code(rawValue: "tooOld")
    /// A value could not be encoded (``ValueCoder``).
    ///
    /// A write also throws this error for a record that its own type cannot read back, because that record would make
    /// all queries throw. That happens if `init(from:)` rejects a value, or with `let id = UUID()`, which `Codable`
    /// does not decode.
    public static let notEncodable = Code(rawValue: "notEncodable")
    /// A custom command or a command of a ``NodeModule`` is unknown to the leader, or to this
    /// node. Nothing was applied.
    public static let unknownCommand = Code(rawValue: "unknownCommand")
    /// The data have moved to another server or cluster, which the message names (``Node/Mirror``). Nothing was
    /// applied.
    public static let moved = Code(rawValue: "moved")
    /// The keys of a command, a script or a transaction are in different slots of a Redis Cluster. Nothing was applied.
    public static let severalSlots = Code(rawValue: "severalSlots")
    /// A newer version of the program has written the value (``Versioned``), so this version must neither read nor
    /// update it.
    public static let newerVersion = Code(rawValue: "newerVersion")
    /// A ``Reversible`` type is still stored in an old form, and the call needs the new one. The value was not written.
    public static let notFinal = Code(rawValue: "notFinal")
    /// A record with the same id exists, or another record has the same values in a unique index. Nothing was applied.
    /// ``TernError/isDuplicate(of:_:)`` tells the two cases apart.
    public static let duplicate = Code(rawValue: "duplicate")
    /// A record refers to a record that does not exist, or the record to be removed is still referred to by another.
    /// Nothing was applied.
    public static let reference = Code(rawValue: "reference")
    /// The record that was to be updated does not exist. Nothing was applied.
    public static let notFound = Code(rawValue: "notFound")
    /// The call needs the indexes of a collection, which this node does not declare, or which a Redis Cluster does not
    /// have.
    public static let noIndex = Code(rawValue: "noIndex")
    /// A query compares with NaN, asks for an empty page, or has a cursor of another query.
    public static let invalidQuery = Code(rawValue: "invalidQuery")
    /// An indexed property no longer gives the value that the index has for a record, for example because it reads the
    /// clock.
    ///
    /// A query throws this error when it reads such a record through that index. It cannot notice records outside its
    /// range, and `count()` reads only a few records at each end, or none on a Redis Cluster.
    /// ``TernRecords/problems()`` checks all records.
    public static let staleIndex = Code(rawValue: "staleIndex")
    /// Any other error. The message describes it, and ``TernError/serverCode`` holds the server's code.
    public static let other = Code(rawValue: "other")

    /// The first word of the reply for an error that Tern has raised inside a command of the program.
    var serverCode: String {
      [.newerVersion, .notConvertible, .notFinal].contains(self) ? rawValue.uppercased() : "ERR"
    }
  }

  /// One word, so that errors do not make the results of calls larger.
  private let parts: Parts

  private final class Parts: Hashable, Sendable {
    let code: Code
    let message: String
    let serverCode: String?
    let followsWrite: Bool

    init(_ code: Code, _ message: String, _ serverCode: String?, followsWrite: Bool) {
      self.code = code
      self.message = message
      self.serverCode = serverCode
      self.followsWrite = followsWrite
    }

    static func == (a: Parts, b: Parts) -> Bool {
      a.code == b.code && a.message == b.message && a.serverCode == b.serverCode && a.followsWrite == b.followsWrite
    }

    func hash(into hasher: inout Hasher) {
      hasher.combine(code)
      hasher.combine(message)
    }
  }

  /// The kind of error. Use it to decide in code how to handle the error.
  public var code: Code { parts.code }
  /// A description of the error for people to read. Do not parse it.
  public var message: String { parts.message }

  /// The first word of the command's error reply, such as `BUSYGROUP`, `NOGROUP`, `BUSYKEY`, `NOSCRIPT`, `WRONGTYPE`,
  /// or the general `ERR`. It is nil for Tern's own errors.
  public var serverCode: String? { parts.serverCode }
  /// The error occurred after the write had run.
  var followsWrite: Bool { parts.followsWrite }

  /// Creates an error with a code and a message, for code that throws such errors itself, such as a test.
  public init(_ code: Code, _ message: String, serverCode: String? = nil) {
    parts = Parts(code, message, serverCode, followsWrite: false)
  }

  private init(_ code: Code, _ message: String, _ serverCode: String?, followsWrite: Bool) {
    parts = Parts(code, message, serverCode, followsWrite: followsWrite)
  }

  /// The error as text, which is its ``message``.
  public var description: String { message }

  /// Whether the failed write may have been applied. If false, nothing was applied. If true, the write may have been
  /// applied, and may or may not survive. It is true for ``Code/outcomeUnknown``, and for other errors that occur after
  /// a command has written: its reply was missing or could not be converted (``KeyspaceCommand/map(_:)``), a script
  /// failed after it had written, or earlier batches of a change have committed.
  public var isOutcomeUnknown: Bool { code == .outcomeUnknown || followsWrite }

  /// The node's disk fails or replicas are missing, which may pass: a call that is repeated anyway waits for it.
  package var mayPass: Bool { serverCode == "MISCONF" || serverCode == "NOREPLICAS" }

  /// The same error, marked as having occurred after a write.
  func after(write: Bool) -> TernError {
    guard write else { return self }
    return TernError(
      code, message.replacing("nothing was applied", with: "the last request had no effect"), serverCode,
      followsWrite: true)
  }

  /// From a server's error reply.
  package init(line: String) { self.init(CommandError(line)) }

  init(_ error: CommandError) {
    if let explained: TernError = Self.missingModule(error.line) {
      self = explained
      return
    }
    let code: Code =
      switch error.code {
      case "WRONGTYPE": .wrongType
      case "READONLY": .readOnly
      case "UNCERTAIN": .outcomeUnknown
      case "LOADING", NotLeading.indexing: .loading
      case "TRYAGAIN" where error.line.hasPrefix("TRYAGAIN The index"): .loading
      case "DUPLICATE": .duplicate
      case "REFERENCE": .reference
      case "NOINDEX": .noIndex
      case "NEWERVERSION": .newerVersion
      case "NOTCONVERTIBLE": .notConvertible
      case "NOTFINAL": .notFinal
      case "MOVED": .moved
      case "CROSSSLOT": .severalSlots
      case "NOQUORUM": .unavailable
      case "MASTERDOWN", "NOLEADER", "OOM", "MISCONF", "NOREPLICAS", "PAUSED", "NOAUTH", "WRONGPASS", "NOPERM": .refused
      case _ where error == .notInteger || error == .overflow: .notAnInteger
      default: .other
      }
    let word = error.code
    let isCode = !word.isEmpty && word.utf8.allSatisfy { (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains($0) }
    self.init(code, error.line, serverCode: isCode ? String(word) : nil)
  }

  /// For a command of a module that the table of this process lacks. The error of another server also quotes the
  /// arguments.
  private static func missingModule(_ line: String) -> TernError? {
    let start: String = "ERR unknown command '"
    guard line.hasPrefix(start), line.hasSuffix("'") else { return nil }
    let remark: String = MissingModule.remark(onCommand: String(line.dropFirst(start.count)))
    guard !remark.isEmpty else { return nil }
    return TernError(
      .unknownCommand, line + remark + ", or to `modules:` of a SimulatedCluster or RedisClusterKeyspace",
      serverCode: "ERR")
  }
}

extension TernError: LocalizedError {
  /// The error's ``message``, which Foundation also returns as `localizedDescription`.
  public var errorDescription: String? { message }
}
