// Loops over many bytes. Swift cannot compile a function for instructions that only some processors have.

#include <string.h>

#include "CTern.h"

#define INLINE static inline __attribute__((always_inline))

// Defines `tern_NAME`, which runs `NAME` with the widest instructions of this processor.
#if defined(__x86_64__)
#define DISPATCH(type, name, parameters, arguments)                                                      \
  __attribute__((target("avx2,popcnt"))) static type name##_wide parameters { return name arguments; } \
  type tern_##name parameters { return __builtin_cpu_supports("avx2") ? name##_wide arguments : name arguments; }
#else
#define DISPATCH(type, name, parameters, arguments) \
  type tern_##name parameters { return name arguments; }
#endif

typedef uint8_t Bytes16 __attribute__((vector_size(16)));
typedef uint8_t Bytes32 __attribute__((vector_size(32)));
typedef uint32_t Words8 __attribute__((vector_size(32)));

INLINE size_t count_bits(const uint8_t *bytes, size_t count) {
  size_t total = 0;
  for (size_t i = 0; i < count / 8; i++) {
    uint64_t word;
    memcpy(&word, bytes + 8 * i, 8);
    total += (size_t)__builtin_popcountll(word);
  }
  for (size_t i = count / 8 * 8; i < count; i++) total += (size_t)__builtin_popcount(bytes[i]);
  return total;
}
DISPATCH(size_t, count_bits, (const void *bytes, size_t count), (bytes, count))

// Each word gets the three bytes of four registers.
INLINE void raise_to_packed(uint8_t *registers, const uint8_t *packed, size_t count) {
  for (size_t i = 0; i < count; i += 32, packed += 24) {
    Bytes16 low, high;
    Bytes32 old;
    memcpy(&low, packed, 16);
    memcpy(&high, packed + 8, 16);
    memcpy(&old, registers + i, 32);
    const Words8 words = (Words8)__builtin_shufflevector(
        low, high, 0, 1, 2, 2, 3, 4, 5, 5, 6, 7, 8, 8, 9, 10, 11, 11, 20, 21, 22, 22, 23, 24, 25, 25, 26, 27, 28, 28, 29, 30, 31, 31);
    const Bytes32 values = (Bytes32)((words & 0x3f) | (words << 2 & 0x3f00) | (words << 4 & 0x3f0000) | (words << 6 & 0x3f000000));
    const Bytes32 raised = __builtin_elementwise_max(old, values);
    memcpy(registers + i, &raised, 32);
  }
}
DISPATCH(void, raise_to_packed, (uint8_t *registers, const void *packed, size_t count), (registers, packed, count))

INLINE void pack_registers(uint8_t *packed, const uint8_t *registers, size_t count) {
  for (size_t i = 0; i < count; i += 32, packed += 24) {
    Words8 words;
    memcpy(&words, registers + i, 32);
    const Bytes32 bytes = (Bytes32)((words & 0x3f) | (words >> 2 & 0xfc0) | (words >> 4 & 0x3f000) | (words >> 6 & 0xfc0000));
    const Bytes16 low = __builtin_shufflevector(bytes, bytes, 0, 1, 2, 4, 5, 6, 8, 9, 10, 12, 13, 14, -1, -1, -1, -1);
    const Bytes16 high = __builtin_shufflevector(bytes, bytes, 16, 17, 18, 20, 21, 22, 24, 25, 26, 28, 29, 30, -1, -1, -1, -1);
    memcpy(packed, &low, 16);
    memcpy(packed + 12, &high, 12);
  }
}
DISPATCH(void, pack_registers, (void *packed, const uint8_t *registers, size_t count), (packed, registers, count))
