// Tells ThreadSanitizer that a task goes on after the thread that has resumed its continuation.
//
// The runtime reports that order only if the task was suspended, and not if the continuation was resumed before the task began to wait. In
// both cases it has released the task's address. A task frees a frame when an asynchronous call returns, so it acquires the address there.
#define _GNU_SOURCE
#include "CRaces.h"

#if __has_feature(thread_sanitizer) && defined(__linux__)
#include <dlfcn.h>
#include <sanitizer/tsan_interface.h>

__attribute__((swiftcall)) void *swift_task_getCurrent(void);
__attribute__((swiftcall)) void swift_task_dealloc(void *frame);

static __typeof__(&swift_task_dealloc) real_dealloc;

__attribute__((constructor)) static void find_original(void) { real_dealloc = dlsym(RTLD_NEXT, "swift_task_dealloc"); }

__attribute__((swiftcall)) void swift_task_dealloc(void *frame) {
  void *task = swift_task_getCurrent();
  if (task) __tsan_acquire(task);
  real_dealloc(frame);
}

// The standard library reads the continuation's result before that.
const char *__tsan_default_suppressions(void) { return "race_top:withUnsafe*Continuation\n"; }
#endif
