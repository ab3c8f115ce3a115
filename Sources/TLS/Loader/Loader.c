#include <dlfcn.h>

#include "CTernOpenSSL.h"

static struct tern_openssl_functions functions;
const struct tern_openssl_functions *const tern_openssl = &functions;

static const char *reason(void) {
  const char *text = dlerror();
  return text ? text : "unknown error";
}

const char *tern_openssl_load(const char *file) {
  // RTLD_LOCAL, since the program may contain another TLS library with the same names. The handle also finds libcrypto's functions.
  void *library = dlopen(file, RTLD_NOW | RTLD_LOCAL);
  if (!library) return reason();
#define LOOK_UP(result, name, parameters) \
  if (!(functions.name = (result(*) parameters)dlsym(library, #name))) return reason();
  TERN_OPENSSL_FUNCTIONS(LOOK_UP)
  return NULL;
}
