"""How long a server holds its locks, measured inside of it, for stress.py, scale.py and loops.py: a library in front of the C library's mutexes
(LD_PRELOAD) notes each time that one is held, and writes into a file that is shared with this process.

A mutex's times are told by the clock, which also runs while its thread waits for a processor, and by the thread's CPU. The node's lock is
the one under which most CPU is spent. The meter itself costs two readings of two clocks each time: throughput is not to be taken from
a server that has it. Where there is no C compiler, or a server's mutexes are not the C library's, it finds nothing.
"""

import mmap
import os
import shutil
import struct
import subprocess
import sys
import tempfile

SOURCE = r"""
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

enum { slots = 4096, steps = 320 };
/* Written by the thread that holds the mutex; `mutex` by the first thread that uses it. */
typedef struct {
  _Atomic(uintptr_t) mutex;
  uint64_t count, wall_sum, cpu_sum, wall_max, cpu_max, cpu_long, wall_begin, cpu_begin;
  uint32_t histogram[steps];
} slot;

static int (*real_lock)(pthread_mutex_t *);
static int (*real_trylock)(pthread_mutex_t *);
static int (*real_unlock)(pthread_mutex_t *);
/* Followed by a byte that switches the meter off. */
static slot *_Atomic all;

static uint64_t now(clockid_t clock) {
  struct timespec t;
  clock_gettime(clock, &t);
  return (uint64_t)t.tv_sec * 1000000000u + (uint64_t)t.tv_nsec;
}

static void find_real(void) {
  *(void **)&real_unlock = dlsym(RTLD_NEXT, "pthread_mutex_unlock");
  *(void **)&real_trylock = dlsym(RTLD_NEXT, "pthread_mutex_trylock");
  *(void **)&real_lock = dlsym(RTLD_NEXT, "pthread_mutex_lock");
}

__attribute__((constructor)) static void start(void) {
  const char *path = getenv("TERN_LOCKS");
  int file = path ? open(path, O_RDWR | O_CLOEXEC) : -1;
  if (file < 0) return;
  void *memory = mmap(NULL, slots * sizeof(slot) + 1, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_POPULATE, file, 0);
  close(file);
  if (memory != MAP_FAILED) all = memory;
}

static slot *find(pthread_mutex_t *mutex) {
  slot *table = all;
  if (!table) return NULL;
  uintptr_t address = (uintptr_t)mutex;
  for (unsigned i = 0, at = (unsigned)((address >> 4) * 2654435761u) % slots; i < 16; i++, at = (at + 1) % slots) {
    uintptr_t found = atomic_load_explicit(&table[at].mutex, memory_order_relaxed);
    if (found == address) return &table[at];
    uintptr_t none = 0;
    if (!found && (atomic_compare_exchange_strong(&table[at].mutex, &none, address) || none == address)) return &table[at];
  }
  return NULL;
}

/* Eight steps for each power of two. */
static unsigned step(uint64_t value) {
  if (value < 8) return (unsigned)value;
  unsigned power = 63u - (unsigned)__builtin_clzll(value), at = (power - 2) * 8 + (unsigned)(value >> (power - 3) & 7);
  return at < steps ? at : steps - 1;
}

static int taken(pthread_mutex_t *mutex, int result) {
  slot *s = result ? NULL : find(mutex);
  if (s) {
    s->cpu_begin = now(CLOCK_THREAD_CPUTIME_ID);
    s->wall_begin = *(volatile char *)(all + slots) ? 0 : now(CLOCK_MONOTONIC);
  }
  return result;
}

int pthread_mutex_lock(pthread_mutex_t *mutex) {
  if (!real_lock) find_real();
  return taken(mutex, real_lock(mutex));
}

int pthread_mutex_trylock(pthread_mutex_t *mutex) {
  if (!real_trylock) find_real();
  return taken(mutex, real_trylock(mutex));
}

int pthread_mutex_unlock(pthread_mutex_t *mutex) {
  if (!real_unlock) find_real();
  slot *s = find(mutex);
  /* 0: the meter is off, or the mutex was released in between, to wait for a condition. */
  if (s && s->wall_begin) {
    uint64_t wall = now(CLOCK_MONOTONIC) - s->wall_begin, cpu = now(CLOCK_THREAD_CPUTIME_ID);
    cpu = cpu > s->cpu_begin ? cpu - s->cpu_begin : 0;
    if (cpu > wall) cpu = wall;
    s->wall_begin = 0;
    s->count++;
    s->wall_sum += wall;
    s->cpu_sum += cpu;
    if (wall > s->wall_max) s->wall_max = wall;
    if (cpu > s->cpu_max) s->cpu_max = cpu;
    s->cpu_long += cpu > 1000000;
    s->histogram[step(wall)]++;
  }
  return real_unlock(mutex);
}
"""
SLOTS, STEPS = 4096, 320
HEAD = struct.Struct("9Q")
COUNTS = struct.Struct("%dI" % STEPS)
SLOT_BYTES = HEAD.size + COUNTS.size
COUNT, WALL_SUM, CPU_SUM, WALL_MAX, CPU_MAX, CPU_LONG = range(1, 7)


def least_of(step):
    """The shortest time in ns that is counted in this step of the histogram."""
    return step if step < 8 else (8 + step % 8) << (step // 8 - 1)


class Holds:
    """Of a stretch of time: how often the lock was held, and for how many nanoseconds."""

    def __init__(self, before, after):
        (head, counts), (later, later_counts) = before, after
        self.count = later[COUNT] - head[COUNT]
        self.wall, self.cpu = later[WALL_SUM] - head[WALL_SUM], later[CPU_SUM] - head[CPU_SUM]
        self.wall_max, self.cpu_max = later[WALL_MAX], later[CPU_MAX]
        self.cpu_long = later[CPU_LONG] - head[CPU_LONG]  # holds of more than a millisecond
        self.counts = [b - a for a, b in zip(counts, later_counts)]

    def quantile(self, q):
        """By the clock; to an eighth, downwards."""
        wanted, seen = self.count * q, 0
        for step, count in enumerate(self.counts):
            seen += count
            if count and seen >= wanted:
                return least_of(step)
        return 0


class Meter:
    """Of one process, which is to be started with `environment`."""

    def __init__(self):
        self.directory = tempfile.mkdtemp(prefix="tern-locks-")
        library, source = (os.path.join(self.directory, name) for name in ("locks.so", "locks.c"))
        with open(source, "w") as file:
            file.write(SOURCE)
        subprocess.run(["cc", "-O2", "-shared", "-fPIC", "-o", library, source, "-ldl"], check=True)
        # Not on a disk: a write to a mapped file can wait for the file system, and the lock is held meanwhile.
        self.file = os.memfd_create("times")
        os.ftruncate(self.file, SLOTS * SLOT_BYTES + 1)
        self.memory = mmap.mmap(self.file, 0)
        self.environment = dict(os.environ, LD_PRELOAD=library, TERN_LOCKS="/proc/%d/fd/%d" % (os.getpid(), self.file))
        self.before = None

    def head(self, slot):
        return HEAD.unpack_from(self.memory, slot * SLOT_BYTES)

    def used(self):
        """The mutexes that were met so far, by slot."""
        return {slot: (self.head(slot), COUNTS.unpack_from(self.memory, slot * SLOT_BYTES + HEAD.size))
                for slot in range(SLOTS) if self.head(slot)[0]}

    def begin(self):
        for slot in self.used():
            at = slot * SLOT_BYTES
            self.memory[at + 8 * WALL_MAX:at + 8 * CPU_MAX + 8] = bytes(16)
        self.before = self.used()

    def switch(self, is_on):
        self.memory[-1] = 0 if is_on else 1

    def end(self):
        """What was seen since `begin` of the lock under which most CPU was spent since the start; None if there was none."""
        after = self.used()
        if not after:
            return None
        # Another mutex is held once, for the whole start.
        slot = max(after, key=lambda i: (after[i][0][COUNT] >= 10, after[i][0][CPU_SUM]))
        holds = Holds(self.before.get(slot, ((0,) * 9, (0,) * STEPS)), after[slot])
        return holds if holds.count else None

    def close(self):
        self.memory.close()
        os.close(self.file)
        shutil.rmtree(self.directory, ignore_errors=True)


def meter():
    """Returns a meter, or None without a C compiler."""
    try:
        return Meter()
    except (OSError, subprocess.CalledProcessError) as error:
        print("locks are not measured: %s" % error, file=sys.stderr)
        return None
