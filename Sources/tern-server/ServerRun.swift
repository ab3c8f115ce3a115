import TernDrivers
import TernEngine
import TernFormats
import TernNode
import TernTLS
import TernWeb

/// One run of the data server, from the first log line to the exit status.
final class ServerRun: @unchecked Sendable {
  private var configuration: Configuration
  private let launch: LaunchArguments
  private let environment: ConfigurationEnvironment
  private let supervisor: Supervisor
  /// The program's name first.
  private let arguments: [String]
  private let log: ProcessLog
  private let processID = CurrentProcess.id
  /// Shown if the server was started by hand.
  private let progress: TerminalProgress?
  private var host: NodeHost?
  private var startedAt = HostClock.system.monotonicNanoseconds()

  init(
    _ launch: LaunchArguments, _ environment: ConfigurationEnvironment, _ supervisor: Supervisor, _ arguments: [String]
  ) {
    self.launch = launch
    self.environment = environment
    self.supervisor = supervisor
    self.arguments = arguments
    configuration = launch.configuration
    let path = configuration.logfile.isEmpty ? "" : FilePaths.join(configuration.dir.path, configuration.logfile)
    progress = path.isEmpty && !configuration.daemonize && TerminalProgress.hasTerminal ? TerminalProgress() : nil
    if configuration.syslogEnabled {
      SystemLog.open(
        name: configuration.syslogIdent, local: configuration.syslogFacility.rawValue.last?.wholeNumberValue)
    }
    log = ProcessLog(
      path: path, progress: progress, isInSystemLog: configuration.syslogEnabled,
      permissions: UInt32(configuration.filePermissions))
  }

  func run() -> Never {
    refuse(configuration.unkeptPromise(with: ServerProgram.modules))
    var options = prepare()
    options.commands.modules = ServerProgram.modules
    Allocator.keepFreedBuffers()
    let host = NodeHost(configuration: configuration, options: options)
    self.host = host
    host.onMainLoop { CrashReport.monitorThisThread() }
    loadUsers(host)
    listen { () throws(ListenError) in try host.start() }
    openConsole(host)
    say(.notice, role, "Server initialized")
    explainLog()
    let ignored: [String] = configuration.ignoredDirectivesSet + configuration.ignoredModuleSettings
    if !ignored.isEmpty { say(.notice, role, "Directives without effect here: \(ignored.joined(separator: " "))") }
    for warning in UnreadVariables.warnings(for: configuration) { say(.warning, role, warning) }
    if let limit: String = host.withCore({ $0.memoryLimit.explanation }) { say(.notice, role, limit) }
    if let stated = configuration.maxmemory, let advice = ControlGroupMemory.current()?.advice(maxmemory: stated) {
      say(.warning, role, advice)
    }
    progress?.begin { host.withCore { $0.loading?.progress } }
    // On another thread, because signals must be handled while the data is loading: a sender waits at most ten seconds.
    guard BackgroundThread({ [self] in load(host) }) != nil else {
      fail("Fatal: the thread that loads the data can't be created")
    }
    serveSignals(host)
  }

  /// Redis does not sync each write by default, so its users need to learn why writes take longer here.
  private func explainLog() {
    guard configuration.appendonly, !configuration.states("appendfsync") else { return }
    say(
      .notice, role,
      """
      Each write is synced to the append-only log before its reply. For more speed and less safety, set \
      'appendfsync everysec', or turn the log off with 'appendonly no'.
      """)
  }

  private func loadUsers(_ host: NodeHost) {
    do throws(StartError) { try host.loadUsers() } catch { fail(error.message) }
  }

  /// Loads the data from the disk, and then logs the lines that others wait for.
  private func load(_ host: NodeHost) {
    do throws(StartError) {
      try host.load()
    } catch {
      progress?.end()
      fail("\(error)")
    }
    progress?.end()
    hasServed = true
    for kind in host.listeners.kinds { say(.notice, role, "Ready to accept connections \(kind)") }
    // The wording of Redis up to 7.0.
    if let socket = configuration.unixsocket {
      say(.notice, role, "The server is now ready to accept connections at \(socket)")
    }
    supervisor.ready()
  }

  private func refuse(_ promise: (name: String, reason: String)?) {
    guard let promise else { return }
    ProcessLog.write(
      ConfigurationError(.fatal(line: nil, reason: "\(promise.name): \(promise.reason)"), product: environment.product)
        .description,
      to: Descriptor.standardError)
    CurrentProcess.exit(1)
  }

  func runSentinel() -> Never {
    refuse(configuration.unkeptGuard(withCommands: SentinelHost.customCommands))
    let options = prepare()
    let plan: SentinelPlan
    do throws(ConfigurationError) {
      plan = try SentinelPlan(lines: launch.sentinelLines, product: environment.product)
    } catch {
      ProcessLog.write(error.description, to: Descriptor.standardError)
      CurrentProcess.exit(1)
    }
    let host: SentinelHost
    do throws(StartError) {
      host = try plan.makeHost(configuration: configuration, file: configurationFile, options: options) {
        [self] in end($0)
      }
    } catch {
      fail("\(error)")
    }
    self.host = host.node
    sentinelHost = host
    loadUsers(host.node)
    listen { () throws(ListenError) in try host.start() }
    openConsole(host.node)
    hasServed = true
    supervisor.ready()
    serveSignals(host.node)
  }
  /// Keeps the sentinel alive as long as the process runs.
  private var sentinelHost: SentinelHost?

  private var console: WebServer?

  /// `tern-console`
  private func openConsole(_ host: NodeHost) {
    guard let address = ServerAddress(console: configuration.ternConsole) else { return }
    var settings = ConsoleSite.Settings()
    settings.mayWrite = configuration.ternConsoleWrites
    let site = ConsoleSite(host, settings)
    do throws(WebServer.StartError) {
      console = try WebServer.start(site, at: address)
    } catch {
      fail("\(error)")
    }
    // At every log level, since the link's token may be the only way in.
    log.log(.notice, role, "Web console: " + site.link(to: "http://\(address.bracketed)/"))
  }

  /// The file given on the command line, absolute.
  private var configurationFile: String? {
    launch.configurationFile.map { FilePaths.join(environment.currentDirectory, $0) }
  }

  /// Everything that must happen before the first socket is opened.
  private func prepare() -> NodeHost.Options {
    ServerSignals.prepare()
    if configuration.crashLogEnabled { CrashReport.install(log.path) }
    if let remark = supervisor.remark { say(remark.level, .child, remark.text) }
    announce()
    do throws(SystemError) { try CurrentProcess.changeDirectory(to: configuration.dir.path) } catch {
      fail("Can't chdir to '\(configuration.dir.path)': \(error)")
    }
    configuration.maxclients = DescriptorLimit.raise(for: configuration.maxclients, loops: configuration.ioThreads)
    var options = NodeHost.Options(identity: ProcessIdentity.make(configurationFile: configurationFile ?? ""))
    options.identity.supervisor = supervisor.kind.rawValue
    options.isServerProcess = true
    options.environment = environment
    options.log = log
    options.tls = OpenSSLLibrary()
    options.restartWatchdog = { CrashReport.restartWatchdog(milliseconds: $0) }
    options.onShutdown = { [self] status in end(status) }
    options.onRestart = { [self] milliseconds, isClean in restart(after: milliseconds, isClean: isClean) }
    return options
  }

  private func listen(_ start: () throws(ListenError) -> Void) {
    say(.notice, role, "monotonic clock: POSIX clock_gettime")
    let nowhere = "Configured to not listen anywhere, exiting."
    let hasAddress = configuration.ports.main != 0 && !configuration.bind.addresses.isEmpty
    guard hasAddress || configuration.unixsocket != nil else { fail(nowhere) }
    showBanner()
    do throws(ListenError) {
      try start()
    } catch {
      if let port = error.port {
        if error.code == Errno.addressInUse {
          let option = port == configuration.tlsPort ? "--tls-port" : "--port"
          let hint = "perhaps an installed redis-server. To choose another port: \(option) \(port + 1)"
          say(.warning, role, "Another server uses port \(port), \(hint)")
        }
        fail("Failed listening on port \(port) (TCP), aborting.")
      }
      fail(error.description)
    }
    // All addresses may be optional, and none available.
    guard host?.listeners.isListening == true else { fail(nowhere) }
    writePIDFile()
  }

  private var role: LogLine.Role {
    launch.mode == .sentinel ? .sentinel : configuration.replicaof.address == nil ? .primary : .replica
  }

  private func say(_ level: LogLevel, _ role: LogLine.Role, _ text: String) {
    if level >= configuration.loglevel { log.log(level, role, text) }
  }

  private func fail(_ text: String) -> Never {
    say(.warning, role, text)
    removeFiles()
    CurrentProcess.exitAtOnce(1)
  }

  private func announce() {
    say(.notice, .child, "oO0OoO0OoO0Oo Tern is starting oO0OoO0OoO0Oo")
    say(
      .notice, .child,
      "Tern version=\(ServerProgram.version), compatible with Redis version=\(ServerProgram.compatibleVersion), "
        + "bits=\(Int.bitWidth), pid=\(processID), just started")
    for name in launch.replacedPasswords {
      say(
        .warning, .child,
        """
        --\(name) replaces a different password in the configuration file. To use the file's, start without that \
        option.
        """
      )
    }
    if launch.hasArguments {
      say(.notice, .child, "Configuration loaded")
    } else {
      say(
        .warning, .child,
        "Warning: no config file specified, using the default config. "
          + "In order to specify a config file use tern-server /path/to/redis.conf")
    }
  }

  /// Process managers read the pid from the banner. Without the banner, one line shows the mode and the port.
  private func showBanner() {
    let showsLogo =
      configuration.alwaysShowLogo
      || (configuration.logfile.isEmpty && Descriptor.terminalColumns(of: Descriptor.standardOutput) != nil)
    guard showsLogo else { return say(.notice, role, "Running mode=\(mode), port=\(configuration.ports.main).") }
    log.write(
      """

            __
        ___( o)>   Tern \(ServerProgram.version) (compatible with Redis \(ServerProgram.compatibleVersion)) \
      \(Int.bitWidth) bit
        \\ <_. )
         `---'     Running in \(mode) mode
                   Port: \(configuration.ports.main)
                   PID: \(processID)
      \(launch.hasArguments ? "" : firstSteps)

      """)
  }

  /// Hints for a start without arguments.
  private var firstSteps: String {
    """

        Try it:    redis-cli set greeting hello
        Stop it:   Ctrl-C; the data stay in \(configuration.dir.path)
        Options:   tern-server --help

    """
  }

  private var mode: String { launch.mode == .sentinel ? "sentinel" : "standalone" }

  // MARK: files

  private func writePIDFile() {
    guard let path = configuration.pidfile ?? (configuration.daemonize ? "/var/run/redis.pid" : nil) else { return }
    do throws(SystemError) {
      pidFile = try PIDFile(path, processID: processID)
    } catch {
      say(.warning, role, "Failed to write PID file: \(error)")
    }
  }
  private var pidFile: PIDFile?
  private var hasServed = false

  /// A server that was started by mistake while another is running must not remove the other's files.
  private func removeFiles() {
    pidFile?.remove(hasServed: hasServed)
    host?.listeners.removeSocketFile()
  }

  // MARK: shutdown

  private func serveSignals(_ host: NodeHost) -> Never {
    while true {
      let signal = ServerSignals.next()
      host.log(.notice, "Received \(signal.rawValue) scheduling shutdown...")
      let options = signal == .interrupt ? configuration.shutdownOnSigint : configuration.shutdownOnSigterm
      let save: Bool? = options.contains(.save) ? true : options.contains(.nosave) ? false : nil
      host.requestShutdown(
        save: save, now: options.contains(.now), force: options.contains(.force), insists: signal == .interrupt)
    }
  }

  /// Called on the event loop. Another thread completes the files and then ends the process.
  private func end(_ status: Int32) {
    guard let host else { CurrentProcess.exitAtOnce(status) }
    supervisor.stopping()
    console?.stop()
    host.elsewhere { [self] in
      endFiles(of: host)
      removeFiles()
      host.log(.notice, "Tern is now ready to exit, bye bye...")
      // Not `exit`: other threads still run, and must not use destroyed globals.
      CurrentProcess.exitAtOnce(status)
    }
  }

  private func endFiles(of host: NodeHost) {
    // Nothing is written while data is loading, so there is nothing to complete. Otherwise shutdown would have to wait
    // for the load.
    if host.withCore({ $0.loading == nil }) { host.endFiles() }
  }

  /// DEBUG RESTART and CRASH-AND-RECOVER. Called on the event loop, like `end`.
  private func restart(after milliseconds: Int64, isClean: Bool) {
    guard let host else { CurrentProcess.exitAtOnce(1) }
    host.elsewhere { [self] in
      if isClean {
        endFiles(of: host)
        let configuration = host.withCore { $0.rewritableConfiguration }
        if let path = configurationFile,
          let failure = ConfigurationFiles.rewrite(
            path, for: configuration, environment: environment, modules: host.modules)
        {
          host.log(.warning, "CONFIG REWRITE failed: \(failure)")
        }
        removeFiles()
      }
      host.log(.notice, "Restarting in \(milliseconds) ms.")
      HostThread.sleep(microseconds: min(milliseconds, .max / 1000) * 1000)
      // Paths in the arguments are relative to that directory.
      try? CurrentProcess.changeDirectory(to: environment.currentDirectory)
      let reason = Daemon.startAnew(
        arguments, standardInput: launch.standardInput, isDetached: configuration.daemonize && supervisor.kind == .none)
      host.log(.warning, "Can't restart: \(reason)")
      CurrentProcess.exitAtOnce(1)
    }
  }
}
