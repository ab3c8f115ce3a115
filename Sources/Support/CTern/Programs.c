// Starting other programs, and waiting for them.
#define _GNU_SOURCE
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "CTernSystem.h"
#include "Results.h"

#if defined(__APPLE__)
#include <crt_externs.h>
#define environ (*_NSGetEnviron())
#endif

static char **split(const char *arguments, int count) {
  char **words = calloc((size_t)count + 1, sizeof *words);
  for (int i = 0; words != NULL && i < count; arguments += strlen(arguments) + 1) words[i++] = (char *)arguments;
  return words;
}

static int descriptors_end(void) {
  long end = sysconf(_SC_OPEN_MAX);
  return end < 0 || end > 100000 ? 100000 : (int)end;
}

/// Some libraries open files without close-on-exec. Returns flags for the spawn.
static short close_the_rest(posix_spawn_file_actions_t *actions) {
#if defined(__APPLE__)
  return POSIX_SPAWN_CLOEXEC_DEFAULT;
#elif defined(__GLIBC__)
  posix_spawn_file_actions_addclosefrom_np(actions, 3);
  return 0;
#else
  for (int descriptor = 3, end = descriptors_end(); descriptor < end; descriptor++) {
    if (fcntl(descriptor, F_GETFD) == 0) posix_spawn_file_actions_addclose(actions, descriptor);
  }
  return 0;
#endif
}

/// The descriptor is above the standard ones, which the child replaces one after the other.
static int open_output(const char *path) {
  int opened = RESULT(open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (opened < 0 || opened > STDERR_FILENO) return opened;
  int moved = RESULT(fcntl(opened, F_DUPFD_CLOEXEC, STDERR_FILENO + 1));
  close(opened);
  return moved;
}

static int spawn(
  const char *path, char **words, char **variables, int input, int output, int errors, bool has_own_session
) {
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  if (input >= 0) {
    posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO);
  } else {
    posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  }
  posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&actions, errors, STDERR_FILENO);

  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  short flags = close_the_rest(&actions) | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF;
  posix_spawnattr_setflags(&attributes, has_own_session ? flags | POSIX_SPAWN_SETSID : flags);
  sigset_t signals;
  sigemptyset(&signals);
  posix_spawnattr_setsigmask(&attributes, &signals);
  sigfillset(&signals);
  posix_spawnattr_setsigdefault(&attributes, &signals);

  pid_t process;
  int code = posix_spawn(&process, path, &actions, &attributes, words, variables);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&actions);
  return code == 0 ? process : -code;
}

// The caller may remove the files' names at once. The child must not open them, since under qemu it can begin after `posix_spawn` returns.
static int spawn_with_files(
  const char *path, char **words, char **variables, int input, const char *output, const char *errors,
  bool has_own_session
) {
  int first = open_output(output);
  if (first < 0) return first;
  int second = open_output(errors);
  int result = second < 0 ? second : spawn(path, words, variables, input, first, second, has_own_session);
  close(first);
  if (second >= 0) close(second);
  return result;
}

int tern_spawn(
  const char *path, const char *arguments, int count, const char *variables, int variable_count, int input,
  const char *output, const char *errors, bool has_own_session
) {
  char **words = split(arguments, count);
  char **given = split(variables, variable_count < 0 ? 0 : variable_count);
  int result = -ENOMEM;
  if (words != NULL && given != NULL) {
    char **environment = variable_count < 0 ? environ : given;
    result = spawn_with_files(path, words, environment, input, output, errors, has_own_session);
  }
  free(words);
  free(given);
  return result;
}

int tern_variables(tern_visitor visit, void *context) {
  for (char **next = environ; next && *next; next++) visit(*next, context);
  return 0;
}

int tern_execute(const char *path, const char *arguments, int count, int input) {
  if (input >= 0 && dup2(input, STDIN_FILENO) < 0) return -errno;
  char **words = split(arguments, count);
  if (words == NULL) return -ENOMEM;
  // Other threads still use the descriptors, so they are not closed here.
  for (int descriptor = 3, end = descriptors_end(); descriptor < end; descriptor++) fcntl(descriptor, F_SETFD, FD_CLOEXEC);
  sigset_t none;
  sigemptyset(&none);
  pthread_sigmask(SIG_SETMASK, &none, NULL);
  int result = RESULT(execv(path, words));
  free(words);
  return result;
}

int tern_child_status(int process, bool blocks) {
  int status = 0, result = REPEATED(waitpid(process, &status, blocks ? 0 : WNOHANG));
  return result == 0 ? -EAGAIN : result < 0 ? result : status;
}

int tern_ended_child(void) {
  siginfo_t information = {0};
  return waitid(P_ALL, 0, &information, WEXITED | WNOHANG | WNOWAIT) == 0 ? information.si_pid : 0;
}

void tern_kill(int process) { kill(process, SIGKILL); }
