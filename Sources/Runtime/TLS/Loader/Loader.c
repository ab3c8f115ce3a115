#define _GNU_SOURCE
#include <dlfcn.h>
#include <string.h>

#include "CTernOpenSSL.h"

static struct tern_openssl_functions functions;
const struct tern_openssl_functions *const tern_openssl = &functions;

static const char *reason(void) {
  const char *text = dlerror();
  return text ? text : "unknown error";
}

const char *tern_openssl_file(int index) {
  static const char *const files[] = {
#if defined(__APPLE__)
      // Never the name without a version: macOS ends a process that loads it.
      "/opt/homebrew/opt/openssl@3/lib/libssl.3.dylib", "/usr/local/opt/openssl@3/lib/libssl.3.dylib", "/opt/local/lib/libssl.3.dylib",
      "/opt/homebrew/opt/openssl@4/lib/libssl.4.dylib", "/usr/local/opt/openssl@4/lib/libssl.4.dylib",
#else
      "libssl.so.3", "libssl.so.4",
#endif
      NULL};
  return files[index];
}

/// If the program has loaded another library with OpenSSL's names, such as BoringSSL, libssl must prefer its own. Not otherwise, since that
/// would also bypass a replaced malloc.
static int binding(void) {
#if defined(RTLD_DEEPBIND)
  if (dlsym(RTLD_DEFAULT, "OPENSSL_init_crypto")) return RTLD_DEEPBIND;
#endif
  return 0;
}

/// Whether the program has loaded `file` itself, after a BoringSSL. Then its calls go to the wrong library, and would crash.
static int is_bound_to_boringssl(const char *file) {
#if defined(RTLD_DEEPBIND)
  void *library = dlsym(RTLD_DEFAULT, "CRYPTO_library_init") ? dlopen(file, RTLD_NOW | RTLD_NOLOAD) : NULL;
  if (!library) return 0;
  int is_bound = dlsym(library, "OPENSSL_init_crypto") != dlsym(RTLD_DEFAULT, "OPENSSL_init_crypto");
  dlclose(library);
  return is_bound;
#else
  return 0;
#endif
}

const char *tern_openssl_load(const char *file) {
  if (is_bound_to_boringssl(file) || (strcmp(file, "libssl.so.3") == 0 && is_bound_to_boringssl("libcrypto.so.3")) ||
      (strcmp(file, "libssl.so.4") == 0 && is_bound_to_boringssl("libcrypto.so.4"))) {
    return "this program has loaded both OpenSSL and a shared BoringSSL, whose names collide";
  }
  // RTLD_LOCAL, since the program may contain another TLS library with the same names. The handle also finds libcrypto's functions.
  void *library = dlopen(file, RTLD_NOW | RTLD_LOCAL | binding());
  if (!library) return reason();
#define LOOK_UP(result, name, parameters) \
  if (!(functions.name = (result(*) parameters)dlsym(library, #name))) return reason();
  TERN_OPENSSL_FUNCTIONS(LOOK_UP)
  return NULL;
}
