// This machine and this process.
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <sys/utsname.h>
#include <syslog.h>
#include <unistd.h>

#include "CTernSystem.h"
#include "Results.h"

#if defined(__APPLE__)
#include <mach-o/dyld.h>
#include <mach/mach.h>
#include <sys/sysctl.h>

enum { peak_unit = 1 };

int tern_boot_id(tern_visitor visit, void *context) {
  char text[64] = {0};
  size_t count = sizeof text - 1;
  if (sysctlbyname("kern.bootsessionuuid", text, &count, NULL, 0) != 0) return -errno;
  return visit(text, context), 0;
}

int tern_executable_path(tern_visitor visit, void *context) {
  char path[4096];
  uint32_t capacity = sizeof path;
  return _NSGetExecutablePath(path, &capacity) == 0 ? tern_real_path(path, visit, context) : -ENAMETOOLONG;
}

// What Activity Monitor shows. The resident size would include pages that were given back.
static int64_t resident_bytes(void) {
  task_vm_info_data_t info;
  mach_msg_type_number_t count = TASK_VM_INFO_COUNT;
  return task_info(mach_task_self(), TASK_VM_INFO, (task_info_t)&info, &count) == KERN_SUCCESS ? (int64_t)info.phys_footprint : 0;
}

// The hard limit may be "unlimited", although the kernel has a lower one.
static rlim_t descriptors_max(rlim_t hard) {
  int limit = 0;
  size_t size = sizeof limit;
  return sysctlbyname("kern.maxfilesperproc", &limit, &size, NULL, 0) == 0 && (rlim_t)limit < hard ? (rlim_t)limit : hard;
}

void tern_name_process(const char *name) {}
#else
#include <sys/prctl.h>

enum { peak_unit = 1024 };

/// Reads the first line of a file.
static int read_line(const char *path, char *text, size_t capacity) {
  int descriptor = tern_open(path, TERN_READ, 0);
  if (descriptor < 0) return descriptor;
  long count = tern_read(descriptor, text, capacity - 1);
  close(descriptor);
  if (count <= 0) return -EIO;
  text[count] = 0;
  text[strcspn(text, "\n")] = 0;
  return 0;
}

int tern_boot_id(tern_visitor visit, void *context) {
  char text[64];
  int result = read_line("/proc/sys/kernel/random/boot_id", text, sizeof text);
  if (result == 0) visit(text, context);
  return result;
}

int tern_executable_path(tern_visitor visit, void *context) { return tern_real_path("/proc/self/exe", visit, context); }

static int64_t resident_bytes(void) {
  char text[256], *second;
  if (read_line("/proc/self/statm", text, sizeof text) != 0 || (second = strchr(text, ' ')) == NULL) return 0;
  return atoll(second) * sysconf(_SC_PAGESIZE);
}

static rlim_t descriptors_max(rlim_t hard) { return hard; }

void tern_name_process(const char *name) { prctl(PR_SET_NAME, (unsigned long)name, 0UL, 0UL, 0UL); }
#endif

// Swift's runtime looks for the arguments next to the environment, and finds none after a preloaded library has set a variable.
static char **arguments;
#if defined(__GLIBC__) || defined(__APPLE__)
__attribute__((constructor)) static void keep_arguments(int count, char **values) { arguments = values; }
#endif

int tern_arguments(tern_visitor visit, void *context) {
  for (char **next = arguments; next && *next; next++) visit(*next, context);
  return 0;
}

void tern_hide_argument(int position) {
  for (char **next = arguments; next && *next; next++) {
    if (next - arguments == position) memset(*next, '*', strlen(*next));
  }
}

int tern_host_name(tern_visitor visit, void *context) {
  char name[256] = {0};
  if (gethostname(name, sizeof name - 1) != 0) return -errno;
  return visit(name, context), 0;
}

int tern_system_name(tern_visitor visit, void *context) {
  struct utsname name;
  if (uname(&name) != 0) return -errno;
  visit(name.sysname, context);
  visit(name.release, context);
  visit(name.machine, context);
  return 0;
}

int tern_processor_count(void) { return (int)sysconf(_SC_NPROCESSORS_ONLN); }
int64_t tern_physical_bytes(void) { return (int64_t)sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGESIZE); }

struct tern_usage tern_process_usage(void) {
  struct rusage usage = {0};
  getrusage(RUSAGE_SELF, &usage);
  int64_t peak = (int64_t)usage.ru_maxrss * peak_unit, resident = resident_bytes();
  return (struct tern_usage){(double)usage.ru_utime.tv_sec + (double)usage.ru_utime.tv_usec / 1e6,
                             (double)usage.ru_stime.tv_sec + (double)usage.ru_stime.tv_usec / 1e6, peak, resident > 0 ? resident : peak};
}

int tern_process_id(void) { return getpid(); }
uint32_t tern_user_id(void) { return geteuid(); }

int64_t tern_raise_descriptor_limit(int64_t wanted) {
  struct rlimit limit;
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= (rlim_t)wanted) return wanted;
  rlim_t former = limit.rlim_cur, most = descriptors_max(limit.rlim_max);
  limit.rlim_cur = (rlim_t)wanted < most ? (rlim_t)wanted : most;
  return (int64_t)(limit.rlim_cur > former && setrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_cur : former);
}

const char *tern_get_variable(const char *name) { return getenv(name); }
void tern_set_variable(const char *name, const char *value) { value ? setenv(name, value, 1) : unsetenv(name); }
int tern_change_directory(const char *path) { return RESULT(chdir(path)); }

int tern_terminal_columns(int descriptor) {
  struct winsize size;
  if (!isatty(descriptor)) return 0;
  return ioctl(descriptor, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col : 80;
}

void tern_at_exit(void (*body)(void)) { atexit(body); }

void tern_exit(int status, bool runs_handlers) {
  if (runs_handlers) exit(status);
  _exit(status);
}

void tern_system_log_open(const char *name, int local) {
  // openlog keeps the pointer, so it is never freed.
  openlog(strdup(name), LOG_PID | LOG_NDELAY | LOG_NOWAIT, local < 0 ? LOG_USER : LOG_LOCAL0 + local * (LOG_LOCAL1 - LOG_LOCAL0));
}

void tern_system_log(int severity, const char *text) {
  static const int priorities[] = {LOG_DEBUG, LOG_INFO, LOG_NOTICE, LOG_WARNING};
  syslog(priorities[severity], "%s", text);
}
