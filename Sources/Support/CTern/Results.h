#pragma once
#include <errno.h>

/// The result of a system call, or the negative error number.
#define RESULT(call)                                \
  ({                                                \
    __typeof__(call) result_ = (call);              \
    result_ < 0 ? (__typeof__(call))-errno : result_; \
  })

/// The same, but a call that a signal has interrupted is repeated.
#define REPEATED(call)                \
  ({                                  \
    __typeof__(call) repeated_;       \
    do repeated_ = RESULT(call);      \
    while (repeated_ == -EINTR);      \
    repeated_;                        \
  })
