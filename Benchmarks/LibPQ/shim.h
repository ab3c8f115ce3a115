#include <libpq-fe.h>
// Swift's Glibc module lacks epoll.
#include <sys/epoll.h>
