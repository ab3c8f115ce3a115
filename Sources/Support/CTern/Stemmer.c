// Snowball's libstemmer, which is loaded when an index first needs it: https://snowballstem.org
#include <dlfcn.h>
#include <pthread.h>
#include <stdlib.h>

#include "CTern.h"

static void *(*make)(const char *language, const char *encoding);
static const uint8_t *(*stem)(void *stemmer, const uint8_t *word, int count);
static int (*length)(void *stemmer);

static void load(void) {
  static const char *const files[] = {
#if defined(__APPLE__)
      "/opt/homebrew/opt/snowball/lib/libstemmer.dylib", "/usr/local/opt/snowball/lib/libstemmer.dylib", "/opt/local/lib/libstemmer.dylib",
#else
      "libstemmer.so.0d", "libstemmer.so.3", "libstemmer.so.2", "libstemmer.so.0",
#endif
      NULL};
  const char *chosen = getenv("TERN_STEMMER_LIBRARY");
  bool is_chosen = chosen != NULL && chosen[0] != 0;
  void *library = is_chosen ? dlopen(chosen, RTLD_NOW | RTLD_LOCAL) : NULL;
  for (int i = 0; !is_chosen && library == NULL && files[i] != NULL; i++) library = dlopen(files[i], RTLD_NOW | RTLD_LOCAL);
  if (library == NULL) return;
  stem = (const uint8_t *(*)(void *, const uint8_t *, int))dlsym(library, "sb_stemmer_stem");
  length = (int (*)(void *))dlsym(library, "sb_stemmer_length");
  if (stem != NULL && length != NULL) make = (void *(*)(const char *, const char *))dlsym(library, "sb_stemmer_new");
}

void *tern_stemmer(const char *language) {
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, load);
  return make == NULL ? NULL : make(language, "UTF_8");
}

const uint8_t *tern_stem(void *stemmer, const void *word, int count, int *stem_count) {
  const uint8_t *result = stem(stemmer, word, count);
  *stem_count = result == NULL ? 0 : length(stemmer);
  return result;
}
