#define _GNU_SOURCE
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>
#if defined(__GLIBC__)
#include <malloc.h>
#endif

#include "CTern.h"
#include "CTernSystem.h"

static void *map(size_t bytes, int protection, int flags) {
  void *p = mmap(NULL, bytes, protection, MAP_PRIVATE | MAP_ANONYMOUS | flags, -1, 0);
  return p == MAP_FAILED ? NULL : p;
}

void *tern_pages_map(size_t bytes) { return map(bytes, PROT_READ | PROT_WRITE, 0); }
void tern_pages_unmap(void *p, size_t bytes) { munmap(p, bytes); }

void *tern_pages_map_aligned(size_t bytes) {
  char *start = tern_pages_map(2 * bytes);
  if (start == NULL) return NULL;
  // The upper part, so that successive regions adjoin and count as one mapping.
  size_t after = (uintptr_t)start & (bytes - 1);
  char *region = start + bytes - after;
  munmap(start, bytes - after);
  if (after > 0) munmap(region + bytes, after);
#if defined(MADV_NOHUGEPAGE)
  // Huge pages would save 3 % of a GET's time, but the system may stop a writer for milliseconds to provide one, and they would undo
  // `tern_pages_discard`.
  madvise(region, bytes, MADV_NOHUGEPAGE);
#endif
  return region;
}

void tern_pages_discard(void *p, size_t bytes) {
  uintptr_t mask = (uintptr_t)sysconf(_SC_PAGESIZE) - 1, start = ((uintptr_t)p + mask) & ~mask, end = ((uintptr_t)p + bytes) & ~mask;
  if (start >= end) return;
#if defined(__APPLE__)
  // With the other kinds of advice, the pages count for the process until the system runs out of memory.
  if (madvise((void *)start, end - start, MADV_FREE_REUSABLE) != 0) madvise((void *)start, end - start, MADV_FREE);
#else
  madvise((void *)start, end - start, MADV_DONTNEED);
#endif
}

int tern_has_room(size_t bytes) {
  void *space = bytes > SIZE_MAX / 3 ? NULL : map(3 * bytes, PROT_NONE, 0);
  if (space == NULL) return 0;
  int is_granted = tern_space_commit(space, bytes) == 0;
  munmap(space, 3 * bytes);
  return is_granted;
}

uint64_t tern_space_limit(void) {
  struct rlimit limit;
  return getrlimit(RLIMIT_AS, &limit) == 0 ? (uint64_t)limit.rlim_cur : UINT64_MAX;
}

void *tern_space_reserve(size_t bytes) { return map(bytes, PROT_NONE, MAP_NORESERVE); }
int tern_space_commit(void *p, size_t bytes) { return mprotect(p, bytes, PROT_READ | PROT_WRITE); }

void *tern_reallocate(void *block, size_t bytes) { return realloc(block, bytes); }
void tern_free(void *block) { free(block); }

// At first glibc returns free memory to the system as soon as there are 128 KB of it. After a large block was freed, it keeps up to twice
// that size (see M_MMAP_THRESHOLD in mallopt(3)). Setting the limits with mallopt would stop them from growing for larger values.
void tern_keep_freed_buffers(void) {
#if defined(__GLIBC__)
  void *volatile block = malloc(8 << 20);
  free(block);
#endif
}

// malloc_trim leaves the end of each thread's arena alone, where glibc keeps up to 64 MB. Only the limits prevent that.
void tern_return_freed_buffers(void) {
#if defined(__GLIBC__)
  if (getenv("GLIBC_TUNABLES") == NULL && getenv("MALLOC_MMAP_THRESHOLD_") == NULL && getenv("MALLOC_TRIM_THRESHOLD_") == NULL) {
    mallopt(M_MMAP_THRESHOLD, 4 << 20);
    mallopt(M_TRIM_THRESHOLD, 4 << 20);
  }
  malloc_trim(0);
#endif
}
