// A steady mixture of reads and writes of all common types, for Tests/Processes/Faults/mixed.py. It survives the server's faults.
//
//   cc -O2 -o mixed mixed.c && ./mixed REQUESTS_A_SECOND
//
// Each line of its input is an order: `ADDRESS PORT` sends the requests there, and anything else pauses them. At the end of the input it
// prints one line: requests that were answered, refused and not answered within a second, and microseconds at p50, p99 and p99.9 of the first.
#include <signal.h>

#include "client.h"

enum { connections = 128, orders = connections, timeout = 1000000, slots = 1 << 24 };

// Each # is a random number below the range.
static const struct {
  unsigned percent, range;
  const char *words;
} mixture[] = {
    {38, 50000, "GET string:#"},
    {17, 50000, "SET string:# a-value-of-about-the-length-of-a-session-or-a-cached-row-of-a-table:#"},
    {3, 50000, "SET expiring:# # PX 200"},
    {5, 1000, "INCR counter:#"},
    {5, 100, "HSET hash:# field:# #"},
    {5, 100, "HGETALL hash:#"},
    {4, 100, "LPUSH list:# job:#"},
    {4, 100, "RPOP list:#"},
    {5, 20000, "ZADD ranking # member:#"},
    {4, 1, "ZRANGE ranking 0 9 WITHSCORES"},
    {4, 20000, "SADD set member:#"},
    {4, 20000, "SISMEMBER set member:#"},
    {2, 1000, "EVAL return(redis.call('incrby',KEYS[1],2)) 1 counter:#"},
};

typedef struct {
  int file;       // 0 without a connection
  int is_open;    // the server has accepted it
  uint64_t sent;  // or when the connection was begun; 0 while it is idle
  size_t count;
  char reply[16384];
} connection;

static connection all[connections];
static struct sockaddr_in server;
static int poll_file;
static uint32_t times[slots];
static uint64_t answered, refused, unanswered;

static size_t next_request(char *request) {
  unsigned kind = 0;
  for (unsigned draw = (unsigned)(next_random() % 100); draw >= mixture[kind].percent; kind++) draw -= mixture[kind].percent;
  char text[256], *end = text;
  int words = 1;
  for (const char *at = mixture[kind].words; *at; at++) {
    if (*at == '#') end += sprintf(end, "%u", (unsigned)(next_random() % mixture[kind].range));
    else *end++ = *at;
    words += *at == ' ';
  }
  *end = 0;
  end = request + sprintf(request, "*%d\r\n", words);
  for (char *word = strtok(text, " "); word; word = strtok(NULL, " ")) end += sprintf(end, "$%zu\r\n%s\r\n", strlen(word), word);
  return (size_t)(end - request);
}

// No value of the mixture contains a line end.
static int is_complete(const connection *c) {
  const char *at = c->reply, *end = at + c->count;
  for (long lines = 1; lines > 0; lines--) {
    const char *line_end = memchr(at, '\n', (size_t)(end - at));
    if (!line_end) return 0;
    if (*at == '*' && at[1] != '-') lines += atol(at + 1);
    if (*at == '$' && at[1] != '-') lines++;
    at = line_end + 1;
  }
  return 1;
}

static void hang_up(connection *c) {
  if (c->is_open && c->sent) unanswered++;
  if (c->file) close(c->file);
  c->file = c->is_open = 0;
  c->sent = c->count = 0;
}

static void watch(connection *c, int operation, uint32_t events) {
  struct epoll_event event = {.events = events, .data.u32 = (uint32_t)(c - all)};
  if (epoll_ctl(poll_file, operation, c->file, &event) < 0) fail("epoll_ctl");
}

static void dial(connection *c) {
  int one = 1;
  if ((c->file = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0)) < 0) fail("socket");
  setsockopt(c->file, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
  c->sent = now();
  if (connect(c->file, (struct sockaddr *)&server, sizeof server) < 0 && errno != EINPROGRESS) hang_up(c);
  else watch(c, EPOLL_CTL_ADD, EPOLLOUT);
}

// Connections take turns. One that is busy loses its turn.
static void take_turn(connection *c) {
  if (c->sent && now() - c->sent > timeout) hang_up(c);
  if (!c->file) dial(c);
  if (c->sent || !c->is_open) return;
  char request[512];
  size_t count = next_request(request);
  c->sent = now();
  if (write(c->file, request, count) != (ssize_t)count) hang_up(c);
}

static void serve(connection *c, uint32_t events) {
  if (events & (EPOLLERR | EPOLLHUP)) return hang_up(c);
  if (!c->is_open) {
    c->is_open = 1;
    c->sent = 0;
    return watch(c, EPOLL_CTL_MOD, EPOLLIN);
  }
  ssize_t count = read(c->file, c->reply + c->count, sizeof c->reply - c->count);
  if (count <= 0) return hang_up(c);
  c->count += (size_t)count;
  if (!is_complete(c)) return;
  uint64_t time = now() - c->sent;
  if (time > timeout) unanswered++;
  else if (c->reply[0] == '-') refused++;
  else if (answered < slots) times[answered++] = (uint32_t)time;
  c->sent = c->count = 0;
}

// Returns whether requests are to be sent.
static int carry_out(const char *order) {
  char address[64];
  int port;
  struct sockaddr_in named = {.sin_family = AF_INET};
  if (sscanf(order, "%63s %d", address, &port) != 2 || inet_pton(AF_INET, address, &named.sin_addr) != 1) return 0;
  named.sin_port = htons((uint16_t)port);
  if (memcmp(&named, &server, sizeof named))
    for (int i = 0; i < connections; i++) hang_up(&all[i]);
  server = named;
  return 1;
}

int main(int count, char **arguments) {
  int rate = count == 2 ? atoi(arguments[1]) : 0;
  if (rate < 1 || rate > 100000) {
    fprintf(stderr, "usage: mixed REQUESTS_A_SECOND (at most 100000)\n");
    return 2;
  }
  signal(SIGPIPE, SIG_IGN);
  // Unbuffered, so that epoll knows about every order.
  setvbuf(stdin, NULL, _IONBF, 0);
  struct epoll_event events[connections + 1] = {{.events = EPOLLIN, .data.u32 = orders}};
  if ((poll_file = epoll_create1(0)) < 0 || epoll_ctl(poll_file, EPOLL_CTL_ADD, 0, events) < 0) fail("epoll");
  uint64_t begin = now(), turns = 0;
  char order[128];
  for (int is_sending = 0, is_over = 0; !is_over;) {
    int ready = epoll_wait(poll_file, events, connections + 1, 1), has_order = 0;
    for (int i = 0; i < ready; i++) {
      if (events[i].data.u32 == orders) has_order = 1;
      else serve(&all[events[i].data.u32], events[i].events);
    }
    if (has_order) {
      is_over = !fgets(order, sizeof order, stdin);
      is_sending = !is_over && carry_out(order);
    }
    for (uint64_t due = (now() - begin) * (uint64_t)rate / 1000000; turns < due; turns++)
      if (is_sending) take_turn(&all[turns % connections]);
  }
  qsort(times, answered, sizeof *times, compare_times);
  printf("%llu %llu %llu %u %u %u\n", (unsigned long long)answered, (unsigned long long)refused, (unsigned long long)unanswered,
         times[answered / 2], times[answered * 99 / 100], times[answered * 999 / 1000]);
  return 0;
}
