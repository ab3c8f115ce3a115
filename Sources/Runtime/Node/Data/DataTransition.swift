internal import TernQuorum

/// The transitions of a `DataState`, listed so that tests can check that each is reached. Each case is named after the
/// method of `DataState` that performs it.
package enum DataTransition: CoveredCase {
  case beginLoad, endLoad
  case beginSync, abandonSync, installSync
  case unload, drop, acceptLoss
  case beginRollback, beginReload, endReplay
  case outdateFiles, requestTruncation, filesCaughtUp
}
