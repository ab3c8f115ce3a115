// Preloaded into Valkey by Scripts/sides.py: turns Nagle's algorithm off on every socket, as Tern and PostgreSQL do themselves.
// With it, a replica holds an acknowledgement back until TCP has confirmed the previous one, and WAIT takes longer.
#define _GNU_SOURCE
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/syscall.h>
#include <unistd.h>

int socket(int domain, int type, int protocol) {
  int descriptor = syscall(SYS_socket, domain, type, protocol), on = 1;
  if (descriptor >= 0 && domain == AF_INET) setsockopt(descriptor, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  return descriptor;
}
