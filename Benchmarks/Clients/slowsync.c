// Preloaded into the servers by Scripts/sides.py, to imitate a slower disk: each sync takes at least
// TERN_SYNC_MICROSECONDS. The real sync is a part of that time.
#define _GNU_SOURCE
#include <errno.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static long sync_nanoseconds;

__attribute__((constructor)) static void read_setting(void) {
  const char *text = getenv("TERN_SYNC_MICROSECONDS");
  if (text) sync_nanoseconds = 1000 * atol(text);
}

static int sync_slowly(long system_call, int descriptor) {
  struct timespec end;
  clock_gettime(CLOCK_MONOTONIC, &end);
  end.tv_nsec += sync_nanoseconds;
  end.tv_sec += end.tv_nsec / 1000000000;
  end.tv_nsec %= 1000000000;
  int result = syscall(system_call, descriptor);
  while (result == 0 && clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &end, NULL) == EINTR) continue;
  return result;
}

int fsync(int descriptor) { return sync_slowly(SYS_fsync, descriptor); }
int fdatasync(int descriptor) { return sync_slowly(SYS_fdatasync, descriptor); }
