internal import Synchronization
internal import TernDrivers

/// Finds the row of a call site without a lock, an allocation or a reference count.
///
/// It uses open addressing, and is at most a quarter full. Rows are never removed, since a program has a fixed number
/// of call sites. A copy is valid as long as its `CallProfile`.
struct CallSiteTable: @unchecked Sendable {
  /// A file's name may have several addresses. `CallReport` joins their rows.
  struct Key: Equatable {
    let file: UInt
    /// The line, the kind and the subject.
    let detail: UInt
  }

  private typealias Slot = Atomic<Unmanaged<CallSiteRow>?>

  static var rowsMax: Int { 1 << (slotBits - 2) }
  private static var slotBits: Int { 12 }

  /// The call site whose closure holds the node's lock. Used under that lock.
  let locked: UnsafeMutablePointer<CallSiteHandle?> = .allocate(capacity: 1)
  private let slots: UnsafeMutablePointer<Slot> = .allocate(capacity: 1 << slotBits)
  /// Set by the profile when it is initialized.
  let owner: UnsafeMutablePointer<Unmanaged<CallProfile>> = .allocate(capacity: 1)

  init() {
    locked.initialize(to: nil)
    for index in 0..<1 << Self.slotBits { (slots + index).initialize(to: Slot(nil)) }
  }

  func deallocate() {
    locked.deallocate()
    slots.deallocate()
    owner.deallocate()
  }

  var profile: CallProfile { owner.pointee.takeUnretainedValue() }

  /// - Parameter subjectID: differs for different subjects
  @inline(__always)
  func handle(
    _ site: CallSite, _ kind: CallKind, subjectID: UInt = 0, subject: @autoclosure () -> String = "",
    thread: UInt = HostThread.current
  ) -> CallSiteHandle {
    let key = Key(
      file: site.file.hasPointerRepresentation ? UInt(bitPattern: site.file.utf8Start) : 0,
      detail: (site.line &<< 4 | UInt(kind.rawValue)) &+ subjectID &<< 20)
    let row: Unmanaged<CallSiteRow> = search(key).row ?? addRow(key, site, kind, subject())
    return row._withUnsafeGuaranteedRef { $0.lane(of: thread) }
  }

  /// The key's row, or the free slot for it.
  @inline(__always)
  func search(_ key: Key) -> (row: Unmanaged<CallSiteRow>?, slot: Int) {
    var slot = Int(
      truncatingIfNeeded: (UInt64(key.file &+ key.detail) &* 0x9E37_79B9_7F4A_7C15) >> (64 - Self.slotBits))
    while let row: Unmanaged<CallSiteRow> = slots[slot].load(ordering: .acquiring) {
      if row._withUnsafeGuaranteedRef({ $0.key == key }) { return (row, slot) }
      slot = (slot &+ 1) & (1 << Self.slotBits - 1)
    }
    return (nil, slot)
  }

  func publish(_ row: CallSiteRow) { slots[search(row.key).slot].store(.passUnretained(row), ordering: .releasing) }

  @inline(never)
  private func addRow(_ key: Key, _ site: CallSite, _ kind: CallKind, _ subject: String) -> Unmanaged<CallSiteRow> {
    profile.addRow(key, site, kind, subject)
  }
}
