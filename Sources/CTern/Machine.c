#define _GNU_SOURCE
#include "CTernMachine.h"

#include <pthread.h>
#include <string.h>

#if defined(__APPLE__)
#include <mach/mach.h>
#include <sys/sysctl.h>

int64_t tern_thread_clock(void) { return pthread_mach_thread_np(pthread_self()); }

int64_t tern_thread_time(int64_t clock) {
  thread_basic_info_data_t info;
  mach_msg_type_number_t count = THREAD_BASIC_INFO_COUNT;
  if (thread_info((thread_act_t)clock, THREAD_BASIC_INFO, (thread_info_t)&info, &count) != KERN_SUCCESS) return 0;
  int64_t seconds = info.user_time.seconds + info.system_time.seconds;
  return (seconds * 1000000 + info.user_time.microseconds + info.system_time.microseconds) * 1000;
}

size_t tern_boot_id(char *text, size_t capacity) {
  size_t count = capacity;
  return sysctlbyname("kern.bootsessionuuid", text, &count, NULL, 0) == 0 ? strnlen(text, count) : 0;
}

uint64_t tern_mount_id(const char *path) { return 0; }
#else
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <time.h>
#include <unistd.h>

int64_t tern_thread_clock(void) {
  clockid_t clock;
  return pthread_getcpuclockid(pthread_self(), &clock) == 0 ? clock : CLOCK_PROCESS_CPUTIME_ID;
}

int64_t tern_thread_time(int64_t clock) {
  struct timespec time;
  return clock_gettime((clockid_t)clock, &time) == 0 ? (int64_t)time.tv_sec * 1000000000 + time.tv_nsec : 0;
}

size_t tern_boot_id(char *text, size_t capacity) {
  int descriptor = open("/proc/sys/kernel/random/boot_id", O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return 0;
  ssize_t count = read(descriptor, text, capacity);
  close(descriptor);
  return count > 1 ? (size_t)count - 1 : 0;
}

// These file systems have a folder in sysfs for as long as they are mounted, and sysfs does not reuse inode numbers.
uint64_t tern_mount_id(const char *path) {
  static const char *const kinds[] = {"ext4", "xfs", "f2fs"};
  char name[512], device[256] = {0};
  struct stat status;
  if (stat(path, &status) != 0) return 0;
  snprintf(name, sizeof name, "/sys/dev/block/%u:%u", major(status.st_dev), minor(status.st_dev));
  const char *last = readlink(name, device, sizeof device - 1) > 0 ? strrchr(device, '/') : NULL;
  for (size_t i = 0; last && i < sizeof kinds / sizeof *kinds; i++) {
    snprintf(name, sizeof name, "/sys/fs/%s%s", kinds[i], last);
    if (stat(name, &status) == 0) return status.st_ino;
  }
  return 0;
}
#endif
