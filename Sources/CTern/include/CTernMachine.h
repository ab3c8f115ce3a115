#pragma once
#include <stddef.h>
#include <stdint.h>

/// A clock for the processor time of the calling thread, which any thread can read.
int64_t tern_thread_clock(void);
/// In nanoseconds; 0 after the thread has ended.
int64_t tern_thread_time(int64_t clock);
/// Writes a text that is new after each start of the system, and returns its length; 0 if there is none.
size_t tern_boot_id(char *text, size_t capacity);
/// A number that is new whenever the file system of the path is mounted again, but not for a bind mount; 0 if it is unknown.
uint64_t tern_mount_id(const char *path);
