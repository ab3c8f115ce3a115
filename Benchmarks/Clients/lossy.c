// For LD_PRELOAD: each network socket of the process drops TERN_LOSS_PERCENT of the packets that arrive, so that TCP
// has to send them again. Accepted sockets inherit the filter. Unlike netem, this needs no module of the kernel.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <linux/filter.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>

int socket(int domain, int type, int protocol) {
  int (*real_socket)(int, int, int) = dlsym(RTLD_NEXT, "socket");
  int descriptor = real_socket(domain, type, protocol);
  const char *percent = getenv("TERN_LOSS_PERCENT");
  if (descriptor < 0 || percent == NULL || (domain != AF_INET && domain != AF_INET6)) return descriptor;
  struct sock_filter steps[] = {
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, SKF_AD_OFF + SKF_AD_RANDOM),
    BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, UINT32_MAX / 100 * (uint32_t)atoi(percent), 0, 1),
    BPF_STMT(BPF_RET | BPF_K, UINT32_MAX),
    BPF_STMT(BPF_RET | BPF_K, 0),
  };
  struct sock_fprog filter = {sizeof steps / sizeof steps[0], steps};
  if (setsockopt(descriptor, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) != 0) {
    perror("packets cannot be dropped");
    exit(1);
  }
  return descriptor;
}
