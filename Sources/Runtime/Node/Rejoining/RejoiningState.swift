/// What a member keeps in order to continue with a new leader without a full sync; see `NodeCore+Rejoining.swift`.
struct RejoiningState {
  let checkpoints: Checkpoints = Checkpoints()
  /// The link whose PSYNC waits.
  var link: Int?
  var cuts: Int = 0
  var reloads: Int = 0
}
