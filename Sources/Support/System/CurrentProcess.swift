internal import CTernSystem

/// The process in which Tern runs.
package enum CurrentProcess {
  package static var id: Int32 { tern_process_id() }
  package static var user: UInt32 { tern_user_id() }

  /// The program's name first. Unlike `CommandLine`, this also works after a preloaded library has changed the
  /// environment.
  package static var arguments: [String] {
    guard let words: [String] = try? texts(tern_arguments), !words.isEmpty else { return CommandLine.arguments }
    return words
  }

  /// Replaces one of the `arguments` by asterisks, also in the system's list of processes.
  package static func hideArgument(at position: Int) { tern_hide_argument(Int32(clamping: position)) }

  /// The file that this process runs.
  package static var executablePath: String? { try? texts(tern_executable_path).first }

  /// Of the environment.
  package static func variable(_ name: String) -> String? { tern_get_variable(name).map { String(cString: $0) } }

  /// The whole environment, as `NAME=VALUE`.
  package static var variables: [String] { (try? texts(tern_variables)) ?? [] }

  /// nil removes it.
  package static func setVariable(_ name: String, to value: String?) { tern_set_variable(name, value) }

  package static var directory: String { (try? SystemFile.realPath(".")) ?? "/" }
  package static func changeDirectory(to path: String) throws(SystemError) { try checked(tern_change_directory(path)) }

  /// For ps, pgrep and killall. Call this on the main thread.
  package static func setName(_ name: String) { tern_name_process(name) }

  /// Raises the soft limit on open files towards `wanted`, and returns how many of these are allowed.
  package static func raiseDescriptorLimit(to wanted: Int) -> Int { Int(tern_raise_descriptor_limit(Int64(wanted))) }

  package static var usage: (userSeconds: Double, systemSeconds: Double, peakBytes: Int, residentBytes: Int) {
    let usage: tern_usage = tern_process_usage()
    return (usage.user_seconds, usage.system_seconds, Int(usage.peak_bytes), Int(usage.resident_bytes))
  }

  /// The resident pages of mapped files, less those that may be locked. Nil if unknown; on macOS, `usage` does not
  /// include them.
  ///
  /// - Parameter root: tests pass a directory with files of their own
  package static func droppableBytes(root: String = "") -> Int? {
    guard let status: String = SystemFile.beginning(of: root + "/proc/self/status") else { return nil }
    func bytes(_ name: String) -> Int { (KernelFiles.field(name, ofText: status) ?? 0) << 10 }
    return max(0, bytes("RssFile:") - bytes("VmLck:"))
  }

  /// `body` runs when the process ends by `exit`, or by returning from `main`.
  package static func atExit(_ body: @convention(c) () -> Void) { tern_at_exit(body) }

  package static func exit(_ status: Int32) -> Never { tern_exit(status, true) }

  /// Without exit handlers, which would destroy what other threads still use.
  package static func exitAtOnce(_ status: Int32) -> Never { tern_exit(status, false) }

  package static func crash(bySegmentationFault: Bool) -> Never { tern_crash(bySegmentationFault) }
}

/// The machine on which the process runs.
package enum Machine {
  package static var hostName: String { (try? texts(tern_host_name).first) ?? "" }

  /// `Linux 6.1.0 x86_64`.
  package static var operatingSystem: String { (try? texts(tern_system_name).joined(separator: " ")) ?? "" }

  /// New after each start of the system; nil if it has no such name.
  package static var bootID: String? { try? texts(tern_boot_id).first }

  package static let physicalBytes: Int = Int(tern_physical_bytes())
  package static var onlineProcessors: Int { Int(tern_processor_count()) }

  /// The memory that is left for this process, and the total: those of the system or of the container, whichever is
  /// less. Nil if they are unknown.
  package static func memoryLeft() -> (bytes: Int, total: Int)? {
    let available: Int? = KernelFiles.field("MemAvailable:", in: "/proc/meminfo").map { $0 * 1024 }
    guard let group: ControlGroupMemory = .current() else { return available.map { ($0, physicalBytes) } }
    return (min(available ?? .max, group.left), min(physicalBytes, group.limit))
  }
}

/// The C library's allocator. Unlike Swift's, it reports a lack of memory.
package enum Allocator {
  /// nil if there is no memory; `block` stays valid then.
  package static func resize(_ block: UnsafeMutableRawPointer?, to bytes: Int) -> UnsafeMutableRawPointer? {
    tern_reallocate(block, bytes)
  }
  package static func free(_ block: UnsafeMutableRawPointer?) { tern_free(block) }

  /// A setting for the whole process. Long replies need large buffers for a moment, and if their memory goes back to
  /// the system at once, each reply pays for new pages: that doubles the time of a GET of 64 KB.
  package static func keepFreedBuffers() { tern_keep_freed_buffers() }

  /// Returns free memory to the system, and keeps less of it from now on. This affects the whole process, and takes
  /// milliseconds.
  package static func returnFreedBuffers() { tern_return_freed_buffers() }
}
