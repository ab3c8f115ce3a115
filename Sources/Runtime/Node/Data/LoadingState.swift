/// The progress of loading files, or a full sync, while clients get LOADING.
package struct LoadingState {
  package var startedAt: Int64
  package var totalBytes: Int64
  package var loadedBytes: Int64 = 0
  package var keys = 0
  package var movedAt: Int64 = 0
  package var memoryBytes: Int64 = 0

  package var progress: WorkProgress {
    WorkProgress(done: loadedBytes, total: totalBytes, milliseconds: max(0, movedAt - startedAt))
  }
}
