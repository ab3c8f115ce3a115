import TernEngine
import TernNode
import Testing

/// Passwords in configuration files and command lines.
@Suite struct PasswordTextTests {
  private func refusal(of line: String) -> String? {
    do {
      _ = try Configuration.parse(Array(line.utf8), environment: ConfigurationEnvironment())
      return nil
    } catch {
      return error.description
    }
  }

  @Test(arguments: [
    ("requirepass ${REDIS_PASSWORD}", "unexpanded"), ("masterauth $(PASSWORD)", "unexpanded"),
    ("requirepass \"${PASSWORD:-secret}\"", "unexpanded"), ("requirepass “secret”", "typographic"),
    ("rename-command FLUSHALL “”", "typographic"),
    ("appendonly yes  # keep a log", "a comment"),
  ])
  func `a line that cannot be meant as it stands is refused with its cause`(line: String, cause: String) {
    #expect(refusal(of: line)?.contains(cause) == true)
  }

  @Test(arguments: ["requirepass “canary”", "masterauth canary # prod", "user a >canary\nuser a on \">canary\""])
  func `an error does not quote a password`(line: String) {
    #expect(refusal(of: line)?.contains("canary") == false)
  }

  @Test(arguments: ["$ecret", "${}", "${a!b}", "a${B}", "“a", "#hash"])
  func `other passwords with such characters are accepted`(password: String) {
    #expect(refusal(of: "requirepass \(password)") == nil)
  }

  @Test(arguments: [
    (["--port", "1", "--requirepass", "a", "--dir", "b"], [4]), (["--masterauth a", "--port", "1"], [1]),
    (["--requirepass", "--a", "--port", "1"], [2]), (["--user", "app", "on", ">a", "~*"], [4]),
    (["--user app on >a"], [1]), (["s.conf", "--sentinel", "auth-pass", "shop", "a", "--sentinel"], [5]),
    (["--sentinel", "--REQUIREPASS", "a"], [3]), (["--restore", "rclone::s3,secret_access_key=a:b"], [2]),
  ])
  func `only the passwords of a command line are hidden`(options: [String], positions: [Int]) {
    #expect(SecretArguments.positions(in: ["tern-server"] + options) == positions)
  }

  @Test func `advice quotes an apostrophe for the shell`() {
    #expect(ShellWord.quoted("Ada's $HOME") == #"'Ada'\''s $HOME'"#)
  }

  @Test func `a line break in a value adds no field to INFO`() {
    var info = InfoBuilder()
    info.field("config_file", "a\r\nrole:forged")
    #expect(info.text == "config_file:a  role:forged\r\n")
  }
}
