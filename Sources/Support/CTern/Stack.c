// A thread of the embedding program may have a small stack: 512 KB on macOS, 128 KB with musl. Recursive code then runs on a spare one. The
// thread stays the same, and with it its locks and its thread-local values.
#define _GNU_SOURCE
#include <pthread.h>
#include <stdatomic.h>

#include "CTern.h"

// The deepest input needs about 2 MB in a build without optimization. The guard is a multiple of every page size.
enum { needed_bytes = 6 << 20, spare_bytes = 8 << 20, guard_bytes = 64 << 10 };

/// The addresses at which this thread has `needed_bytes` below it.
struct room {
  uintptr_t start, length;
};
static _Thread_local struct room room;
/// Kept for the next call.
static _Atomic(char *) idle_stack;

static struct room room_in(uintptr_t low, size_t bytes) {
  return (struct room){low + needed_bytes, bytes > needed_bytes ? bytes - needed_bytes : 0};
}

__attribute__((noinline)) static bool measure_and_check(void) {
  void *low = NULL;
  size_t bytes = 0;
#if defined(__APPLE__)
  bytes = pthread_get_stacksize_np(pthread_self());
  low = (char *)pthread_get_stackaddr_np(pthread_self()) - bytes;
#else
  pthread_attr_t attributes;
  if (pthread_getattr_np(pthread_self(), &attributes) == 0) {
    pthread_attr_getstack(&attributes, &low, &bytes);
    pthread_attr_destroy(&attributes);
  }
#endif
  room = room_in((uintptr_t)low, bytes);
  return tern_has_deep_stack();
}

bool tern_has_deep_stack(void) {
  if (__builtin_expect((uintptr_t)__builtin_frame_address(0) - room.start < room.length, 1)) return true;
  return room.start == 0 && measure_and_check();
}

// Keeps the old stack pointer in the frame pointer, so that debuggers find the callers.
__attribute__((naked, noinline)) static void call_at(void *context, void (*body)(void *), char *top) {
#if defined(__x86_64__)
  __asm__(
      "push %rbp\n .cfi_def_cfa_offset 16\n .cfi_offset %rbp, -16\n mov %rsp, %rbp\n .cfi_def_cfa_register %rbp\n"
      "mov %rdx, %rsp\n call *%rsi\n mov %rbp, %rsp\n pop %rbp\n ret");
#elif defined(__aarch64__)
  __asm__(
      "stp x29, x30, [sp, #-16]!\n mov x29, sp\n .cfi_def_cfa x29, 16\n .cfi_offset x30, -8\n .cfi_offset x29, -16\n"
      "mov sp, x2\n blr x1\n mov sp, x29\n ldp x29, x30, [sp], #16\n ret");
#else
#error "Tern runs on x86-64 and arm64."
#endif
}

bool tern_call_on_deep_stack(void (*body)(void *), void *context) {
  char *stack = atomic_exchange(&idle_stack, NULL);
  if (stack == NULL) {
    if ((stack = tern_space_reserve(spare_bytes)) == NULL) return false;
    if (tern_space_commit(stack + guard_bytes, spare_bytes - guard_bytes) != 0) {
      tern_pages_unmap(stack, spare_bytes);
      return false;
    }
  }
  struct room former = room;
  room = room_in((uintptr_t)stack, spare_bytes);
  call_at(context, body, stack + spare_bytes);
  room = former;
  if ((stack = atomic_exchange(&idle_stack, stack)) != NULL) tern_pages_unmap(stack, spare_bytes);
  return true;
}
