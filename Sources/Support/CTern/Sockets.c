#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "CTernSystem.h"
#include "Results.h"

_Static_assert(sizeof(struct sockaddr_storage) == sizeof((struct tern_address *)0)->storage, "an address fits");

#define NATIVE(address) ((struct sockaddr *)(address)->storage)

static void set_option(int descriptor, int level, int name, int value) { setsockopt(descriptor, level, name, &value, sizeof value); }

// Linux sets these properties when it creates a descriptor. Elsewhere that is a second step.
#if defined(__linux__)
enum { creation_flags = SOCK_NONBLOCK | SOCK_CLOEXEC, send_flags = MSG_DONTWAIT | MSG_NOSIGNAL, keepalive_idle = TCP_KEEPIDLE };

static int prepared(int descriptor) { return descriptor; }
static int accept_next(int descriptor, struct tern_address *from) { return accept4(descriptor, NATIVE(from), &from->length, creation_flags); }
static int make_pipe(int descriptors[2]) { return pipe2(descriptors, O_NONBLOCK | O_CLOEXEC); }
#else
enum { creation_flags = 0, send_flags = MSG_DONTWAIT, keepalive_idle = TCP_KEEPALIVE };

static int prepared(int descriptor) {
  if (descriptor < 0) return descriptor;
  fcntl(descriptor, F_SETFD, FD_CLOEXEC);
  fcntl(descriptor, F_SETFL, O_NONBLOCK);
  set_option(descriptor, SOL_SOCKET, SO_NOSIGPIPE, 1);
  return descriptor;
}
static int accept_next(int descriptor, struct tern_address *from) { return accept(descriptor, NATIVE(from), &from->length); }
static int make_pipe(int descriptors[2]) { return pipe(descriptors); }
#endif

// MARK: addresses

bool tern_is_address_missing(int code) {
  return code == EAFNOSUPPORT || code == EADDRNOTAVAIL || code == ENOPROTOOPT || code == EPROTONOSUPPORT || code == ESOCKTNOSUPPORT ||
         code == EPFNOSUPPORT;
}

int tern_resolve(const char *name, const char *port, bool is_numeric, tern_address_visitor visit, void *context, const char **reason) {
  struct addrinfo *list, hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICSERV | (is_numeric ? AI_NUMERICHOST : 0)};
  int code = getaddrinfo(name, port, &hints, &list);
  if (code == EAI_SYSTEM && errno != 0) return -errno;
  if (code != 0) return *reason = gai_strerror(code), code == EAI_AGAIN ? -EAGAIN : 1;
  for (struct addrinfo *entry = list; entry != NULL; entry = entry->ai_next) {
    struct tern_address address = {.length = entry->ai_addrlen};
    if (entry->ai_addr == NULL || address.length > sizeof address.storage) continue;
    memcpy(address.storage, entry->ai_addr, address.length);
    visit(&address, context);
  }
  freeaddrinfo(list);
  return 0;
}

int tern_unix_address(const char *path, struct tern_address *address) {
  struct sockaddr_un native = {.sun_family = AF_UNIX};
  if (strlen(path) >= sizeof native.sun_path) return -ENAMETOOLONG;
  memcpy(native.sun_path, path, strlen(path));
  memcpy(address->storage, &native, address->length = sizeof native);
  return 0;
}

int tern_local_address(int descriptor, struct tern_address *address) {
  address->length = sizeof address->storage;
  return RESULT(getsockname(descriptor, NATIVE(address), &address->length));
}

int tern_address_text(const struct tern_address *address, char text[INET6_ADDRSTRLEN]) {
  union {
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
  } native;
  memcpy(&native, address->storage, sizeof native);
  if (native.v4.sin_family == AF_INET && inet_ntop(AF_INET, &native.v4.sin_addr, text, INET6_ADDRSTRLEN)) return ntohs(native.v4.sin_port);
  if (native.v6.sin6_family == AF_INET6 && inet_ntop(AF_INET6, &native.v6.sin6_addr, text, INET6_ADDRSTRLEN)) return ntohs(native.v6.sin6_port);
  return -EAFNOSUPPORT;
}

// MARK: connecting

int tern_socket(const struct tern_address *address) {
  return prepared(RESULT(socket(NATIVE(address)->sa_family, SOCK_STREAM | creation_flags, 0)));
}

int tern_socket_pair(int descriptors[2]) {
  if (socketpair(AF_UNIX, SOCK_STREAM | creation_flags, 0, descriptors) != 0) return -errno;
  for (int i = 0; i < 2; i++) prepared(descriptors[i]);
  return 0;
}

int tern_pipe(int descriptors[2], bool reader_blocks, bool writer_blocks) {
  if (make_pipe(descriptors) != 0) return -errno;
  for (int i = 0; i < 2; i++) prepared(descriptors[i]);
  if (reader_blocks) fcntl(descriptors[0], F_SETFL, 0);
  if (writer_blocks) fcntl(descriptors[1], F_SETFL, 0);
  return 0;
}

int tern_bind(int descriptor, const struct tern_address *address) { return RESULT(bind(descriptor, NATIVE(address), address->length)); }

int tern_connect(int descriptor, const struct tern_address *address) {
  int result = RESULT(connect(descriptor, NATIVE(address), address->length));
  return result == -EINPROGRESS || result == -EINTR ? 0 : result;
}

int tern_listen(int descriptor, const struct tern_address *address, int backlog) {
  if (NATIVE(address)->sa_family != AF_UNIX) set_option(descriptor, SOL_SOCKET, SO_REUSEADDR, 1);
  if (NATIVE(address)->sa_family == AF_INET6) set_option(descriptor, IPPROTO_IPV6, IPV6_V6ONLY, 1);
  int result = tern_bind(descriptor, address);
  if (result < 0) return result;
  // Nobody can connect before listen(), so the socket's file is private from the first connection on.
  if (NATIVE(address)->sa_family == AF_UNIX) chmod(((const struct sockaddr_un *)NATIVE(address))->sun_path, 0600);
  return RESULT(listen(descriptor, backlog));
}

int tern_accept(int descriptor, struct tern_address *address) {
  // Bounded, since a security policy may answer EPERM every time.
  for (int attempt = 0; attempt < 128; attempt++) {
    address->length = sizeof address->storage;
    int result = REPEATED(accept_next(descriptor, address));
    if (result != -ECONNABORTED && result != -EPROTO && result != -EPERM) return prepared(result);
  }
  return -EAGAIN;
}

int tern_pending_error(int descriptor) {
  int code = 0;
  socklen_t length = sizeof code;
  return getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &code, &length) == 0 ? -code : -errno;
}

void tern_set_no_delay(int descriptor, bool is_on) { set_option(descriptor, IPPROTO_TCP, TCP_NODELAY, is_on); }

void tern_set_keepalive(int descriptor, int seconds) {
  set_option(descriptor, SOL_SOCKET, SO_KEEPALIVE, seconds != 0);
  if (seconds <= 0) return;
  set_option(descriptor, IPPROTO_TCP, keepalive_idle, seconds);
  set_option(descriptor, IPPROTO_TCP, TCP_KEEPINTVL, seconds < 3 ? 1 : seconds / 3);
  set_option(descriptor, IPPROTO_TCP, TCP_KEEPCNT, 3);
}

// MARK: sending and receiving

long tern_send(int descriptor, const void *bytes, size_t count) { return REPEATED(send(descriptor, bytes, count, send_flags)); }
long tern_receive(int descriptor, void *bytes, size_t count) { return REPEATED(recv(descriptor, bytes, count, MSG_DONTWAIT)); }
long tern_peek(int descriptor, void *bytes, size_t count) { return REPEATED(recv(descriptor, bytes, count, MSG_DONTWAIT | MSG_PEEK)); }
void tern_end_sending(int descriptor) { shutdown(descriptor, SHUT_WR); }

int tern_send_datagram(const char *path, const char *text) {
  struct tern_address address;
  if (path[0] == 0 || tern_unix_address(path, &address) < 0) return -ENAMETOOLONG;
  size_t start = offsetof(struct sockaddr_un, sun_path);
  if (path[0] == '@') ((char *)address.storage)[start] = 0;
  int descriptor = prepared(RESULT(socket(AF_UNIX, SOCK_DGRAM | creation_flags, 0)));
  if (descriptor < 0) return descriptor;
  // This one blocks: a supervisor whose queue is full must still get the message.
  fcntl(descriptor, F_SETFL, 0);
  long result = REPEATED(sendto(descriptor, text, strlen(text), 0, NATIVE(&address), (socklen_t)(start + strlen(path))));
  close(descriptor);
  return (int)result;
}
