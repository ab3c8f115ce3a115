/// The progress of loading files or of receiving a full sync, during which clients get the error LOADING.
package struct LoadingState {
  /// When the load began, in milliseconds since 1970.
  package var startedAt: Int64
  /// The size of the files or of the full sync, or 0 if it is unknown.
  package var totalBytes: Int64
  package var loadedBytes: Int64 = 0
  /// The number of keys loaded so far.
  package var keys: Int = 0
  /// When the load last reported progress, in milliseconds since 1970.
  package var movedAt: Int64 = 0
  /// The memory use of the server that wrote the RDB file, as recorded in that file. INFO reports it.
  package var memoryBytes: Int64 = 0

  package var progress: WorkProgress {
    WorkProgress(done: loadedBytes, total: totalBytes, milliseconds: max(0, movedAt - startedAt))
  }
}
