// Tells ThreadSanitizer that Swift's `Mutex` orders the threads that had to wait for it.
//
// On Linux, the sanitizer sees only the inlined fast path, which is an atomic operation on the lock's address. The slow paths are in the
// standard library, which is not instrumented. These definitions take their place in the test program, and call them. Tern's other locks
// are pthread's, which the sanitizer knows.
#define _GNU_SOURCE
#include "CRaces.h"

bool tern_detects_races(void) { return __has_feature(thread_sanitizer); }

#if __has_feature(thread_sanitizer) && defined(__linux__)
#include <dlfcn.h>
#include <sanitizer/tsan_interface.h>
#include <stdint.h>

#define LOCK "$s15Synchronization12_MutexHandleV9_lockSlowyys6UInt32VF"
#define TRY_LOCK "$s15Synchronization12_MutexHandleV12_tryLockSlowSbyF"
#define UNLOCK "$s15Synchronization12_MutexHandleV11_unlockSlowyyF"
#define METHOD __attribute__((swiftcall))
#define SELF __attribute__((swift_context))

METHOD void lock(uint32_t thread, SELF void *mutex) __asm__(LOCK);
METHOD bool try_lock(SELF void *mutex) __asm__(TRY_LOCK);
METHOD void unlock(SELF void *mutex) __asm__(UNLOCK);

static __typeof__(&lock) real_lock;
static __typeof__(&try_lock) real_try_lock;
static __typeof__(&unlock) real_unlock;

__attribute__((constructor)) static void find_originals(void) {
  real_lock = dlsym(RTLD_NEXT, LOCK);
  real_try_lock = dlsym(RTLD_NEXT, TRY_LOCK);
  real_unlock = dlsym(RTLD_NEXT, UNLOCK);
}

METHOD void lock(uint32_t thread, SELF void *mutex) {
  real_lock(thread, mutex);
  __tsan_acquire(mutex);
}

METHOD bool try_lock(SELF void *mutex) {
  if (!real_try_lock(mutex)) return false;
  __tsan_acquire(mutex);
  return true;
}

METHOD void unlock(SELF void *mutex) {
  __tsan_release(mutex);
  real_unlock(mutex);
}
#endif
