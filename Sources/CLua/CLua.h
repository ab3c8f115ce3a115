// What the script interpreter needs of C: reserved address space, and the number formats that Lua's texts are defined by.
// A header alone, so that the interpreter, which begins the longest chain of the build, waits for no C compiler.
#pragma once
#include <math.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <stdint.h>

/// The address space that `ulimit -v` allows.
static inline uint64_t tern_space_limit(void) {
  struct rlimit limit;
  return getrlimit(RLIMIT_AS, &limit) == 0 ? (uint64_t)limit.rlim_cur : UINT64_MAX;
}
/// `bytes` of address space that nothing can touch yet, or NULL. Costs no memory.
static inline void *tern_space_reserve(size_t bytes) {
  int flags = MAP_PRIVATE | MAP_ANONYMOUS;
#ifdef MAP_NORESERVE
  flags |= MAP_NORESERVE;
#endif
  void *p = mmap(NULL, bytes, PROT_NONE, flags, -1, 0);
  return p == MAP_FAILED ? NULL : p;
}
static inline int tern_space_commit(void *p, size_t bytes) { return mprotect(p, bytes, PROT_READ | PROT_WRITE); }
/// Gives the pages' memory back to the system. They stay usable.
static inline void tern_space_forget(void *p, size_t bytes) { madvise(p, bytes, MADV_DONTNEED); }
static inline void tern_space_release(void *p, size_t bytes) { munmap(p, bytes); }

static inline int tern_compare_bytes(const void *a, const void *b, size_t n) { return n == 0 ? 0 : memcmp(a, b, n); }

// glibc declares it for _GNU_SOURCE only.
extern void *memmem(const void *, size_t, const void *, size_t);
/// Where `pattern` begins in `text`, from `start` on, or -1. Takes linear time.
static inline long tern_find_bytes(const void *text, size_t n, size_t start, const void *pattern, size_t m) {
  if (m == 0) return (long)start;
  if (n - start < m) return -1;
  const char *found = (const char *)memmem((const char *)text + start, n - start, pattern, m);
  return found ? found - (const char *)text : -1;
}

/// `%.<digits>g` into `out` (32 bytes at least); the length written.
static inline int tern_format_general(double value, int digits, char *out) { return snprintf(out, 32, "%.*g", digits, value); }
/// One conversion of string.format. The interpreter builds `spec` itself, such as "%5.2f" or "%-8lld".
static inline int tern_format_double_spec(const char *spec, double value, char *out, size_t n) { return snprintf(out, n, spec, value); }
static inline int tern_format_integer_spec(const char *spec, long long value, char *out, size_t n) { return snprintf(out, n, spec, value); }
static inline int tern_format_character_spec(const char *spec, int value, char *out, size_t n) { return snprintf(out, n, spec, value); }

/// strtod on NUL-terminated text; the number of bytes it took.
static inline size_t tern_parse_number(const char *text, double *value) {
  char *end;
  *value = strtod(text, &end);
  return (size_t)(end - text);
}

static inline double tern_pow(double a, double b) { return pow(a, b); }
static inline double tern_fmod(double a, double b) { return fmod(a, b); }
static inline double tern_sine(double x) { return sin(x); }
static inline double tern_cosine(double x) { return cos(x); }
static inline double tern_arcsine(double x) { return asin(x); }
static inline double tern_tan(double x) { return tan(x); }
static inline double tern_acos(double x) { return acos(x); }
static inline double tern_atan(double x) { return atan(x); }
static inline double tern_atan2(double y, double x) { return atan2(y, x); }
static inline double tern_sinh(double x) { return sinh(x); }
static inline double tern_cosh(double x) { return cosh(x); }
static inline double tern_tanh(double x) { return tanh(x); }
static inline double tern_exp(double x) { return exp(x); }
static inline double tern_log(double x) { return log(x); }
static inline double tern_log10(double x) { return log10(x); }
static inline double tern_frexp(double x, int *exponent) { return frexp(x, exponent); }
static inline double tern_ldexp(double x, int exponent) { return ldexp(x, exponent); }
