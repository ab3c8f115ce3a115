// Static inlines that Swift has no spelling for: prefetch, page-backed memory, and C's number formats, which Redis's
// replies are defined by (strtod, %.17g, long double). Header only, so that they inline into the engine.
#pragma once
#include <errno.h>
#include <float.h>
#include <math.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "CTernMachine.h"
#include "CTernSockets.h"

static inline void tern_prefetch(const void *p) { __builtin_prefetch(p, 0, 3); }

// For builds with TERN_POISON_HEAP; no others call these. Swift does not tell its C importer of -sanitize=address, so the macros
// ASAN_POISON_MEMORY_REGION and ASAN_UNPOISON_MEMORY_REGION would be empty here.
#if __has_include(<sanitizer/asan_interface.h>)
#include <sanitizer/asan_interface.h>

static inline void tern_poison(void *p, size_t bytes) { __asan_poison_memory_region(p, bytes); }
static inline void tern_unpoison(void *p, size_t bytes) { __asan_unpoison_memory_region(p, bytes); }

// The allocator's own access to the link of a free block, which stays poisoned for all other code.
struct __attribute__((packed, may_alias)) tern_link { void *next; };
__attribute__((no_sanitize("address"), noinline)) static inline void *tern_link_load(void *p) { return ((struct tern_link *)p)->next; }
__attribute__((no_sanitize("address"), noinline)) static inline void tern_link_store(void *p, void *next) {
  ((struct tern_link *)p)->next = next;
}
#endif

// For a loop that reads a word until it changes.
static inline void tern_pause(void) {
#if defined(__x86_64__) || defined(__i386__)
  __builtin_ia32_pause();
#elif defined(__aarch64__)
  __asm__ volatile("isb");
#endif
}

// A short pause between two attempts to take a lock, which leaves the lock's cache line to its holder.
static inline void tern_relax(void) {
  for (int i = 0; i < 4; i++) tern_pause();
}

static inline int tern_memcmp(const void *a, const void *b, size_t n) { return n == 0 ? 0 : memcmp(a, b, n); }

/// `bytes` of zeroed, page-aligned memory, or NULL. Pages become resident when they are touched.
static inline void *tern_pages_map(size_t bytes) {
  void *p = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  return p == MAP_FAILED ? NULL : p;
}
static inline void tern_pages_unmap(void *p, size_t bytes) { munmap(p, bytes); }

/// Like `tern_pages_map`, but aligned to `bytes`, a power of two. Huge pages would save 3 % of a GET's time, but the system may stop a
/// writer for milliseconds to provide one, and they would undo `tern_pages_discard`.
static inline void *tern_pages_map_aligned(size_t bytes) {
  char *start = tern_pages_map(2 * bytes);
  if (start == NULL) return NULL;
  // The upper part, so that successive regions adjoin and count as one mapping.
  size_t after = (uintptr_t)start & (bytes - 1);
  char *region = start + bytes - after;
  munmap(start, bytes - after);
  if (after > 0) munmap(region + bytes, after);
#if defined(MADV_NOHUGEPAGE)
  madvise(region, bytes, MADV_NOHUGEPAGE);
#endif
  return region;
}

/// Gives the whole pages within a range back to the system. They stay mapped, with any content.
static inline void tern_pages_discard(void *p, size_t bytes) {
  uintptr_t mask = (uintptr_t)sysconf(_SC_PAGESIZE) - 1, start = ((uintptr_t)p + mask) & ~mask, end = ((uintptr_t)p + bytes) & ~mask;
#if defined(__linux__)
  if (start < end) madvise((void *)start, end - start, MADV_DONTNEED);
#else
  if (start < end) madvise((void *)start, end - start, MADV_FREE);
#endif
}

/// A bit for each of 16 bytes that equals `byte`.
static inline uint32_t tern_equal_bytes(const void *bytes, uint8_t byte) {
  typedef char lanes __attribute__((ext_vector_type(16)));
  typedef _Bool bits __attribute__((ext_vector_type(16)));
  lanes all;
  memcpy(&all, bytes, 16);
  bits equal = __builtin_convertvector(all == (char)byte, bits);
  uint16_t mask;
  memcpy(&mask, &equal, 2);
  return mask;
}

/// Parses all of `text` (NUL-terminated, `length` bytes) as a double. Returns 0, or -1 if it is not one, as Redis's getDoubleFromObject:
/// no leading space, nothing behind the number, no NaN; an overflow to infinity or an underflow to zero is refused.
static inline int tern_parse_double(const char *text, size_t length, double *value) {
  char *end;
  if (length == 0 || text[0] == ' ' || (text[0] >= '\t' && text[0] <= '\r')) return -1;
  errno = 0;
  *value = strtod(text, &end);
  if ((size_t)(end - text) != length || isnan(*value)) return -1;
  if (errno == ERANGE && (*value == HUGE_VAL || *value == -HUGE_VAL || fpclassify(*value) == FP_ZERO)) return -1;
  return 0;
}

/// A score of SORT, as Redis reads it: what strtod makes of all of `text` (NUL-terminated). Nothing at all is zero.
static inline int tern_parse_sort_score(const char *text, double *value) {
  char *end;
  errno = 0;
  *value = strtod(text, &end);
  return *end != 0 || errno == ERANGE || isnan(*value) ? -1 : 0;
}

/// A border of a score range, as Redis's zslParseRange reads it: whatever strtod makes of the text up to its NUL; blanks in front, no
/// digits at all (0) and infinities are fine, NaN is not.
static inline int tern_parse_border(const char *text, double *value) {
  char *end;
  *value = strtod(text, &end);
  return *end != 0 || isnan(*value) ? -1 : 0;
}

/// `%.<digits>f` into `out`; the length written.
static inline int tern_format_fixed(double value, int digits, char *out, size_t capacity) {
  int length = snprintf(out, capacity, "%.*f", digits, value);
  return length < 0 ? 0 : (size_t)length >= capacity ? (int)capacity - 1 : length;
}

static inline double tern_log(double x) { return log(x); }
static inline double tern_sin(double x) { return sin(x); }
static inline double tern_cos(double x) { return cos(x); }
static inline double tern_asin(double x) { return asin(x); }
static inline double tern_atan2(double y, double x) { return atan2(y, x); }

/// Whether the system would grant `bytes` of memory now, and address space for two copies of it.
static inline int tern_has_room(size_t bytes) {
  if (bytes > SIZE_MAX / 3) return 0;
  void *space = mmap(NULL, 3 * bytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (space == MAP_FAILED) return 0;
  int is_granted = mprotect(space, bytes, PROT_READ | PROT_WRITE) == 0;
  munmap(space, 3 * bytes);
  return is_granted;
}

/// `%.17g` into `out` (32 bytes at least); the length written.
static inline int tern_format_double(double value, char *out) { return snprintf(out, 32, "%.17g", value); }
static inline int tern_format_short(double value, char *out) { return snprintf(out, 32, "%g", value); }

/// Adds two decimal texts in long double, and prints the sum as Redis's INCRBYFLOAT does: `%.17Lf` without trailing zeros.
/// `out` holds 5200 bytes at least. Returns the length, -1 if `a` is no float, -2 if `b` is none, -3 if the sum is NaN or infinite.
static inline int tern_parse_long_double(const char *text, size_t length, long double *value) {
  char *end;
  if (length == 0 || length >= 5120 || text[0] == ' ' || (text[0] >= '\t' && text[0] <= '\r')) return -1;
  errno = 0;
  *value = strtold(text, &end);
  if ((size_t)(end - text) != length || isnan(*value)) return -1;
  if (errno == ERANGE && (*value == HUGE_VALL || *value == -HUGE_VALL || fpclassify(*value) == FP_ZERO)) return -1;
  return 0;
}
/// A timeout of seconds as milliseconds, rounded up. -1: no number; -2: too large.
static inline int tern_timeout_milliseconds(const char *text, size_t length, int64_t *milliseconds) {
  long double seconds;
  if (tern_parse_long_double(text, length, &seconds) != 0) return -1;
  long double rounded = ceill(seconds * 1000);
  if (rounded >= 9223372036854775808.0L) return -2;
  *milliseconds = rounded <= -9223372036854775808.0L ? INT64_MIN : (int64_t)rounded;
  return 0;
}
/// `%.17Lf` without trailing zeros; `out` holds 5200 bytes at least. The length, or -3 if the value is NaN or infinite.
static inline int tern_format_long_double(long double value, char *out) {
  if (isnan(value) || isinf(value)) return -3;
  int length = snprintf(out, 5200, "%.17Lf", value);
  if (length < 0 || length >= 5200) return -3;
  if (memchr(out, '.', (size_t)length) != NULL) {
    while (length > 0 && out[length - 1] == '0') length--;
    if (length > 0 && out[length - 1] == '.') length--;
  }
  if (length == 2 && out[0] == '-' && out[1] == '0') { out[0] = '0'; length = 1; }
  out[length] = 0;
  return length;
}
static inline int tern_sum_long_double(const char *a, size_t a_length, const char *b, size_t b_length, char *out) {
  long double x, y;
  if (tern_parse_long_double(a, a_length, &x) != 0) return -1;
  if (tern_parse_long_double(b, b_length, &y) != 0) return -2;
  return tern_format_long_double(x + y, out);
}
/// The sum of `value` and `increment` for INCREX, all texts with a NUL at their end; bounds may be NULL. `sum` and `applied` hold 5200 bytes
/// each: the new value, and by how much it is greater. Returns 1; 0 if the sum is out of bounds and `saturates` is not set (`sum` is the old
/// value then); or the negative number of what is wrong: 1 increment, 2 infinite increment, 3 and 4 bounds, 5 their order, 6 value,
/// 7 infinite value, 8 infinite difference.
static inline int tern_bounded_sum(
    const char *value, const char *increment, const char *lower, const char *upper, int saturates, char *sum, char *applied) {
  long double x, y, least = -LDBL_MAX, most = LDBL_MAX;
  if (tern_parse_long_double(increment, strlen(increment), &y) != 0) return -1;
  if (isinf(y)) return -2;
  if (lower != NULL && tern_parse_long_double(lower, strlen(lower), &least) != 0) return -3;
  if (upper != NULL && tern_parse_long_double(upper, strlen(upper), &most) != 0) return -4;
  if (least > most) return -5;
  if (tern_parse_long_double(value, strlen(value), &x) != 0) return -6;
  if (isinf(x)) return -7;
  long double z = x + y;
  int isOutside = z > most || z < least;
  if (isOutside) z = !saturates ? x : z > most ? most : least;
  if (tern_format_long_double(z, sum) < 0 || tern_format_long_double(z - x, applied) < 0) return -8;
  return isOutside && !saturates ? 0 : 1;
}

#if defined(__GLIBC__)
#include <execinfo.h>
#include <spawn.h>
// Declared by glibc for _GNU_SOURCE only, which a module cannot rely on.
extern int posix_spawn_file_actions_addclosefrom_np(posix_spawn_file_actions_t *, int);
/// The child gets none of our descriptors from `first` on.
static inline int tern_spawn_close_from(posix_spawn_file_actions_t *actions, int first) {
  return posix_spawn_file_actions_addclosefrom_np(actions, first);
}
#endif

#if defined(__linux__)
#include <sys/prctl.h>
#endif
/// What ps, pgrep and killall call this process: the first 15 bytes of `name`. On its main thread only.
static inline void tern_name_process(const char *name) {
#if defined(__linux__)
  prctl(PR_SET_NAME, (unsigned long)name, 0UL, 0UL, 0UL);
#else
  (void)name;
#endif
}

/// The calling thread's stack as text, one frame a line. Allocates nothing once it has been called before.
static inline void tern_write_stack(int descriptor) {
#if defined(__GLIBC__)
  void *frames[100];
  int count = backtrace(frames, 100);
  if (descriptor >= 0) backtrace_symbols_fd(frames, count, descriptor);
#else
  (void)descriptor;
#endif
}

/// Whether `tern_fold_bits` can be called on this machine.
int tern_has_carryless_multiply(void);

/// Folds `count` bytes (a multiple of 64, at least 64), with a 64-bit CRC's `state` in front, to 16 bytes of the same remainder. `near` and
/// `far` are what 16 and 64 bytes of distance multiply by.
void tern_fold_bits(const void *bytes, size_t count, uint64_t state, const uint64_t near[2], const uint64_t far[2], void *rest);
