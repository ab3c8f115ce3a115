/// Redis's defaults for the directives whose defaults are safer in Tern. A comparison states them on both sides.
enum RedisPersistence {
  static let options = ["--appendonly", "no", "--appendfsync", "everysec"]
  static let lines = "appendonly no\nappendfsync everysec\n"
}
