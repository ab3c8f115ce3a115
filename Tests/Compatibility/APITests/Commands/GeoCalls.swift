// These calls are only compiled. They pin the labels and result types of the typed commands.

import Tern

func runGeo(_ db: StandaloneKeyspace) throws {
  let _: Double? = try db.geodist("a", member1: "a", member2: "a")
  let _: [Bytes?] = try db.geohash("a", members: ["a"])
  let _: [GeoCoordinates?] = try db.geopos("a", members: ["a"])
  let _: [GeoMatch] = try db.georadiusRo("a", longitude: 1.5, latitude: 1.5, radius: 1.5, unit: .m)
  let _: [GeoMatch] = try db.georadiusbymemberRo("a", member: "a", radius: 1.5, unit: .m)
  let _: [GeoMatch] = try db.geosearch("a", from: .member("b"), by: .circle(.init(radius: 1.5, unit: .m)))
  try db.geoadd("a", data: [.init(longitude: 1.5, latitude: 1.5, member: "a")])
  try db.georadius("a", longitude: 1.5, latitude: 1.5, radius: 1.5, unit: .m)
  try db.georadiusbymember("a", member: "a", radius: 1.5, unit: .m)
  try db.geosearchstore(destination: "a", source: "a", from: .member("b"), by: .circle(.init(radius: 1.5, unit: .m)))
}

func readGeo(_ db: borrowing Reader) throws {
  let _: Double? = try db.geodist("a", member1: "a", member2: "a", unit: .m)
  let _: [Bytes?] = try db.geohash("a", members: ["a"])
  let _: [GeoCoordinates?] = try db.geopos("a", members: ["a"])
  let _: [GeoMatch] = try db.georadiusRo(
    "a", longitude: 1.5, latitude: 1.5, radius: 1.5, unit: .m, withcoord: true, withdist: true, withhash: true,
    countBlock: .init(count: 1, any: true), order: .asc)
  let _: [GeoMatch] = try db.georadiusbymemberRo(
    "a", member: "a", radius: 1.5, unit: .m, withcoord: true, withdist: true, withhash: true,
    countBlock: .init(count: 1, any: true),
    order: .asc)
  let _: [GeoMatch] = try db.geosearch(
    "a", from: .member("b"), by: .circle(.init(radius: 1.5, unit: .m)), order: .asc,
    countBlock: .init(count: 1, any: true),
    withcoord: true, withdist: true, withhash: true)
}

func writeGeo(_ db: borrowing Writer) throws {
  let _: Double? = try db.geodist("a", member1: "a", member2: "a", unit: .m)
  let _: [Bytes?] = try db.geohash("a", members: ["a"])
  let _: [GeoCoordinates?] = try db.geopos("a", members: ["a"])
  let _: [GeoMatch] = try db.georadiusRo(
    "a", longitude: 1.5, latitude: 1.5, radius: 1.5, unit: .m, withcoord: true, withdist: true, withhash: true,
    countBlock: .init(count: 1, any: true), order: .asc)
  let _: [GeoMatch] = try db.georadiusbymemberRo(
    "a", member: "a", radius: 1.5, unit: .m, withcoord: true, withdist: true, withhash: true,
    countBlock: .init(count: 1, any: true),
    order: .asc)
  let _: [GeoMatch] = try db.geosearch(
    "a", from: .member("b"), by: .circle(.init(radius: 1.5, unit: .m)), order: .asc,
    countBlock: .init(count: 1, any: true),
    withcoord: true, withdist: true, withhash: true)
  let _: Int = try db.geoadd(
    "a", condition: .nx, change: true, data: [.init(longitude: 1.5, latitude: 1.5, member: "a")])
  let _: FoundOrStored<GeoMatch> = try db.georadius(
    "a", longitude: 1.5, latitude: 1.5, radius: 1.5, unit: .m, withcoord: true, withdist: true, withhash: true,
    countBlock: .init(count: 1, any: true), order: .asc, store: .storekey("b"))
  let _: FoundOrStored<GeoMatch> = try db.georadiusbymember(
    "a", member: "a", radius: 1.5, unit: .m, withcoord: true, withdist: true, withhash: true,
    countBlock: .init(count: 1, any: true),
    order: .asc, store: .storekey("b"))
  let _: Int = try db.geosearchstore(
    destination: "a", source: "a", from: .member("b"), by: .circle(.init(radius: 1.5, unit: .m)), order: .asc,
    countBlock: .init(count: 1, any: true), storedist: true)
}

func awaitGeo(_ store: TernKeyspace) async throws {
  let _: Int = try await store.geoadd(
    "a", condition: .nx, change: true, data: [.init(longitude: 1.5, latitude: 1.5, member: "a")])
  let _: Double? = try await store.geodist("a", member1: "a", member2: "a")
  let _: [Bytes?] = try await store.geohash("a", members: ["a"])
  let _: [GeoCoordinates?] = try await store.geopos("a", members: ["a"])
  let _: FoundOrStored<GeoMatch> = try await store.georadius(
    "a", longitude: 1.5, latitude: 1.5, radius: 1.5, unit: .m, withcoord: true, withdist: true, withhash: true,
    countBlock: .init(count: 1, any: true), order: .asc, store: .storekey("b"))
  let _: [GeoMatch] = try await store.georadiusRo("a", longitude: 1.5, latitude: 1.5, radius: 1.5, unit: .m)
  let _: FoundOrStored<GeoMatch> = try await store.georadiusbymember(
    "a", member: "a", radius: 1.5, unit: .m, withcoord: true, withdist: true, withhash: true,
    countBlock: .init(count: 1, any: true),
    order: .asc, store: .storekey("b"))
  let _: [GeoMatch] = try await store.georadiusbymemberRo("a", member: "a", radius: 1.5, unit: .m)
  let _: [GeoMatch] = try await store.geosearch(
    "a", from: .member("b"), by: .circle(.init(radius: 1.5, unit: .m)), order: .asc,
    countBlock: .init(count: 1, any: true),
    withcoord: true, withdist: true, withhash: true)
  let _: Int = try await store.geosearchstore(
    destination: "a", source: "a", from: .member("b"), by: .circle(.init(radius: 1.5, unit: .m)))
}

func declareGeo() {
  let _: KeyspaceCommand<Double?> = .geodist("a", member1: "a", member2: "a", unit: .m)
  let _: KeyspaceCommand<FoundOrStored<GeoMatch>> = .georadius(
    "a", longitude: 1.5, latitude: 1.5, radius: 1.5, unit: .m, withcoord: true, withdist: true, withhash: true,
    countBlock: .init(count: 1, any: true), order: .asc, store: .storekey("b"))
  let _: KeyspaceCommand<FoundOrStored<GeoMatch>> = .georadiusbymember(
    "a", member: "a", radius: 1.5, unit: .m, withcoord: true, withdist: true, withhash: true,
    countBlock: .init(count: 1, any: true),
    order: .asc, store: .storekey("b"))
  let _: KeyspaceCommand<Int> = .geoadd(
    "a", condition: .nx, change: true, data: [.init(longitude: 1.5, latitude: 1.5, member: "a")])
  let _: KeyspaceCommand<Int> = .geosearchstore(
    destination: "a", source: "a", from: .member("b"), by: .circle(.init(radius: 1.5, unit: .m)), order: .asc,
    countBlock: .init(count: 1, any: true), storedist: true)
  let _: KeyspaceCommand<[Bytes?]> = .geohash("a", members: ["a"])
  let _: KeyspaceCommand<[GeoCoordinates?]> = .geopos("a", members: ["a"])
  let _: KeyspaceCommand<[GeoMatch]> = .georadiusRo(
    "a", longitude: 1.5, latitude: 1.5, radius: 1.5, unit: .m, withcoord: true, withdist: true, withhash: true,
    countBlock: .init(count: 1, any: true), order: .asc)
  let _: KeyspaceCommand<[GeoMatch]> = .georadiusbymemberRo(
    "a", member: "a", radius: 1.5, unit: .m, withcoord: true, withdist: true, withhash: true,
    countBlock: .init(count: 1, any: true),
    order: .asc)
  let _: KeyspaceCommand<[GeoMatch]> = .geosearch(
    "a", from: .member("b"), by: .circle(.init(radius: 1.5, unit: .m)), order: .asc,
    countBlock: .init(count: 1, any: true),
    withcoord: true, withdist: true, withhash: true)
}

func optionsGeo1() {
  let _: [GEOADD.Condition] = [.nx, .xx]
  let geoadddata = GEOADD.Data(longitude: 1.5, latitude: 1.5, member: "a")
  let _ = (geoadddata.longitude as Double, geoadddata.latitude as Double, geoadddata.member as Bytes)
  let _: [GEODIST.Unit] = [.m, .km, .ft, .mi]
  let _: [GEORADIUS.Unit] = [.m, .km, .ft, .mi]
  let georadiuscountblock = GEORADIUS.CountBlock(count: 1)
  let _ = (georadiuscountblock.count as Int, georadiuscountblock.any as Bool)
  let _: [GEORADIUS.Order] = [.asc, .desc]
  let _: [GEORADIUS.Store] = [.storekey("b"), .storedistkey("b")]
  let _: [GEORADIUSBYMEMBER.Unit] = [.m, .km, .ft, .mi]
  let georadiusbymembercountblock = GEORADIUSBYMEMBER.CountBlock(count: 1)
  let _ = (georadiusbymembercountblock.count as Int, georadiusbymembercountblock.any as Bool)
  let _: [GEORADIUSBYMEMBER.Order] = [.asc, .desc]
  let _: [GEORADIUSBYMEMBER.Store] = [.storekey("b"), .storedistkey("b")]
  let _: [GEORADIUSBYMEMBERRO.Unit] = [.m, .km, .ft, .mi]
  let georadiusbymemberrocountblock = GEORADIUSBYMEMBERRO.CountBlock(count: 1)
  let _ = (georadiusbymemberrocountblock.count as Int, georadiusbymemberrocountblock.any as Bool)
  let _: [GEORADIUSBYMEMBERRO.Order] = [.asc, .desc]
  let _: [GEORADIUSRO.Unit] = [.m, .km, .ft, .mi]
  let georadiusrocountblock = GEORADIUSRO.CountBlock(count: 1)
  let _ = (georadiusrocountblock.count as Int, georadiusrocountblock.any as Bool)
  let _: [GEORADIUSRO.Order] = [.asc, .desc]
  let geosearchfromlonlat = GEOSEARCH.Fromlonlat(longitude: 1.5, latitude: 1.5)
  let _ = (geosearchfromlonlat.longitude as Double, geosearchfromlonlat.latitude as Double)
  let _: [GEOSEARCH.From] = [.member("b"), .fromlonlat(.init(longitude: 1.5, latitude: 1.5))]
  let _: [GEOSEARCH.Unit] = [.m, .km, .ft, .mi]
  let geosearchcircle = GEOSEARCH.Circle(radius: 1.5, unit: .m)
  let _ = (geosearchcircle.radius as Double, geosearchcircle.unit as GEOSEARCH.Unit)
  let geosearchbox = GEOSEARCH.Box(width: 1.5, height: 1.5, unit: .m)
  let _ = (geosearchbox.width as Double, geosearchbox.height as Double, geosearchbox.unit as GEOSEARCH.Unit)
  let _: [GEOSEARCH.By] = [.circle(.init(radius: 1.5, unit: .m)), .box(.init(width: 1.5, height: 1.5, unit: .m))]
  let _: [GEOSEARCH.Order] = [.asc, .desc]
  let geosearchcountblock = GEOSEARCH.CountBlock(count: 1)
  let _ = (geosearchcountblock.count as Int, geosearchcountblock.any as Bool)
  let geosearchstorefromlonlat = GEOSEARCHSTORE.Fromlonlat(longitude: 1.5, latitude: 1.5)
  let _ = (geosearchstorefromlonlat.longitude as Double, geosearchstorefromlonlat.latitude as Double)
  let _: [GEOSEARCHSTORE.From] = [.member("b"), .fromlonlat(.init(longitude: 1.5, latitude: 1.5))]
  let _: [GEOSEARCHSTORE.Unit] = [.m, .km, .ft, .mi]
  let geosearchstorecircle = GEOSEARCHSTORE.Circle(radius: 1.5, unit: .m)
  let _ = (geosearchstorecircle.radius as Double, geosearchstorecircle.unit as GEOSEARCHSTORE.Unit)
}

func optionsGeo2() {
  let geosearchstorebox = GEOSEARCHSTORE.Box(width: 1.5, height: 1.5, unit: .m)
  let _ = (
    geosearchstorebox.width as Double, geosearchstorebox.height as Double, geosearchstorebox.unit as GEOSEARCHSTORE.Unit
  )
  let _: [GEOSEARCHSTORE.By] = [.circle(.init(radius: 1.5, unit: .m)), .box(.init(width: 1.5, height: 1.5, unit: .m))]
  let _: [GEOSEARCHSTORE.Order] = [.asc, .desc]
  let geosearchstorecountblock = GEOSEARCHSTORE.CountBlock(count: 1)
  let _ = (geosearchstorecountblock.count as Int, geosearchstorecountblock.any as Bool)
}
