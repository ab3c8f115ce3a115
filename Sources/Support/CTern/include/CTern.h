// What the engine and the script interpreter need of C: special instructions, pages, the stack, and the number formats that Redis's replies
// are defined by. Only the compiler's own headers are included, so that Swift sees the same names on every system.
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// MARK: instructions

static inline void tern_prefetch(const void *p) { __builtin_prefetch(p, 0, 3); }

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

/// Whether `tern_fold_bits` can be called on this machine.
int tern_has_carryless_multiply(void);

/// Folds `count` bytes (a multiple of 64, at least 64), with a 64-bit CRC's `state` in front, to 16 bytes of the same remainder. `near` and
/// `far` are what 16 and 64 bytes of distance multiply by.
void tern_fold_bits(const void *bytes, size_t count, uint64_t state, const uint64_t near[2], const uint64_t far[2], void *rest);

// MARK: bits

size_t tern_count_bits(const void *bytes, size_t count);

/// Raises each of `count` bytes, a multiple of 32, to the next 6 bits of `packed`. The low bits of a byte come first.
void tern_raise_to_packed(uint8_t *registers, const void *packed, size_t count);
/// Writes `count` bytes, a multiple of 32, as 6 bits each.
void tern_pack_registers(void *packed, const uint8_t *registers, size_t count);

// MARK: bytes

static inline int tern_memcmp(const void *a, const void *b, size_t n) { return n == 0 ? 0 : __builtin_memcmp(a, b, n); }
static inline bool tern_contains_byte(const void *bytes, uint8_t byte, size_t n) { return __builtin_memchr(bytes, byte, n) != NULL; }
/// The index of the first such byte, or `n`.
static inline size_t tern_index_of_byte(const void *bytes, uint8_t byte, size_t n) {
  const char *found = (const char *)__builtin_memchr(bytes, byte, n);
  return found ? (size_t)(found - (const char *)bytes) : n;
}

/// A stemmer of Snowball's libstemmer for UTF-8, which is loaded at the first call; NULL if the library or the language is missing.
void *tern_stemmer(const char *language);
/// The stem, which is valid until the stemmer's next use; NULL without memory.
const uint8_t *tern_stem(void *stemmer, const void *word, int count, int *stem_count);

/// Where `pattern` begins in `text`, from `start` on, or -1.
long tern_find_bytes(const void *text, size_t n, size_t start, const void *pattern, size_t m);

/// A bit for each of 16 bytes that equals `byte`.
static inline uint32_t tern_equal_bytes(const void *bytes, uint8_t byte) {
  typedef char lanes __attribute__((ext_vector_type(16)));
  typedef _Bool bits __attribute__((ext_vector_type(16)));
  lanes all;
  __builtin_memcpy(&all, bytes, 16);
  bits equal = __builtin_convertvector(all == (char)byte, bits);
  uint16_t mask;
  __builtin_memcpy(&mask, &equal, 2);
  return mask;
}

// MARK: AddressSanitizer

// For builds with TERN_POISON_HEAP; no others call these.
void __asan_poison_memory_region(void const volatile *p, size_t bytes);
void __asan_unpoison_memory_region(void const volatile *p, size_t bytes);
static inline void tern_poison(void *p, size_t bytes) { __asan_poison_memory_region(p, bytes); }
static inline void tern_unpoison(void *p, size_t bytes) { __asan_unpoison_memory_region(p, bytes); }

// The allocator's own access to the link of a free block, which stays poisoned for all other code.
struct __attribute__((packed, may_alias)) tern_link { void *next; };
__attribute__((no_sanitize("address"), noinline)) static inline void *tern_link_load(void *p) { return ((struct tern_link *)p)->next; }
__attribute__((no_sanitize("address"), noinline)) static inline void tern_link_store(void *p, void *next) {
  ((struct tern_link *)p)->next = next;
}

/// Raises the birth in the first word of a block to at least `floor`. Births are stored with `base` added. The block may be free.
__attribute__((no_sanitize("address"))) static inline void tern_raise_birth(void *block, uint32_t base, uint32_t floor) {
  if (*(uint32_t *)block - base < floor) *(uint32_t *)block = base + floor;
}

// MARK: pages

/// `bytes` of zeroed, page-aligned memory, or NULL. Pages become resident when they are touched.
void *tern_pages_map(size_t bytes);
/// Like `tern_pages_map`, but aligned to `bytes`, a power of two.
void *tern_pages_map_aligned(size_t bytes);
void tern_pages_unmap(void *p, size_t bytes);
/// Gives the whole pages within a range back to the system. They stay mapped, with any content.
void tern_pages_discard(void *p, size_t bytes);
/// Whether the system would grant `bytes` of memory now, and address space for two copies of it.
int tern_has_room(size_t bytes);

/// The address space that `ulimit -v` allows.
uint64_t tern_space_limit(void);
/// `bytes` of address space that nothing can touch yet, or NULL. Costs no memory. `tern_pages_unmap` releases it.
void *tern_space_reserve(size_t bytes);
int tern_space_commit(void *p, size_t bytes);

// MARK: the stack

/// Whether the calling thread has enough stack left for the deepest recursion that Tern's limits allow.
bool tern_has_deep_stack(void);
/// Calls `body` on this thread, but on a stack for which that holds. Returns false, without a call, if there is no memory for it.
bool tern_call_on_deep_stack(void (*body)(void *), void *context);

// MARK: numbers

/// Parses all of `text` (NUL-terminated, `length` bytes) as a double. Returns 0, or -1 if it is not one, as Redis's getDoubleFromObject:
/// no leading space, nothing behind the number, no NaN; an overflow to infinity or an underflow to zero is refused.
int tern_parse_double(const char *text, size_t length, double *value);
/// A score of SORT, as Redis reads it: what strtod makes of all of `text` (NUL-terminated). Nothing at all is zero.
int tern_parse_sort_score(const char *text, double *value);
/// A border of a score range, as Redis's zslParseRange reads it: whatever strtod makes of the text up to its NUL; blanks in front, no
/// digits at all (0) and infinities are fine, NaN is not.
int tern_parse_border(const char *text, double *value);
/// strtod on NUL-terminated text; the number of bytes it took.
size_t tern_parse_number(const char *text, double *value);

/// `%.<digits>f` into `out`; the length written.
static inline int tern_format_fixed(double value, int digits, char *out, size_t capacity) {
  int length = __builtin_snprintf(out, capacity, "%.*f", digits, value);
  return length < 0 ? 0 : (size_t)length >= capacity ? (int)capacity - 1 : length;
}
/// `%.<digits>g` into `out` (32 bytes at least); the length written.
static inline int tern_format_general(double value, int digits, char *out) { return __builtin_snprintf(out, 32, "%.*g", digits, value); }
static inline int tern_format_double(double value, char *out) { return tern_format_general(value, 17, out); }
static inline int tern_format_short(double value, char *out) { return tern_format_general(value, 6, out); }

/// One conversion of Lua's string.format. The interpreter builds `spec` itself, such as "%5.2f" or "%-8lld".
int tern_format_double_spec(const char *spec, double value, char *out, size_t n);
int tern_format_integer_spec(const char *spec, long long value, char *out, size_t n);
int tern_format_character_spec(const char *spec, int value, char *out, size_t n);

static inline double tern_sin(double x) { return __builtin_sin(x); }
static inline double tern_cos(double x) { return __builtin_cos(x); }
static inline double tern_tan(double x) { return __builtin_tan(x); }
static inline double tern_asin(double x) { return __builtin_asin(x); }
static inline double tern_acos(double x) { return __builtin_acos(x); }
static inline double tern_atan(double x) { return __builtin_atan(x); }
static inline double tern_sinh(double x) { return __builtin_sinh(x); }
static inline double tern_cosh(double x) { return __builtin_cosh(x); }
static inline double tern_tanh(double x) { return __builtin_tanh(x); }
static inline double tern_exp(double x) { return __builtin_exp(x); }
static inline double tern_log(double x) { return __builtin_log(x); }
static inline double tern_log2(double x) { return __builtin_log2(x); }
static inline double tern_log10(double x) { return __builtin_log10(x); }
static inline double tern_atan2(double y, double x) { return __builtin_atan2(y, x); }
static inline double tern_pow(double a, double b) { return __builtin_pow(a, b); }
static inline double tern_fmod(double a, double b) { return __builtin_fmod(a, b); }
static inline double tern_frexp(double x, int *exponent) { return __builtin_frexp(x, exponent); }
static inline double tern_ldexp(double x, int exponent) { return __builtin_ldexp(x, exponent); }
