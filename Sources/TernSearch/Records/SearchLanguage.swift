/// The language of indexed text, which lets a search find a word in all of its grammatical forms. A language is stored
/// as its name.
///
/// English and Chinese are built in. The other languages need Snowball's libstemmer. Japanese and Korean text is
/// searchable whichever language you choose.
public struct SearchLanguage: RawRepresentable, Codable, Hashable, Sendable {
  /// The language's name, as the `LANGUAGE` option of `FT.CREATE` accepts it.
  public let rawValue: String

  /// Creates a language from its name. If a record has an unknown language name, Tern uses the language of the record's
  /// type instead.
  public init(rawValue: String) { self.rawValue = rawValue }

  /// English.
  public static let english: SearchLanguage = SearchLanguage(rawValue: "english")
  /// Arabic.
  public static let arabic: SearchLanguage = SearchLanguage(rawValue: "arabic")
  /// Armenian.
  public static let armenian: SearchLanguage = SearchLanguage(rawValue: "armenian")
  /// Basque.
  public static let basque: SearchLanguage = SearchLanguage(rawValue: "basque")
  /// Catalan.
  public static let catalan: SearchLanguage = SearchLanguage(rawValue: "catalan")
  /// Chinese.
  public static let chinese: SearchLanguage = SearchLanguage(rawValue: "chinese")
  /// Danish.
  public static let danish: SearchLanguage = SearchLanguage(rawValue: "danish")
  /// Dutch.
  public static let dutch: SearchLanguage = SearchLanguage(rawValue: "dutch")
  /// Finnish.
  public static let finnish: SearchLanguage = SearchLanguage(rawValue: "finnish")
  /// French.
  public static let french: SearchLanguage = SearchLanguage(rawValue: "french")
  /// German.
  public static let german: SearchLanguage = SearchLanguage(rawValue: "german")
  /// Greek.
  public static let greek: SearchLanguage = SearchLanguage(rawValue: "greek")
  /// Hindi.
  public static let hindi: SearchLanguage = SearchLanguage(rawValue: "hindi")
  /// Hungarian.
  public static let hungarian: SearchLanguage = SearchLanguage(rawValue: "hungarian")
  /// Indonesian.
  public static let indonesian: SearchLanguage = SearchLanguage(rawValue: "indonesian")
  /// Irish.
  public static let irish: SearchLanguage = SearchLanguage(rawValue: "irish")
  /// Italian.
  public static let italian: SearchLanguage = SearchLanguage(rawValue: "italian")
  /// Lithuanian.
  public static let lithuanian: SearchLanguage = SearchLanguage(rawValue: "lithuanian")
  /// Nepali.
  public static let nepali: SearchLanguage = SearchLanguage(rawValue: "nepali")
  /// Norwegian.
  public static let norwegian: SearchLanguage = SearchLanguage(rawValue: "norwegian")
  /// Portuguese.
  public static let portuguese: SearchLanguage = SearchLanguage(rawValue: "portuguese")
  /// Romanian.
  public static let romanian: SearchLanguage = SearchLanguage(rawValue: "romanian")
  /// Russian.
  public static let russian: SearchLanguage = SearchLanguage(rawValue: "russian")
  /// Serbian.
  public static let serbian: SearchLanguage = SearchLanguage(rawValue: "serbian")
  /// Spanish.
  public static let spanish: SearchLanguage = SearchLanguage(rawValue: "spanish")
  /// Swedish.
  public static let swedish: SearchLanguage = SearchLanguage(rawValue: "swedish")
  /// Tamil.
  public static let tamil: SearchLanguage = SearchLanguage(rawValue: "tamil")
  /// Turkish.
  public static let turkish: SearchLanguage = SearchLanguage(rawValue: "turkish")
  /// Yiddish.
  public static let yiddish: SearchLanguage = SearchLanguage(rawValue: "yiddish")
}
