#define _GNU_SOURCE
#include <dirent.h>
#include <fcntl.h>
#include <glob.h>
#include <grp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "CTernSystem.h"
#include "Results.h"

#define DEFINE_ERROR(name) const int TERN_##name = name;
TERN_ERRORS(DEFINE_ERROR)
_Static_assert(EAGAIN == EWOULDBLOCK, "Swift knows only the first");

const char *tern_error_text(int code) { return strerror(code); }

int tern_open(const char *path, int mode, uint32_t permissions) {
  static const int flags[] = {
      [TERN_READ] = O_RDONLY,
      [TERN_READ_AT_ONCE] = O_RDONLY | O_NONBLOCK,
      [TERN_APPEND] = O_WRONLY | O_APPEND | O_CREAT,
      [TERN_REPLACE] = O_WRONLY | O_APPEND | O_CREAT | O_TRUNC,
      [TERN_CREATE] = O_WRONLY | O_CREAT | O_EXCL,
      [TERN_UPDATE] = O_RDWR | O_CREAT,
  };
  return REPEATED(open(path, flags[mode] | O_CLOEXEC, permissions));
}

// Not repeated: Linux has closed the descriptor even after EINTR.
int tern_close(int descriptor) { return RESULT(close(descriptor)); }

// Linux takes at most 2 GB in one call, and macOS refuses more.
static size_t limited(size_t count) { return count < 1 << 30 ? count : 1 << 30; }

long tern_read(int descriptor, void *bytes, size_t count) { return REPEATED(read(descriptor, bytes, limited(count))); }
long tern_write(int descriptor, const void *bytes, size_t count) { return REPEATED(write(descriptor, bytes, limited(count))); }
long tern_read_at(int descriptor, void *bytes, size_t count, int64_t offset) {
  return REPEATED(pread(descriptor, bytes, limited(count), offset));
}
long tern_write_at(int descriptor, const void *bytes, size_t count, int64_t offset) {
  return REPEATED(pwrite(descriptor, bytes, limited(count), offset));
}
int tern_truncate(int descriptor, int64_t bytes) { return REPEATED(ftruncate(descriptor, bytes)); }

// On Linux fdatasync is sufficient for a file: it includes a changed size, and only times may be lost. On macOS fsync stops at the drive's
// cache, and F_FULLFSYNC does not, but some file systems lack it. Any other failure of F_FULLFSYNC is an error, since fsync would then succeed
// without any guarantee.
static int sync_to_disk(int descriptor, bool is_directory) {
#if defined(__APPLE__)
  int result = REPEATED(fcntl(descriptor, F_FULLFSYNC));
  return result == -ENOTSUP || result == -EINVAL || result == -ENOTTY ? REPEATED(fsync(descriptor)) : result;
#else
  return REPEATED(is_directory ? fsync(descriptor) : fdatasync(descriptor));
#endif
}

int tern_sync(int descriptor) { return sync_to_disk(descriptor, false); }

int tern_sync_directory(const char *path) {
  int descriptor = tern_open(path, TERN_READ, 0);
  if (descriptor < 0) return descriptor;
  int result = sync_to_disk(descriptor, true);
  close(descriptor);
  // Some file systems cannot sync a directory. As in Redis, this is ignored.
  return result == -EINVAL || result == -EBADF ? 0 : result;
}

int tern_lock(int descriptor) {
  int result = REPEATED(flock(descriptor, LOCK_EX | LOCK_NB));
  return result == -ENOLCK || result == -ENOSYS || result == -EOPNOTSUPP || result == -ENOTSUP ? 1 : result;
}

static int describe(int result, const struct stat *s, struct tern_status *status) {
  if (result < 0) return result;
#if defined(__APPLE__)
  struct timespec changed = s->st_ctimespec, modified = s->st_mtimespec;
#else
  struct timespec changed = s->st_ctim, modified = s->st_mtim;
#endif
  *status = (struct tern_status){(uint64_t)s->st_dev, s->st_ino, s->st_size, changed.tv_sec, changed.tv_nsec, modified.tv_sec, modified.tv_nsec,
                                 s->st_uid, s->st_mode & 0777, S_ISREG(s->st_mode), S_ISDIR(s->st_mode), S_ISSOCK(s->st_mode)};
  return 0;
}

int tern_path_status(const char *path, bool follows_link, struct tern_status *status) {
  struct stat s;
  return describe(REPEATED(follows_link ? stat(path, &s) : lstat(path, &s)), &s, status);
}

int tern_descriptor_status(int descriptor, struct tern_status *status) {
  struct stat s;
  return describe(REPEATED(fstat(descriptor, &s)), &s, status);
}

int tern_list(const char *directory, tern_visitor visit, void *context) {
  DIR *stream = opendir(directory);
  if (stream == NULL) return -errno;
  for (struct dirent *entry; errno = 0, (entry = readdir(stream)) != NULL;) visit(entry->d_name, context);
  int result = -errno;
  closedir(stream);
  return result;
}

int tern_glob(const char *pattern, tern_visitor visit, void *context) {
  glob_t found = {0};
  if (glob(pattern, 0, NULL, &found) == 0) {
    for (size_t i = 0; i < found.gl_pathc; i++) visit(found.gl_pathv[i], context);
  }
  globfree(&found);
  return 0;
}

int tern_real_path(const char *path, tern_visitor visit, void *context) {
  char *real = realpath(path, NULL);
  if (real == NULL) return -errno;
  visit(real, context);
  free(real);
  return 0;
}

int tern_make_directory(const char *path, uint32_t permissions) { return RESULT(mkdir(path, permissions)); }
int tern_rename(const char *path, const char *target) { return REPEATED(rename(path, target)); }
int tern_hard_link(const char *path, const char *target) { return RESULT(link(path, target)); }

int tern_remove(const char *path) {
  int result = RESULT(unlink(path));
  // Linux answers EISDIR for a directory, other systems EPERM.
  return (result == -EISDIR || result == -EPERM) && rmdir(path) == 0 ? 0 : result;
}

int64_t tern_room(const char *path) {
  struct statvfs volume;
  int result = REPEATED(statvfs(path, &volume));
  if (result < 0) return result;
  // File systems without a fixed number of blocks or files report a total of zero.
  if (volume.f_blocks == 0) return INT64_MAX;
  if (volume.f_files > 0 && volume.f_ffree == 0) return 0;
  // The blocks that are reserved for root do not count: root in a container may not get them.
  int64_t bytes;
  return __builtin_mul_overflow(volume.f_bavail, volume.f_frsize, &bytes) ? INT64_MAX : bytes;
}

int tern_access(const char *path, bool executes) { return RESULT(access(path, executes ? X_OK : W_OK)); }
int tern_set_permissions(const char *path, uint32_t permissions) { return RESULT(chmod(path, (mode_t)permissions)); }
int tern_set_group(const char *path, uint32_t group) { return RESULT(chown(path, (uid_t)-1, group)); }

int64_t tern_group_id(const char *name) {
  // Holds the names of all members.
  enum { room_bytes = 64 << 10 };
  char *room = malloc(room_bytes);
  struct group entry, *found = NULL;
  if (room != NULL) getgrnam_r(name, &entry, room, room_bytes, &found);
  free(room);
  return found ? (int64_t)entry.gr_gid : -ENOENT;
}

#if defined(__linux__)
#include <sys/sysmacros.h>

// These file systems have a folder in sysfs for as long as they are mounted, and sysfs does not reuse inode numbers.
uint64_t tern_mount_id(const char *path) {
  static const char *const kinds[] = {"ext4", "xfs", "f2fs"};
  char name[512], device[256] = {0};
  struct stat status;
  if (stat(path, &status) != 0) return 0;
  snprintf(name, sizeof name, "/sys/dev/block/%u:%u", major(status.st_dev), minor(status.st_dev));
  const char *last = readlink(name, device, sizeof device - 1) > 0 ? strrchr(device, '/') : NULL;
  for (size_t i = 0; last && i < sizeof kinds / sizeof *kinds; i++) {
    snprintf(name, sizeof name, "/sys/fs/%s%s", kinds[i], last);
    if (stat(name, &status) == 0) return status.st_ino;
  }
  return 0;
}
#else
uint64_t tern_mount_id(const char *path) { return 0; }
#endif
