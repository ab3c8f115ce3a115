import TernQueryLanguage
import TestSupport
import Testing

struct LanguageTests {
  let node = SearchEngine()

  @Test(
    Stemmers.needed,
    arguments: [
      ("german", "alte Fahrräder für Kinder", "Kind fahrrad"), ("french", "des journaux", "journal"),
      ("spanish", "canciones", "canción"),
      ("russian", "Книгами", "книга"), ("turkish", "İzmir kitapları", "izmir kitap"),
      ("turkish", "Irmak Kızları", "ırmak KIZ"),
    ])
  func `an index finds the forms of its language's words`(language: String, stored: String, asked: String) {
    #expect(node.ask("FT.CREATE i LANGUAGE \(language) SCHEMA t TEXT") == "OK")
    node.ask("HSET a t '\(stored)'")
    #expect(
      node.find(asked) == "a" && node.find(asked, "LANGUAGE \(language)") == "a" && node.find(asked, "VERBATIM") == "")
    node.ask("DEL a")
    #expect(node.info("num_terms") == "0")
  }

  @Test(Stemmers.needed) func `the library has every language`() {
    #expect(Language.all.compactMap(\.problem) == [])
  }

  @Test(Stemmers.needed) func `each document can name its language`() {
    node.ask("FT.CREATE i LANGUAGE_FIELD lang SCHEMA t TEXT")
    node.ask("HSET de lang German t Kinder")
    node.ask("HSET en lang klingon t 'kinder kinds'")
    node.ask("HSET fr lang french t journaux")
    #expect(node.find("kinder") == "de en" && node.find("kind") == "de en" && node.find("kindern") == "de")
    #expect(node.find("journal") == "fr" && node.find("jour*|kinder", "VERBATIM") == "de en fr")
    #expect(node.find("kindern", "LANGUAGE english") == "")
    node.ask("HSET fr lang english")
    #expect(node.find("journal") == "" && node.info("index_definition").contains("language_field, lang"))
    #expect(node.ask("FT.SEARCH i kindern RETURN 1 t HIGHLIGHT") == "[1, de, [t, <b>Kinder</b>]]")
  }

  @Test func `Chinese, Japanese and Korean words are found inside a sentence`() {
    node.ask("FT.CREATE i SCHEMA t TEXT")
    node.ask("HSET zh t 今天天气很好，我的iPhone手机坏了")
    node.ask("HSET apart t 气候天空")
    node.ask("HSET ja t 東京タワーへ行きました。")
    node.ask("HSET ko t '서울에서 만나요'")
    let cases = [
      ("天气", "zh"), ("天天", "zh"), ("气天", ""), ("天", "apart zh"), ("iphone", "zh"), ("iPhone手机", "zh"), ("的iph*", "zh"),
      ("*天气*", "zh"),
      (#""天气很好""#, "zh"), ("手机 天气", "zh"), ("天 -天气", "apart"), ("タワー", "ja"), ("東京|서울", "ja ko"), ("%天气%", "zh"),
      ("w'*天气*'", "zh"),
    ]
    for (query, keys) in cases { #expect(node.find(query) == keys, "\(query)") }
    #expect(node.find("w'天?好'").hasPrefix("A wildcard with Chinese"))
    #expect(node.ask("FT.SEARCH i タワー HIGHLIGHT") == "[1, ja, [t, 東京<b>タワー</b>へ行きました。]]")
  }

  @Test func `punctuation and spaces end a word of ideographs, and a stop word does not`() {
    node.ask("FT.CREATE i SCHEMA t TEXT")
    for (key, text) in [("a", "维生素A"), ("c", "维生素C"), ("q", "这是“Apple”公司"), ("s", "他说：很好。人们走了"), ("ko", "아버지 가방")] {
      node.ask("HSET \(key) t '\(text)'")
    }
    let cases = [
      ("维生素A", "a"), ("维生素", "a c"), ("apple", "q"), ("“公司”", "q"), ("很好\u{3000}他说", "s"), ("很好，他说", "s"),
      ("很好 ？", "s"),
      ("很好，the", "s"), ("好人", ""), ("지가", ""), (#""很好 人们""#, "s"), (#""아버지 가방""#, "ko"), (#""가방 아버지""#, ""),
    ]
    for (query, keys) in cases { #expect(node.find(query) == keys, "\(query)") }
  }

  @Test func `only the query's own words of ideographs are highlighted`() {
    node.ask("FT.CREATE i SCHEMA t TEXT")
    node.ask("HSET a t 北京在南方，南京在北方")
    #expect(node.ask("FT.SEARCH i 南京 HIGHLIGHT") == "[1, a, [t, 北京在南方，<b>南京</b>在北方]]")
    #expect(node.ask("FT.SEARCH i 京 HIGHLIGHT") == "[1, a, [t, 北<b>京</b>在南方，南<b>京</b>在北方]]")
  }

  @Test(Stemmers.needed) func `the language of a JSON document is named by a path`() {
    #expect(node.ask("FT.CREATE i ON JSON LANGUAGE_FIELD lang SCHEMA $.t AS t TEXT").contains("is a path such as"))
    node.ask("FT.CREATE i ON JSON LANGUAGE_FIELD $.lang SCHEMA $.t AS t TEXT")
    node.ask(#"JSON.SET a $ '{"lang":"german","t":"Kinder"}'"#)
    #expect(node.find("kind") == "a")
  }
}
