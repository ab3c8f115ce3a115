#define _GNU_SOURCE
#include <poll.h>
#include <time.h>

#include "CTernSystem.h"
#include "Results.h"

_Static_assert(TERN_READING == POLLIN && TERN_WRITING == POLLOUT, "the values of poll");
_Static_assert(sizeof(struct tern_watch) == sizeof(struct pollfd) && offsetof(struct tern_watch, found) == offsetof(struct pollfd, revents),
               "the layout of poll");

enum { both = TERN_READING | TERN_WRITING, events_max = 256 };

int tern_poll(struct tern_watch *watched, size_t count, int milliseconds) {
  int found = poll((struct pollfd *)watched, (nfds_t)count, milliseconds);
  for (size_t i = 0; found > 0 && i < count; i++) {
    watched[i].found = watched[i].found & (POLLERR | POLLHUP | POLLNVAL) ? both : watched[i].found & both;
  }
  return found < 0 ? 0 : found;
}

bool tern_has_hung_up(int descriptor) {
#if defined(POLLRDHUP)
  struct pollfd watched = {.fd = descriptor, .events = POLLRDHUP};
#else
  struct pollfd watched = {.fd = descriptor, .events = POLLIN};
#endif
  return poll(&watched, 1, 0) > 0 && (watched.revents & ~POLLIN) != 0;
}

// TERN_KQUEUE is for a test on Linux, with a library that imitates kqueue.
#if defined(__APPLE__) || defined(TERN_KQUEUE)
#include <sys/event.h>

const char *tern_poller_name(void) { return "kqueue"; }
int tern_poller(void) { return RESULT(kqueue()); }

int tern_poller_watch(int poller, int descriptor, uint32_t events, uint32_t former) {
  struct kevent changes[2];
  int count = 0;
  for (uint32_t event = TERN_READING; event != 0; event = event == TERN_READING ? TERN_WRITING : 0) {
    if (((events ^ former) & event) == 0) continue;
    struct kevent *change = &changes[count++];
    EV_SET(change, descriptor, event == TERN_READING ? EVFILT_READ : EVFILT_WRITE, events & event ? EV_ADD : EV_DELETE, 0, 0, NULL);
  }
  return count == 0 ? 0 : RESULT(kevent(poller, changes, count, NULL, 0, NULL));
}

// The end of a connection is reported by each filter that is watched.
int tern_poller_wait(int poller, struct tern_ready *ready, int capacity, int milliseconds) {
  struct kevent events[events_max];
  struct timespec time = {milliseconds / 1000, milliseconds % 1000 * 1000000L};
  int count = kevent(poller, NULL, 0, events, capacity < events_max ? capacity : events_max, milliseconds < 0 ? NULL : &time);
  for (int i = 0; i < count; i++) {
    ready[i] = (struct tern_ready){(int32_t)events[i].ident, events[i].filter == EVFILT_READ ? TERN_READING : TERN_WRITING};
  }
  return count < 0 ? 0 : count;
}
#else
#include <sys/epoll.h>

_Static_assert(TERN_READING == (int)EPOLLIN && TERN_WRITING == (int)EPOLLOUT, "the values of epoll");

const char *tern_poller_name(void) { return "epoll"; }
int tern_poller(void) { return RESULT(epoll_create1(EPOLL_CLOEXEC)); }

int tern_poller_watch(int poller, int descriptor, uint32_t events, uint32_t former) {
  struct epoll_event event = {.events = events, .data = {.fd = descriptor}};
  return RESULT(epoll_ctl(poller, events == 0 ? EPOLL_CTL_DEL : former == 0 ? EPOLL_CTL_ADD : EPOLL_CTL_MOD, descriptor, &event));
}

int tern_poller_wait(int poller, struct tern_ready *ready, int capacity, int milliseconds) {
  struct epoll_event events[events_max];
  int count = epoll_wait(poller, events, capacity < events_max ? capacity : events_max, milliseconds);
  for (int i = 0; i < count; i++) {
    ready[i] = (struct tern_ready){events[i].data.fd, events[i].events & (EPOLLERR | EPOLLHUP) ? both : events[i].events & both};
  }
  return count < 0 ? 0 : count;
}
#endif

#if defined(__linux__)
#include <sys/prctl.h>

void tern_sharpen_timers(void) { prctl(PR_SET_TIMERSLACK, 1000UL, 0UL, 0UL, 0UL); }

void tern_linger(int descriptor, long nanoseconds) {
  struct pollfd watched = {.fd = descriptor, .events = POLLIN};
  struct timespec time = {.tv_sec = 0, .tv_nsec = nanoseconds};
  ppoll(&watched, 1, &time, NULL);
}
#else
void tern_sharpen_timers(void) {}
void tern_linger(int descriptor, long nanoseconds) {}
#endif
