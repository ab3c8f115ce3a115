#define _GNU_SOURCE
#include <errno.h>
#include <pthread.h>
#include <time.h>

#include "CTernSystem.h"

_Static_assert(sizeof(struct tern_time) == sizeof(struct timespec) && sizeof(time_t) == 8, "the layout of a time");
_Static_assert(TERN_WALL == (int)CLOCK_REALTIME, "the wall clock");
_Static_assert(TERN_PROCESS_TIME == (int)CLOCK_PROCESS_CPUTIME_ID && TERN_THREAD_TIME == (int)CLOCK_THREAD_CPUTIME_ID, "processor time");
_Static_assert(sizeof(pthread_t) == sizeof(uintptr_t), "the number of a thread");
_Static_assert(sizeof(pthread_mutex_t) <= TERN_LOCK_BYTES && sizeof(pthread_cond_t) <= TERN_LOCK_BYTES, "locks fit");

#if defined(__APPLE__)
#include <mach/mach.h>
#include <pthread/qos.h>

_Static_assert(TERN_STEADY == (int)CLOCK_MONOTONIC && TERN_STEADY_COARSE == (int)CLOCK_MONOTONIC_RAW_APPROX, "the steady clocks");

int64_t tern_thread_clock(void) { return pthread_mach_thread_np(pthread_self()); }

int64_t tern_thread_time(int64_t clock) {
  thread_basic_info_data_t info;
  mach_msg_type_number_t count = THREAD_BASIC_INFO_COUNT;
  if (thread_info((thread_act_t)clock, THREAD_BASIC_INFO, (thread_info_t)&info, &count) != KERN_SUCCESS) return 0;
  int64_t seconds = info.user_time.seconds + info.system_time.seconds;
  return (seconds * 1000000 + info.user_time.microseconds + info.system_time.microseconds) * 1000;
}

void tern_thread_lower_priority(void) { pthread_set_qos_class_self_np(QOS_CLASS_UTILITY, 0); }
#else
#include <sys/resource.h>

_Static_assert(TERN_STEADY == CLOCK_BOOTTIME && TERN_STEADY_COARSE == CLOCK_MONOTONIC_COARSE, "the steady clocks");
_Static_assert(TERN_WALL_COARSE == CLOCK_REALTIME_COARSE, "the coarse wall clock");

int64_t tern_thread_clock(void) {
  clockid_t clock;
  return pthread_getcpuclockid(pthread_self(), &clock) == 0 ? clock : CLOCK_PROCESS_CPUTIME_ID;
}

int64_t tern_thread_time(int64_t clock) {
  struct timespec time;
  return clock_gettime((clockid_t)clock, &time) == 0 ? (int64_t)time.tv_sec * 1000000000 + time.tv_nsec : 0;
}

// On Linux this concerns the calling thread alone.
void tern_thread_lower_priority(void) { setpriority(PRIO_PROCESS, 0, 10); }
#endif

int32_t tern_utc_offset(int64_t seconds) {
  time_t time = seconds;
  struct tm local;
  return localtime_r(&time, &local) ? (int32_t)local.tm_gmtoff : 0;
}

void tern_sleep(int64_t microseconds) {
  struct timespec left = {microseconds / 1000000, microseconds % 1000000 * 1000};
  while (microseconds > 0 && nanosleep(&left, &left) != 0 && errno == EINTR) continue;
}

uintptr_t tern_thread_start(void *(*body)(void *), void *context) {
  pthread_t thread;
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  // Enough for `tern_has_deep_stack`.
  pthread_attr_setstacksize(&attributes, 8 << 20);
  int code = pthread_create(&thread, &attributes, body, context);
  pthread_attr_destroy(&attributes);
  return code == 0 ? (uintptr_t)thread : 0;
}

void tern_thread_join(uintptr_t thread) { pthread_join((pthread_t)thread, NULL); }
void tern_thread_detach(uintptr_t thread) { pthread_detach((pthread_t)thread); }

void tern_mutex_create(void *mutex) { pthread_mutex_init(mutex, NULL); }
void tern_mutex_destroy(void *mutex) { pthread_mutex_destroy(mutex); }
void tern_condition_destroy(void *condition) { pthread_cond_destroy(condition); }
void tern_condition_broadcast(void *condition) { pthread_cond_broadcast(condition); }

// By default, a timed wait ends at a time of day, so it lasts longer by as much as the clock is set back.
#if defined(__APPLE__)
void tern_condition_create(void *condition) { pthread_cond_init(condition, NULL); }

static void wait_at_most(void *condition, void *mutex, int64_t nanoseconds) {
  struct timespec duration = {nanoseconds / 1000000000, nanoseconds % 1000000000};
  pthread_cond_timedwait_relative_np(condition, mutex, &duration);
}
#else
void tern_condition_create(void *condition) {
  pthread_condattr_t attributes;
  pthread_condattr_init(&attributes);
  pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
  pthread_cond_init(condition, &attributes);
  pthread_condattr_destroy(&attributes);
}

static void wait_at_most(void *condition, void *mutex, int64_t nanoseconds) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  int64_t total = now.tv_nsec + nanoseconds;
  struct timespec end = {now.tv_sec + total / 1000000000, total % 1000000000};
  pthread_cond_timedwait(condition, mutex, &end);
}
#endif

void tern_condition_wait(void *condition, void *mutex, int64_t nanoseconds) {
  if (nanoseconds < 0) {
    pthread_cond_wait(condition, mutex);
  } else {
    wait_at_most(condition, mutex, nanoseconds);
  }
}
