// Makes `dladdr` know the local symbols of the program, as it does on Darwin. builds.sh preloads this library, and
// SYMBOL_LIST names the output of `nm --numeric-sort`, whose lines are `ADDRESS KIND NAME`.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>

typedef struct {
  size_t offset;
  const char *name;
} symbol;

static symbol *symbols;
static size_t symbol_count;

static void read_symbols(void) {
  FILE *list = fopen(getenv("SYMBOL_LIST"), "r");
  size_t capacity = 0;
  symbol next;
  char *name;
  while (list && fscanf(list, "%zx %*c %m[^\n]", &next.offset, &name) == 2) {
    if (symbol_count == capacity) {
      capacity = 2 * capacity + 1024;
      symbols = realloc(symbols, capacity * sizeof *symbols);
    }
    next.name = name;
    symbols[symbol_count++] = next;
  }
  if (list) fclose(list);
}

static int compare_offsets(const void *a, const void *b) {
  size_t first = ((const symbol *)a)->offset;
  size_t second = ((const symbol *)b)->offset;
  return (first > second) - (first < second);
}

int dladdr(const void *address, Dl_info *info) {
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  int (*original)(const void *, Dl_info *) = dlsym(RTLD_NEXT, "dladdr");
  if (!original(address, info)) return 0;
  Dl_info program;
  if (!original((const void *)getauxval(AT_ENTRY), &program) || program.dli_fbase != info->dli_fbase) return 1;
  pthread_once(&once, read_symbols);
  symbol wanted = {.offset = (const char *)address - (const char *)info->dli_fbase};
  const symbol *found = bsearch(&wanted, symbols, symbol_count, sizeof *symbols, compare_offsets);
  if (found) {
    info->dli_sname = found->name;
    info->dli_saddr = (void *)address;
  }
  return 1;
}
