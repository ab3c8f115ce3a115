// Watches the invariants during a whole test run. Swift Testing has no hook for that, and a suite could forget a trait.
#include "CInvariantWatch.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

// The programs that the tests start create this file at their first violation.
static char log_path[4096];

static void fail_after_violations(void) {
  FILE *log = fopen(log_path, "r");
  if (!log) return;
  fflush(stdout);
  for (int byte; (byte = fgetc(log)) != EOF;) fputc(byte, stderr);
  unlink(log_path);
  _exit(1);
}

__attribute__((constructor)) static void start(void) {
  const char *folder = getenv("TMPDIR");
  snprintf(log_path, sizeof log_path, "%s/tern-invariants-%ld-%ld", folder && *folder ? folder : "/tmp", (long)getpid(), (long)time(NULL));
  setenv("TERN_INVARIANT_LOG", log_path, 1);
  atexit(fail_after_violations);
  tern_watch_invariants();
}
