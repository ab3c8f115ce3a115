// Distances between vectors, by the widest SIMD instructions of the processor.
#ifndef CTERN_VECTORS_H
#define CTERN_VECTORS_H

#include <stdint.h>

// Vectors are padded with zeros to a multiple of this many elements, so no loop has a remainder.
#define TERN_VECTOR_LANES 16

typedef struct {
  // A multiple of TERN_VECTOR_LANES.
  int32_t dimension;
  // The raw values of VectorLayout.Element and VectorLayout.Metric.
  uint8_t element, metric;
  // At most tern_vector_instructions().
  uint8_t instructions;
} tern_vector_kernel;

// 0 for what every processor of the architecture has (SSE2, NEON), 1 for AVX2 with FMA, 2 for AVX-512.
uint8_t tern_vector_instructions(void);

// Stores the distance from `query` to each of `vectors`. It is finite if all elements are.
// For the cosine, vectors of 32 and 64 bits must have the length 1 or 0. Narrower types are too coarse for that, and may have any length.
void tern_vector_distances(tern_vector_kernel kernel, const void *query, const void *const *vectors, long count, double *distances);

// Stores the first `count` elements of `vector`, which may be unaligned.
void tern_vector_numbers(uint8_t element, const void *vector, long count, double *numbers);

// As memcmp.
int tern_vector_compare(const void *a, const void *b, long bytes);

static inline void tern_vector_prefetch(const void *address) { __builtin_prefetch(address); }

#endif
