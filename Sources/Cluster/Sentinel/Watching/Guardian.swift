/// The part of a sentinel's work that only guarded groups need (`WatchState`). It borrows the group for each step.
///
/// | extension | job |
/// |---|---|
/// | Nodes | follows the nodes' reports about their quorum |
/// | Records | keeps the record of elections, together with the other sentinels |
/// | Logins | shows other sentinels the group's password, without which they refuse records |
/// | Choice | decides who is promoted |
/// | Promotion | orders the winner to lead |
/// | Renewal | gives a working primary a new epoch |
struct Guardian {
  var group: MonitoredGroup
}

extension MonitoredGroup {
  var isGuarded: Bool { watch.isGuarded }

  var guardian: Guardian {
    get { Guardian(group: self) }
    _modify {
      // The group is moved, so that changing its instances does not copy them.
      var guardian = Guardian(group: consume self)
      defer { self = guardian.group }
      yield &guardian
    }
  }
}
