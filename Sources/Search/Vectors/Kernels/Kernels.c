// One loop in clang's vector types, which the compiler specializes for each element, metric and instruction set.
#include "CTernVectors.h"

#include <float.h>

enum { FLOAT32, FLOAT64, BFLOAT16, FLOAT16, INT8, UINT8 };
enum { L2, INNER_PRODUCT, COSINE };
enum { WAYS = 4 };

#define INLINE static inline __attribute__((always_inline))
#define UNROLLED _Pragma("clang loop unroll(full)")
#define NOT_UNROLLED _Pragma("clang loop unroll(disable)")
#define LANES(type) type __attribute__((vector_size(TERN_VECTOR_LANES * sizeof(type)), aligned(1), may_alias))
typedef LANES(float) floats;
typedef LANES(double) doubles;
typedef LANES(int32_t) words;
typedef LANES(uint32_t) unsigned_words;
typedef LANES(uint16_t) halves;
typedef LANES(int8_t) signed_bytes;
typedef LANES(uint8_t) unsigned_bytes;

INLINE long size_of(int element) { return element == FLOAT64 ? 8 : element == FLOAT32 ? 4 : element >= INT8 ? 1 : 2; }

// Vectors are passed by address: how they are passed by value depends on the instruction set.
INLINE void load(int element, const char *from, floats *to) {
  if (element == FLOAT32) {
    *to = *(const floats *)from;
  } else if (element == INT8) {
    *to = __builtin_convertvector(*(const signed_bytes *)from, floats);
  } else if (element == UINT8) {
    *to = __builtin_convertvector(*(const unsigned_bytes *)from, floats);
  } else if (element == BFLOAT16) {
    *to = (floats)(__builtin_convertvector(*(const halves *)from, unsigned_words) << 16);
  } else {
    // Not by _Float16, which needs a recent runtime library on x86-64. Subnormal floats are avoided, since they are slow.
    unsigned_words bits = __builtin_convertvector(*(const halves *)from, unsigned_words);
    words magnitude = (words)(bits & 0x7FFF), is_subnormal = magnitude < 0x400;
    words subnormal = (words)(__builtin_convertvector(magnitude, floats) * 0x1p-24f), normal = (magnitude << 13) + (112 << 23);
    *to = (floats)((subnormal & is_subnormal) | (normal & ~is_subnormal) | (words)((bits & 0x8000) << 16));
  }
}

INLINE float total(const floats *lanes) {
  __auto_type a = __builtin_shufflevector(*lanes, *lanes, 0, 1, 2, 3, 4, 5, 6, 7) +
                  __builtin_shufflevector(*lanes, *lanes, 8, 9, 10, 11, 12, 13, 14, 15);
  __auto_type b = __builtin_shufflevector(a, a, 0, 1, 2, 3) + __builtin_shufflevector(a, a, 4, 5, 6, 7);
  return (b[0] + b[2]) + (b[1] + b[3]);
}

// Compares `ways` vectors at once. Each has one sum, so its distance does not depend on `ways`. With several, it prefetches as many
// from the index `next` on.
INLINE void compare(int element, int metric, int ways, const char *query, const void *const *vectors, int next, long dimension, double *distances) {
  const long step = TERN_VECTOR_LANES * size_of(element), bytes = dimension * size_of(element);
  floats sums[WAYS], squares[WAYS], query_squares = {0}, x, y;
  UNROLLED for (int w = 0; w < ways; w++) sums[w] = squares[w] = (floats){0};
  NOT_UNROLLED for (long i = 0; i < bytes; i += step) {
    load(element, query + i, &x);
    if (metric == COSINE) query_squares += x * x;
    UNROLLED for (int w = 0; w < ways; w++) {
      if (ways > 1) __builtin_prefetch((const char *)vectors[next + w] + i);
      load(element, (const char *)vectors[w] + i, &y);
      if (metric == L2) sums[w] += (x - y) * (x - y);
      if (metric != L2) sums[w] += x * y;
      if (metric == COSINE) squares[w] += y * y;
    }
  }
  UNROLLED for (int w = 0; w < ways; w++) {
    float sum = total(&sums[w]);
    if (metric == COSINE) {
      double lengths = __builtin_sqrt((double)total(&query_squares) * total(&squares[w]));
      sum = lengths > 0 ? (float)(sum / lengths) : 0;
    }
    distances[w] = metric == L2 ? sum : 1 - sum;
  }
}

INLINE double compare_doubles(int metric, const doubles *a, const doubles *b, long dimension) {
  doubles sums = {0};
  NOT_UNROLLED for (long i = 0; i < dimension / TERN_VECTOR_LANES; i++) {
    if (metric == L2) sums += (a[i] - b[i]) * (a[i] - b[i]);
    if (metric != L2) sums += a[i] * b[i];
  }
  double sum = 0;
  for (int i = 0; i < 4; i++) sum += (sums[i] + sums[i + 4]) + (sums[i + 8] + sums[i + 12]);
  return metric == L2 ? sum : 1 - sum;
}

#define PARAMETERS tern_vector_kernel kernel, const void *query, const void *const *vectors, long count, double *distances
#define ARGUMENTS kernel, query, vectors, count, distances

// A search waits for memory most of the time. Scattered vectors are read several at once, so that their waits overlap. Consecutive ones are
// read in order, which the processor's prefetcher follows: that takes 0.6 of the time, and prefetch instructions only disturb it.
INLINE void for_metric(int element, int metric, PARAMETERS) {
  const uintptr_t near = 2 * kernel.dimension * size_of(element);
  NOT_UNROLLED for (long i = 0; i < count;) {
    if (element == FLOAT64) {
      distances[i] = compare_doubles(metric, query, vectors[i], kernel.dimension);
      i++;
    } else if (i + WAYS <= count && (uintptr_t)vectors[i + 1] - (uintptr_t)vectors[i] > near &&
               (uintptr_t)vectors[i + 2] - (uintptr_t)vectors[i + 1] > near) {
      compare(element, metric, WAYS, query, vectors + i, i + 2 * WAYS <= count ? WAYS : 0, kernel.dimension, distances + i);
      i += WAYS;
    } else {
      compare(element, metric, 1, query, vectors + i, 0, kernel.dimension, distances + i);
      i++;
    }
  }
}

INLINE void for_element(int element, PARAMETERS) {
  if (kernel.metric == L2) {
    for_metric(element, L2, ARGUMENTS);
  } else if (kernel.metric == INNER_PRODUCT || size_of(element) >= 4) {
    for_metric(element, INNER_PRODUCT, ARGUMENTS);
  } else {
    for_metric(element, COSINE, ARGUMENTS);
  }
}

INLINE void for_instructions(PARAMETERS) {
  switch (kernel.element) {
  case FLOAT32: for_element(FLOAT32, ARGUMENTS); break;
  case FLOAT64: for_element(FLOAT64, ARGUMENTS); break;
  case BFLOAT16: for_element(BFLOAT16, ARGUMENTS); break;
  case FLOAT16: for_element(FLOAT16, ARGUMENTS); break;
  case INT8: for_element(INT8, ARGUMENTS); break;
  default: for_element(UINT8, ARGUMENTS); break;
  }
}

static void with_baseline(PARAMETERS) { for_instructions(ARGUMENTS); }

#if defined(__x86_64__)
__attribute__((target("avx2,fma"))) static void with_avx2(PARAMETERS) { for_instructions(ARGUMENTS); }
__attribute__((target("avx512f"), min_vector_width(512))) static void with_avx512(PARAMETERS) { for_instructions(ARGUMENTS); }
static void (*const variants[])(PARAMETERS) = {with_baseline, with_avx2, with_avx512};

uint8_t tern_vector_instructions(void) {
  return __builtin_cpu_supports("avx512f") ? 2 : __builtin_cpu_supports("avx2") && __builtin_cpu_supports("fma");
}
#else
static void (*const variants[])(PARAMETERS) = {with_baseline};

uint8_t tern_vector_instructions(void) { return 0; }
#endif

void tern_vector_numbers(uint8_t element, const void *vector, long count, double *numbers) {
  const long size = size_of(element);
  if (element == FLOAT64) {
    __builtin_memcpy(numbers, vector, count * size);
    return;
  }
  for (long i = 0; i < count; i += TERN_VECTOR_LANES) {
    const long lanes = count - i < TERN_VECTOR_LANES ? count - i : TERN_VECTOR_LANES;
    char padded[sizeof(floats)] = {0};
    floats values;
    __builtin_memcpy(padded, (const char *)vector + i * size, lanes * size);
    load(element, padded, &values);
    for (long j = 0; j < lanes; j++) {
      // `load` takes the exponent of infinity and NaN for an ordinary one.
      numbers[i + j] = element == FLOAT16 && __builtin_fabsf(values[j]) > 65504 ? __builtin_inf() : values[j];
    }
  }
}

// For sums that overflow, and could be NaN. Products of floats fit into a double; doubles are scaled, and the result is clamped.
__attribute__((noinline)) static double huge_distance(tern_vector_kernel kernel, const char *a, const char *b) {
  const double scale = kernel.element == FLOAT64 ? 0x1p-540 : 1;
  double sum = 0, x[TERN_VECTOR_LANES], y[TERN_VECTOR_LANES];
  for (long i = 0; i < kernel.dimension; i += TERN_VECTOR_LANES) {
    tern_vector_numbers(kernel.element, a + i * size_of(kernel.element), TERN_VECTOR_LANES, x);
    tern_vector_numbers(kernel.element, b + i * size_of(kernel.element), TERN_VECTOR_LANES, y);
    for (int j = 0; j < TERN_VECTOR_LANES; j++) {
      double p = x[j] * scale, q = y[j] * scale, product = kernel.metric == L2 ? (p - q) * (p - q) : p * q;
      sum += product;
    }
  }
  sum = sum / scale / scale;
  sum = sum > DBL_MAX ? DBL_MAX : sum < -DBL_MAX ? -DBL_MAX : sum;
  return kernel.metric == L2 ? sum : 1 - sum;
}

void tern_vector_distances(PARAMETERS) {
  variants[kernel.instructions](ARGUMENTS);
  for (long i = 0; i < count; i++) {
    if (!__builtin_isfinite(distances[i])) distances[i] = huge_distance(kernel, query, vectors[i]);
    // Rounding must not take a cosine out of its range.
    if (kernel.metric == COSINE) distances[i] = distances[i] < 0 ? 0 : distances[i] > 2 ? 2 : distances[i];
  }
}

int tern_vector_compare(const void *a, const void *b, long bytes) { return __builtin_memcmp(a, b, bytes); }
