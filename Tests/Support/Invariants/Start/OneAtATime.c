// Makes a plain `swift test` run one test at a time. By default, Swift Testing begins all tests at once: those that
// compute then starve those that wait for a server, which reach their time limits.
//
// The trait `.serialized` only orders the tests of one suite. Swift 6.2 ignores this variable, and needs --no-parallel.
#include <stdlib.h>

__attribute__((constructor)) static void limit_parallel_tests(void) {
  const int overwrite = 0;
  setenv("SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH", "1", overwrite);
}
