// The operating system, for the module TernSystem alone. Only the compiler's own headers are included, so that Swift sees the same names and
// types on every system.
//
// Unless stated otherwise, a function returns a result of 0 or more, or a negative error number, and repeats a call that a signal has
// interrupted. Descriptors are closed by exec.
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// Another name for a function of the C library, for calls so frequent that a wrapper would show.
#define TERN_TEXT(x) #x
#define TERN_SYMBOL(prefix, name) __asm__(TERN_TEXT(prefix) #name)
#define TERN_ALIAS(name) TERN_SYMBOL(__USER_LABEL_PREFIX__, name)

// MARK: errors

#define TERN_ERRORS(E)                                                                                                       \
  E(EACCES) E(EADDRINUSE) E(EADDRNOTAVAIL) E(EAGAIN) E(EBUSY) E(ECONNREFUSED) E(EEXIST) E(ENAMETOOLONG) E(ENOBUFS) E(ENOENT) \
  E(ENOMEM) E(ENOSPC) E(ENOTDIR) E(EPERM) E(EPIPE) E(EPROTOTYPE) E(EROFS) E(ETIMEDOUT)
#define TERN_DECLARE_ERROR(name) extern const int TERN_##name;
TERN_ERRORS(TERN_DECLARE_ERROR)

const char *tern_error_text(int code);
/// Whether an error of socket(2) or bind(2) means that this machine lacks the address or its family.
bool tern_is_address_missing(int code);

// MARK: memory

void *tern_reallocate(void *block, size_t bytes);
void tern_free(void *block);
void tern_keep_freed_buffers(void);
void tern_return_freed_buffers(void);

// MARK: files

enum { TERN_READ, TERN_READ_AT_ONCE, TERN_APPEND, TERN_REPLACE, TERN_CREATE, TERN_UPDATE };
int tern_open(const char *path, int mode, uint32_t permissions);
int tern_close(int descriptor);
long tern_read(int descriptor, void *bytes, size_t count);
long tern_read_at(int descriptor, void *bytes, size_t count, int64_t offset);
long tern_write_at(int descriptor, const void *bytes, size_t count, int64_t offset);
long tern_write(int descriptor, const void *bytes, size_t count);
int tern_truncate(int descriptor, int64_t bytes);
int tern_sync(int descriptor);
int tern_sync_directory(const char *path);
/// flock(2) without waiting. 1: the file system has no locks.
int tern_lock(int descriptor);

struct tern_status {
  uint64_t device, inode;
  int64_t bytes, changed_seconds, changed_nanoseconds, modified_seconds, modified_nanoseconds;
  uint32_t owner, permissions;
  bool is_file, is_directory, is_socket;
};
int tern_path_status(const char *path, bool follows_link, struct tern_status *status);
int tern_descriptor_status(int descriptor, struct tern_status *status);

typedef void (*tern_visitor)(const char *name, void *context);
int tern_list(const char *directory, tern_visitor visit, void *context);
int tern_glob(const char *pattern, tern_visitor visit, void *context);
int tern_real_path(const char *path, tern_visitor visit, void *context);
int tern_make_directory(const char *path, uint32_t permissions);
int tern_rename(const char *path, const char *target);
int tern_hard_link(const char *path, const char *target);
/// A file or an empty directory.
int tern_remove(const char *path);
int tern_access(const char *path, bool executes);
/// The bytes that this process can put into a new file on the file system of the path.
int64_t tern_room(const char *path);
int tern_set_permissions(const char *path, uint32_t permissions);
int tern_set_group(const char *path, uint32_t group);
int64_t tern_group_id(const char *name);
/// A number that is new whenever the file system of the path is mounted again, but not for a bind mount; 0 if it is unknown.
uint64_t tern_mount_id(const char *path);

// MARK: sockets, none of which blocks or raises SIGPIPE

struct tern_address {
  uint64_t storage[16];
  uint32_t length;
};
typedef void (*tern_address_visitor)(const struct tern_address *address, void *context);
/// Blocks unless `is_numeric`. After a failure, `reason` is a text, or NULL if the result tells it. 1 is a failure without an error number.
int tern_resolve(const char *name, const char *port, bool is_numeric, tern_address_visitor visit, void *context, const char **reason);
int tern_unix_address(const char *path, struct tern_address *address);
int tern_local_address(int descriptor, struct tern_address *address);
/// Writes the numeric address, and returns the port. Fails for a unix socket.
int tern_address_text(const struct tern_address *address, char text[46]);

/// A stream socket for the family of the address.
int tern_socket(const struct tern_address *address);
int tern_socket_pair(int descriptors[2]);
int tern_pipe(int descriptors[2], bool reader_blocks, bool writer_blocks);
int tern_bind(int descriptor, const struct tern_address *address);
/// Also succeeds if the connection is under way.
int tern_connect(int descriptor, const struct tern_address *address);
/// Binds and listens.
int tern_listen(int descriptor, const struct tern_address *address, int backlog);
/// Skips connections that have already ended.
int tern_accept(int descriptor, struct tern_address *address);
int tern_pending_error(int descriptor);
void tern_set_no_delay(int descriptor, bool is_on);
/// 0 seconds: off. Negative: the system's intervals.
void tern_set_keepalive(int descriptor, int seconds);

long tern_send(int descriptor, const void *bytes, size_t count);
/// 0: the other side has ended the stream.
long tern_receive(int descriptor, void *bytes, size_t count);
long tern_peek(int descriptor, void *bytes, size_t count);
void tern_end_sending(int descriptor);
/// One datagram to a unix socket. A path that begins with `@` is abstract.
int tern_send_datagram(const char *path, const char *text);

// MARK: waiting for descriptors

// The values and the layout of poll(2). After an error or the end of a connection, a descriptor is ready for both.
enum { TERN_READING = 1, TERN_WRITING = 4 };
struct tern_watch {
  int32_t descriptor;
  int16_t wanted, found;
};
int tern_poll(struct tern_watch *watched, size_t count, int milliseconds);
/// Whether the peer has closed the connection, even if there are still bytes to read.
bool tern_has_hung_up(int descriptor);

struct tern_ready {
  int32_t descriptor;
  uint32_t events;
};
/// "epoll" or "kqueue".
const char *tern_poller_name(void);
int tern_poller(void);
int tern_poller_watch(int poller, int descriptor, uint32_t events, uint32_t former);
/// Waits at most so long (-1: for ever), and returns how many are in `ready`. A descriptor may be there once for each event.
int tern_poller_wait(int poller, struct tern_ready *ready, int capacity, int milliseconds);

/// The calling thread's short waits end on time, not some 50 µs later.
void tern_sharpen_timers(void);
/// Waits so long, below a second, or until the descriptor can be read. Does nothing on systems without ppoll(2).
void tern_linger(int descriptor, long nanoseconds);

// MARK: clocks

// Threads.c checks these numbers. TERN_STEADY also counts while the machine is suspended.
#if defined(__APPLE__)
enum { TERN_WALL = 0, TERN_WALL_COARSE = 0, TERN_STEADY = 6, TERN_STEADY_COARSE = 5, TERN_PROCESS_TIME = 12, TERN_THREAD_TIME = 16 };
#else
enum { TERN_WALL = 0, TERN_WALL_COARSE = 5, TERN_STEADY = 7, TERN_STEADY_COARSE = 6, TERN_PROCESS_TIME = 2, TERN_THREAD_TIME = 3 };
#endif
struct tern_time {
  int64_t seconds, nanoseconds;
};
int tern_read_clock(int clock, struct tern_time *time) TERN_ALIAS(clock_gettime);
int32_t tern_utc_offset(int64_t seconds);
void tern_sleep(int64_t microseconds);
/// A clock for the processor time of the calling thread, which any thread can read.
int64_t tern_thread_clock(void);
/// In nanoseconds; 0 after the thread has ended.
int64_t tern_thread_time(int64_t clock);

// MARK: threads

uintptr_t tern_thread_self(void) TERN_ALIAS(pthread_self);
/// Returns 0 if the system has no more threads.
uintptr_t tern_thread_start(void *(*body)(void *), void *context);
void tern_thread_join(uintptr_t thread);
void tern_thread_detach(uintptr_t thread);
void tern_thread_lower_priority(void);

/// The size of a mutex or a condition.
enum { TERN_LOCK_BYTES = 64 };
void tern_mutex_create(void *mutex);
void tern_mutex_destroy(void *mutex);
int tern_mutex_lock(void *mutex) TERN_ALIAS(pthread_mutex_lock);
int tern_mutex_try(void *mutex) TERN_ALIAS(pthread_mutex_trylock);
int tern_mutex_unlock(void *mutex) TERN_ALIAS(pthread_mutex_unlock);
void tern_condition_create(void *condition);
void tern_condition_destroy(void *condition);
void tern_condition_broadcast(void *condition);
/// Waits at most so long (-1: for ever), whatever happens to the time of day. It may also return early.
void tern_condition_wait(void *condition, void *mutex, int64_t nanoseconds);

// MARK: this machine and this process

/// A text that is new after each start of the system.
int tern_boot_id(tern_visitor visit, void *context);
int tern_host_name(tern_visitor visit, void *context);
/// Visits the name, the release and the processor.
int tern_system_name(tern_visitor visit, void *context);
int tern_executable_path(tern_visitor visit, void *context);
/// Visits nothing if the C library does not tell them.
int tern_arguments(tern_visitor visit, void *context);
/// Overwrites an argument with asterisks, also where ps reads it. The program's name has the position 0.
void tern_hide_argument(int position);
int tern_processor_count(void);
int64_t tern_physical_bytes(void);

struct tern_usage {
  double user_seconds, system_seconds;
  int64_t peak_bytes, resident_bytes;
};
struct tern_usage tern_process_usage(void);
int tern_process_id(void);
uint32_t tern_user_id(void);
/// Raises the soft limit on open files as far as possible towards `wanted`, and returns it.
int64_t tern_raise_descriptor_limit(int64_t wanted);
const char *tern_get_variable(const char *name);
/// Visits each variable of the environment, as NAME=VALUE.
int tern_variables(tern_visitor visit, void *context);
/// NULL removes it.
void tern_set_variable(const char *name, const char *value);
int tern_change_directory(const char *path);
/// What ps, pgrep and killall call this process: the first 15 bytes of `name`. On its main thread only.
void tern_name_process(const char *name);
/// 0 if the descriptor is no terminal, and 80 if its width is unknown.
int tern_terminal_columns(int descriptor);
void tern_at_exit(void (*body)(void));
_Noreturn void tern_exit(int status, bool runs_handlers);

/// `local`: the number of the facility, or -1 for that of users.
void tern_system_log_open(const char *name, int local);
/// `severity`: 0 for debugging, up to 3 for warnings.
void tern_system_log(int severity, const char *text);

// MARK: other programs

/// `arguments` and `variables` have so many texts, each with its NUL. With a `variable_count` of -1, the child inherits
/// the environment. `input` is a descriptor, or -1 for /dev/null.
int tern_spawn(
  const char *path, const char *arguments, int count, const char *variables, int variable_count, int input,
  const char *output, const char *errors, bool has_own_session
);
/// Replaces the process. `input` is a descriptor, or -1 to keep the present one.
int tern_execute(const char *path, const char *arguments, int count, int input);
/// The status as waitpid(2) reports it, or -EAGAIN while the child runs.
int tern_child_status(int process, bool blocks);
/// A child that has ended, whose status stays to be read; 0 if there is none.
int tern_ended_child(void);
/// A negative number stands for a process group.
void tern_kill(int process);

// MARK: the program's code

/// Writes the demangled Swift symbol at an address, without a terminator, and returns its length; 0 if there is none, or
/// several. A function without a symbol has that of the function to which it forwards.
size_t tern_symbol(uintptr_t address, bool is_function, void *name, size_t capacity);
/// A hash of the build, and of the function's place in it.
uint64_t tern_function_identity(uintptr_t address);

// MARK: signals of a server process

enum { TERN_SIGNAL_OTHER, TERN_SIGNAL_INTERRUPT, TERN_SIGNAL_TERMINATE };
/// Call this before the first thread is started: all threads inherit the mask.
void tern_signals_prepare(void);
/// Waits for SIGINT or SIGTERM, and in process 1 also for the end of a child. `is_brief` limits that to 50 ms.
int tern_signals_next(bool is_brief);
void tern_ignore_broken_pipes(void);
/// SIGSTOP to itself.
void tern_suspend(void);
_Noreturn void tern_crash(bool by_segmentation_fault);

/// Crashes and SIGALRM write a stack trace to this file; empty for the standard output.
void tern_crash_report_install(const char *path);
/// SIGALRM writes the calling thread's stack from now on.
void tern_crash_report_watch_thread(void);
/// Raises SIGALRM after so long; 0 cancels that.
void tern_set_alarm(int64_t milliseconds);
