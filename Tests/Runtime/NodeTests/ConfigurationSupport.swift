import Foundation
import TernEngine
import TernNode
import TestSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

extension RedisServer {
  /// CONFIG GET; values as text, since every default is.
  func parameters(_ patterns: String...) throws -> [String: String] {
    let words = try control.command(["CONFIG", "GET"] + patterns).elements ?? []
    return Dictionary(
      uniqueKeysWithValues: stride(from: 0, to: words.count - 1, by: 2).map {
        (words[$0].text ?? "", words[$0 + 1].text ?? "")
      })
  }
}

extension ConfigurationEnvironment {
  /// The real file system, as a driver serves it.
  static func onDisk(_ directory: String, input: String = "", product: String = "Redis 7.0.15")
    -> ConfigurationEnvironment
  {
    var environment = ConfigurationEnvironment()
    environment.product = product
    environment.currentDirectory = directory
    environment.enterDirectory = { path, current throws(ConfigurationReason) in
      let joined = path.hasPrefix("/") ? path : current + "/" + path
      var status = stat()
      guard stat(joined, &status) == 0 else { throw ConfigurationReason(String(cString: strerror(errno))) }
      guard status.st_mode & S_IFMT == S_IFDIR else { throw ConfigurationReason(String(cString: strerror(ENOTDIR))) }
      guard let real = realpath(joined, nil) else { throw ConfigurationReason(String(cString: strerror(errno))) }
      defer { free(real) }
      return String(cString: real)
    }
    environment.load = { pattern, directory throws(ConfigurationReason) in
      let isPattern = pattern.contains { "*?[".contains($0) }
      let path = pattern.hasPrefix("/") ? pattern : directory + "/" + pattern
      var names = [path]
      if isPattern {
        var matches = glob_t()
        defer { globfree(&matches) }
        names =
          glob(path, 0, nil, &matches) == 0
          ? (0..<Int(matches.gl_pathc)).map { String(cString: matches.gl_pathv[$0]!) } : []
      }
      var sources: [Source] = []
      for name in names {
        guard let file = FileHandle(forReadingAtPath: name) else {
          throw .cannotOpen(name, String(cString: strerror(ENOENT)))
        }
        sources.append((name, Array((try? file.readToEnd()) ?? Data())))
      }
      return sources
    }
    environment.checkLogFile = { configuration throws(ConfigurationReason) in
      let path = configuration.logfile
      guard let file = fopen(path.hasPrefix("/") ? path : configuration.dir.path + "/" + path, "a") else {
        throw ConfigurationReason(String(cString: strerror(errno)))
      }
      fclose(file)
    }
    environment.readStandardInput = { _ throws(ConfigurationReason) in Array(input.utf8) }
    environment.hasCommand = { ["get", "set", "flushall"].contains(String(decoding: $0, as: UTF8.self).lowercased()) }
    return environment
  }
}

extension Configuration {
  /// CONFIG GET as text.
  func texts(_ patterns: String...) -> [String: String] {
    Dictionary(
      uniqueKeysWithValues: parameters(matching: patterns.map { Array($0.utf8) })
        .map { (String(decoding: $0.name, as: UTF8.self), String(decoding: $0.value, as: UTF8.self)) })
  }

  /// CONFIG SET from a client on this machine; the reply's text.
  mutating func set(
    _ arguments: [[UInt8]], isLocalClient: Bool = true, isLoading: Bool = false, environment: ConfigurationEnvironment
  )
    -> String
  {
    do throws(ConfigurationSetError) {
      self = try applying(arguments, isLocalClient: isLocalClient, isLoading: isLoading, environment: environment)
        .configuration
      return "OK"
    } catch {
      return error.description
    }
  }
}

extension Directive {
  /// Tern's own directives, and those that were added after redis-server 7.0.
  static func isNewerThanRedis70(_ name: String) -> Bool {
    name.hasPrefix("tern-")
      || [
        "repl-compression", "save-rate-limit", "mirror-to", "mirror-user", "mirror-auth", "set-max-listpack-entries",
        "set-max-listpack-value", "locale-collate", "cluster-announce-human-nodename",
      ].contains(name)
  }
}
