// The signals of a server process. The handlers must not allocate.
#define _GNU_SOURCE
#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <unistd.h>

#include "CTernSystem.h"

static sigset_t awaited(void) {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGTERM);
  sigaddset(&set, SIGINT);
  // Only process 1 inherits children that it must reap.
  if (getpid() == 1) sigaddset(&set, SIGCHLD);
  return set;
}

void tern_ignore_broken_pipes(void) { signal(SIGPIPE, SIG_IGN); }

void tern_signals_prepare(void) {
  tern_ignore_broken_pipes();
  signal(SIGHUP, SIG_IGN);
  // If the parent ignored it, so does this process, and the system would discard the exit status of every child.
  signal(SIGCHLD, SIG_DFL);
  sigset_t set = awaited();
  pthread_sigmask(SIG_BLOCK, &set, NULL);
}

int tern_signals_next(bool is_brief) {
  sigset_t set = awaited();
  int number = 0;
#if defined(__linux__)
  number = sigtimedwait(&set, NULL, is_brief ? &(struct timespec){0, 50000000} : NULL);
#else
  sigwait(&set, &number);
#endif
  return number == SIGINT ? TERN_SIGNAL_INTERRUPT : number == SIGTERM ? TERN_SIGNAL_TERMINATE : TERN_SIGNAL_OTHER;
}

void tern_suspend(void) { raise(SIGSTOP); }

void tern_crash(bool by_segmentation_fault) {
  if (by_segmentation_fault) raise(SIGSEGV);
  abort();
}

// MARK: crash reports

#if __has_include(<execinfo.h>)
#include <execinfo.h>

/// Allocates nothing once it has been called before.
static void write_frames(int descriptor) {
  void *frames[100];
  int count = backtrace(frames, 100);
  if (descriptor >= 0) backtrace_symbols_fd(frames, count, descriptor);
}
#else
static void write_frames(int descriptor) {}
#endif

static const char *log_path;
static pthread_t watched_thread;
static volatile sig_atomic_t is_watching, is_overdue;

static int open_log(void) {
  int descriptor = log_path ? tern_open(log_path, TERN_APPEND, 0600) : STDOUT_FILENO;
  return descriptor < 0 ? STDERR_FILENO : descriptor;
}

static void put(int descriptor, const char *text) { tern_write(descriptor, text, strlen(text)); }

static void write_stack(int descriptor) {
  put(descriptor, "\n------ STACK TRACE ------\n");
  write_frames(descriptor);
  put(descriptor, "\n------ STACK TRACE DONE ------\n");
}

// The signal's default action follows, which writes a core file where those are enabled.
static void report_crash(int number) {
  int descriptor = open_log();
  put(descriptor, "\n=== TERN BUG REPORT START: Cut & paste starting from here ===\nTern crashed by signal: ");
  put(descriptor, (char[]){(char)('0' + number / 10 % 10), (char)('0' + number % 10), '\n', 0});
  write_stack(descriptor);
  put(descriptor, "\n=== TERN BUG REPORT END. ===\n");
  raise(number);
  // Process 1 survives a signal that it sends itself.
  if (getpid() == 1) _exit(128 + number);
}

// A stack trace without a crash: an administrator sends SIGALRM to a server that does not answer, and the watchdog uses it too.
static void report_alarm(int number, siginfo_t *information, void *context) {
  if (!is_watching) return;
  int code = errno;
  if (information->si_pid == 0 && information->si_code != SI_USER) is_overdue = true;
  // The system may deliver the signal to any thread.
  if (pthread_equal(watched_thread, pthread_self())) {
    int descriptor = open_log();
    put(descriptor, is_overdue ? "\n--- WATCHDOG TIMER EXPIRED ---\n" : "\nReceived SIGALRM\n");
    is_overdue = false;
    write_stack(descriptor);
    if (descriptor > STDERR_FILENO) close(descriptor);
  } else {
    pthread_kill(watched_thread, SIGALRM);
  }
  errno = code;
}

void tern_crash_report_install(const char *path) {
  static const int numbers[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP};
  log_path = path[0] ? strdup(path) : NULL;
  // The first call loads the unwinder.
  write_frames(-1);
  struct sigaction crash = {.sa_handler = report_crash, .sa_flags = (int)(SA_RESETHAND | SA_NODEFER)};
  for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) sigaction(numbers[i], &crash, NULL);
  struct sigaction alarm = {.sa_sigaction = report_alarm, .sa_flags = SA_SIGINFO | SA_RESTART};
  sigaction(SIGALRM, &alarm, NULL);
}

void tern_crash_report_watch_thread(void) {
  watched_thread = pthread_self();
  is_watching = true;
}

void tern_set_alarm(int64_t milliseconds) {
  struct itimerval timer = {.it_value = {milliseconds / 1000, (suseconds_t)(milliseconds % 1000 * 1000)}};
  setitimer(ITIMER_REAL, &timer, NULL);
}
