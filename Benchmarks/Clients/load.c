// A closed loop of writes over many connections: each connection has one request under way. Prints one line: requests a second, microseconds
// at p50 and p99, and errors.
//
//   cc -O2 -o load load.c && ./load PORT CONNECTIONS SECONDS WAY VALUE_BYTES [DEPTH]
//
// With a DEPTH, a request is a pipeline of that many SETs, and the rate counts each of them.
// The ways: 0 is SET. 1 adds WAIT 1 0 and 2 adds WAITAOF 1 1 0, in the same write; the request is over when both are answered. 3 is etcd's Put.
#include "etcd.h"

enum { connections_max = 10000, value_max = 65536, slots = 1 << 22, way_etcd = 3 };

typedef struct {
  int file;
  int lines;        // of the answer that are still to come
  int line_begins;  // the next byte is the first of a line
  uint64_t sent;
  etcd_connection etcd;
} connection;

static connection all[connections_max];
static uint32_t *times;  // microseconds of each request
static char request[value_max + 256];
static char value[value_max];
static int value_bytes, way, depth = 1;

static void send_request(connection *c) {
  static const char *const waits[] = {"", "*3\r\n$4\r\nWAIT\r\n$1\r\n1\r\n$1\r\n0\r\n", "*4\r\n$7\r\nWAITAOF\r\n$1\r\n1\r\n$1\r\n1\r\n$1\r\n0\r\n"};
  int length = 0;
  for (int i = 0; i < depth; i++) {
    char key[17];
    snprintf(key, sizeof key, "key:%012u", (unsigned)(next_random() % 100000));
    length += way == way_etcd ? (int)etcd_request(&c->etcd, key, value, value_bytes, request)
                              : sprintf(request + length, "*3\r\n$3\r\nSET\r\n$16\r\n%s\r\n$%d\r\n%.*s\r\n%s", key, value_bytes, value_bytes,
                                        value, i == depth - 1 ? waits[way] : "");
  }
  c->lines = depth + (way == 2 ? 3 : way);
  c->line_begins = 1;
  c->sent = now();
  // One small request under way for each connection: the socket's buffer has room.
  if (write(c->file, request, (size_t)length) != length) fail("write");
}

// Reads once. Returns whether the request is over.
static int receive(connection *c, uint64_t *errors) {
  if (way == way_etcd) return etcd_receive(&c->etcd, c->file, errors);
  char bytes[4096];
  ssize_t length = read(c->file, bytes, sizeof bytes);
  if (length <= 0) fail("read");
  for (ssize_t i = 0; i < length; i++) {
    if (c->line_begins && (bytes[i] == '-' || (bytes[i] == ':' && i + 1 < length && bytes[i + 1] == '0'))) ++*errors;
    c->line_begins = bytes[i] == '\n';
    c->lines -= c->line_begins;
  }
  return c->lines <= 0;
}

int main(int count, char **arguments) {
  if (count != 6 && count != 7) {
    fprintf(stderr, "usage: load PORT CONNECTIONS SECONDS WAY VALUE_BYTES [DEPTH]\n");
    return 2;
  }
  int port = atoi(arguments[1]), connections = atoi(arguments[2]);
  double seconds = atof(arguments[3]);
  way = atoi(arguments[4]);
  value_bytes = atoi(arguments[5]);
  if (count == 7) depth = atoi(arguments[6]);
  int is_depth_valid = depth == 1 || (depth > 1 && way != way_etcd && (int64_t)depth * (value_bytes + 64) <= value_max);
  if (!is_depth_valid || port < 1 || port > 65535 || connections < 1 || connections > connections_max || seconds <= 0 || value_bytes < 1 ||
      value_bytes > (way == way_etcd ? 127 : value_max) || way < 0 || way > way_etcd) {
    fprintf(stderr, "load: an argument is out of range\n");
    return 2;
  }
  memset(value, 'x', sizeof value);
  times = malloc(sizeof *times * slots);
  int poll = epoll_create1(0);
  if (!times || poll < 0) fail("load");
  for (int i = 0; i < connections; i++) all[i].file = connect_to(port, poll, (uint32_t)i);
  // The first half second is not counted.
  uint64_t begin = now() + 500000, end = begin + (uint64_t)(seconds * 1e6), finished = 0, errors = 0, latest = now();
  for (int i = 0; i < connections; i++) send_request(&all[i]);
  for (;;) {
    struct epoll_event events[512];
    int ready = epoll_wait(poll, events, 512, 1000);
    if (ready < 0 && errno != EINTR) fail("epoll_wait");
    uint64_t moment = now();
    if (moment >= end) break;
    if (ready > 0) latest = moment;
    if (moment - latest > 10000000) {
      fprintf(stderr, "load: no answer for 10 s\n");
      return 1;
    }
    for (int e = 0; e < ready; e++) {
      connection *c = &all[events[e].data.u32];
      if (!receive(c, &errors)) continue;
      uint64_t done = now();
      if (done >= begin && done < end) {
        if (finished < slots) times[finished] = (uint32_t)(done - c->sent);
        finished++;
      }
      send_request(c);
    }
  }
  uint64_t kept = finished < slots ? finished : slots;
  if (kept == 0) {
    fprintf(stderr, "load: no request was answered\n");
    return 1;
  }
  qsort(times, kept, sizeof *times, compare_times);
  printf("%.0f %u %u %llu\n", (double)finished * depth / seconds, times[kept / 2], times[kept * 99 / 100], (unsigned long long)errors);
  return 0;
}
