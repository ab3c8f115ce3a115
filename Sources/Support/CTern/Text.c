#define _GNU_SOURCE
#include <errno.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "CTern.h"

long tern_find_bytes(const void *text, size_t n, size_t start, const void *pattern, size_t m) {
  if (m == 0) return (long)start;
  if (n - start < m) return -1;
  const char *found = memmem((const char *)text + start, n - start, pattern, m);
  return found ? found - (const char *)text : -1;
}

int tern_parse_double(const char *text, size_t length, double *value) {
  char *end;
  if (length == 0 || text[0] == ' ' || (text[0] >= '\t' && text[0] <= '\r')) return -1;
  errno = 0;
  *value = strtod(text, &end);
  if ((size_t)(end - text) != length || isnan(*value)) return -1;
  return errno == ERANGE && (isinf(*value) || *value == 0) ? -1 : 0;
}

int tern_parse_sort_score(const char *text, double *value) {
  errno = 0;
  return tern_parse_border(text, value) != 0 || errno == ERANGE ? -1 : 0;
}

int tern_parse_border(const char *text, double *value) { return text[tern_parse_number(text, value)] != 0 || isnan(*value) ? -1 : 0; }

size_t tern_parse_number(const char *text, double *value) {
  char *end;
  *value = strtod(text, &end);
  return (size_t)(end - text);
}

int tern_format_double_spec(const char *spec, double value, char *out, size_t n) { return snprintf(out, n, spec, value); }
int tern_format_integer_spec(const char *spec, long long value, char *out, size_t n) { return snprintf(out, n, spec, value); }
int tern_format_character_spec(const char *spec, int value, char *out, size_t n) { return snprintf(out, n, spec, value); }
