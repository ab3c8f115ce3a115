internal import TernQuorum

/// The changes of a `DataState`. Each has the name of its method there.
package enum DataTransition: CoveredCase {
  case beginLoad, endLoad
  case beginSync, abandonSync, installSync
  case unload, drop, acceptLoss
  case beginRollback, beginReload, endReplay
  case outdateFiles, requestTruncation, filesCaughtUp
}
