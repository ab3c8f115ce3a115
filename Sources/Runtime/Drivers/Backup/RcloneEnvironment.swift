/// The variables that rclone gets: those that say where a remote is, and how to connect and log in.
///
/// rclone takes every option from a variable, too, and the program's environment may have some for another use of
/// rclone. With `RCLONE_MAX_AGE` or `RCLONE_EXCLUDE`, a good backup looks empty. With `RCLONE_DRY_RUN`, an upload
/// succeeds without writing anything. Each release adds options, so this lists what is allowed.
enum RcloneEnvironment {
  /// Lists further names, such as those that a credential helper reads.
  private static let additions: Substring = "TERN_RCLONE_VARIABLES"

  private static let names: Set<Substring> = words(
    """
    PATH HOME USER LOGNAME TMPDIR TZ LANG LD_LIBRARY_PATH SSL_CERT_FILE SSL_CERT_DIR SSH_AUTH_SOCK
    HTTP_PROXY HTTPS_PROXY ALL_PROXY NO_PROXY http_proxy https_proxy all_proxy no_proxy
    """)

  /// The first words of the variables that the clouds' own libraries read, and of the variables that locate
  /// configuration files.
  private static let families: Set<Substring> = words(
    "AWS AZURE MSI IDENTITY IMDS GOOGLE GCE CLOUDSDK OS ST OCI HADOOP KRB5 KRB5CCNAME XDG")

  /// rclone's general options, after `RCLONE_`, that concern the connection.
  private static let connectionOptions: Set<Substring> = words(
    """
    PASSWORD_COMMAND CA_CERT CLIENT_CERT CLIENT_KEY CLIENT_PASS NO_CHECK_CERTIFICATE BIND DSCP HTTP_PROXY USER_AGENT
    HEADER HEADER_UPLOAD HEADER_DOWNLOAD USE_COOKIES DISABLE_HTTP2 DISABLE_HTTP_KEEP_ALIVES CACHE_DIR TEMP_DIR
    """)

  /// The kinds of remotes, as in `RCLONE_S3_REGION`.
  private static let backends: Set<Substring> = words(
    """
    ALIAS AZUREBLOB AZUREFILES B2 BOX CACHE CHUNKER COMBINE COMPRESS CRYPT DRIVE DROPBOX FICHIER FILEFABRIC FILELU
    FILESCOM FTP GCS GOFILE HASHER HDFS HIDRIVE HTTP ICLOUDDRIVE INTERNETARCHIVE JOTTACLOUD KOOFR LINKBOX MAILRU MEGA
    NETSTORAGE ONEDRIVE OOS OPENDRIVE PCLOUD PIKPAK PIXELDRAIN PREMIUMIZEME PROTONDRIVE PUTIO QINGSTOR QUATRIX S3
    SEAFILE SFTP SHAREFILE SIA SMB STORJ SUGARSYNC SWIFT TARDIGRADE ULOZTO UNION UPTOBOX WEBDAV YANDEX ZOHO
    """)

  /// Options of those kinds that show other files than the present ones.
  private static let views: Set<Substring> = words(
    "VERSIONS VERSION_AT VERSION_DELETED TRASHED_ONLY STARRED_ONLY AUTH_OWNER_ONLY OWNED_BY")

  /// - Parameter all: the environment, as `NAME=VALUE`
  static func variables(from all: [String]) -> [String] {
    let list: String? = all.first { name(of: $0) == additions }
    let added: Set<Substring> = words(list?.dropFirst(additions.count + 1) ?? "")
    return all.filter { configuresRemote(name(of: $0)) || added.contains(name(of: $0)) }
  }

  static func name(of variable: String) -> Substring { Substring(variable.utf8.prefix { $0 != UInt8(ascii: "=") }) }

  private static func configuresRemote(_ name: Substring) -> Bool {
    let family: Substring = name.prefix { $0 != "_" }
    guard family == "RCLONE" else { return names.contains(name) || families.contains(family) }
    let option: Substring = name.dropFirst(family.count + 1)
    let backend: Substring = option.prefix { $0 != "_" }
    // The configuration file, its password, and the settings of one remote by its name.
    if backend == "CONFIG" || connectionOptions.contains(option) { return true }
    return backends.contains(backend) && !views.contains(option.dropFirst(backend.count + 1))
  }

  private static func words(_ text: Substring) -> Set<Substring> {
    Set(text.split { $0.isWhitespace || $0 == "," })
  }
}
