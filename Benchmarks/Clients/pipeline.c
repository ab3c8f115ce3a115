// Repeats one request on many connections, each with a pipeline. Does the same as redis-benchmark at a fraction of the cost, so that the server
// limits the throughput. `__rand_int__` in a word becomes a number below KEYS, of twelve digits. Prints one line: requests per second, and the
// milliseconds of a pipeline at p50, p99 and p99.9. REQUESTS is rounded up to whole pipelines.
//
//   cc -O2 -o pipeline pipeline.c && ./pipeline PORT CONNECTIONS PIPELINE REQUESTS KEYS GET key:__rand_int__
#include "client.h"

enum { connections_max = 10000, line_max = 64, digits = 12 };

typedef struct {
  int file;
  long values;  // of the replies that are still to come
  long skipped; // bytes of a bulk string that are still to come
  int line;     // bytes in `head`: a reply's first line that came in pieces
  char head[line_max];
  uint64_t sent;
} connection;

static connection all[connections_max];
// The requests of one pipeline, and where their random numbers stand.
static char *batch;
static size_t batch_bytes, batch_room, *places, place_count, place_room;
static int pipeline;
static uint64_t keys;

static void end(const char *what) {
  fprintf(stderr, "pipeline: %s\n", what);
  exit(1);
}

// `array` with room for `count` elements of `size` bytes.
static void *grown(void *array, size_t *room, size_t count, size_t size) {
  if (count <= *room) return array;
  *room = 2 * count;
  array = realloc(array, *room * size);
  if (!array) fail("pipeline");
  return array;
}

static void put(const void *bytes, size_t count) {
  batch = grown(batch, &batch_room, batch_bytes + count, 1);
  memcpy(batch + batch_bytes, bytes, count);
  batch_bytes += count;
}

static void put_request(int count, char **words) {
  char line[32];
  put(line, (size_t)snprintf(line, sizeof line, "*%d\r\n", count));
  for (int i = 0; i < count; i++) {
    size_t length = strlen(words[i]), start;
    put(line, (size_t)snprintf(line, sizeof line, "$%zu\r\n", length));
    start = batch_bytes;
    put(words[i], length);
    put("\r\n", 2);
    for (const char *at = words[i]; (at = strstr(at, "__rand_int__")); at += digits) {
      places = grown(places, &place_room, place_count + 1, sizeof *places);
      places[place_count++] = start + (size_t)(at - words[i]);
    }
  }
}

static void send_batch(connection *c) {
  for (size_t i = 0; i < place_count; i++) {
    uint64_t number = next_random() % keys;
    for (int d = digits - 1; d >= 0; d--, number /= 10) batch[places[i] + (size_t)d] = (char)('0' + number % 10);
  }
  c->values = pipeline;
  c->sent = now();
  for (size_t written = 0; written < batch_bytes;) {
    ssize_t count = write(c->file, batch + written, batch_bytes - written);
    if (count < 0) fail("write");
    written += (size_t)count;
  }
}

// A reply's first line, without its end.
static void take_line(connection *c, const char *line) {
  long count = line[0] == '$' || line[0] == '*' ? atol(line + 1) : 0;
  if (line[0] == '-') end(line);
  c->values--;
  if (line[0] == '$' && count >= 0) c->skipped = count + 2;
  if (line[0] == '*' && count > 0) c->values += count;
}

static void take(connection *c, const char *bytes, long count) {
  for (long i = 0; i < count;) {
    if (c->skipped > 0) {
      long skipped = c->skipped < count - i ? c->skipped : count - i;
      c->skipped -= skipped;
      i += skipped;
      continue;
    }
    char byte = bytes[i++];
    if (byte == '\n') {
      c->head[c->line > 0 ? c->line - 1 : 0] = 0;
      c->line = 0;
      take_line(c, c->head);
    } else if (c->line < line_max - 1) {
      c->head[c->line++] = byte;
    }
  }
}

int main(int count, char **arguments) {
  if (count < 7) end("usage: pipeline PORT CONNECTIONS PIPELINE REQUESTS KEYS WORD...");
  int port = atoi(arguments[1]), connections = atoi(arguments[2]);
  pipeline = atoi(arguments[3]);
  long batches = pipeline > 0 ? (atol(arguments[4]) + pipeline - 1) / pipeline : 0, begun = 0, finished = 0;
  keys = strtoull(arguments[5], NULL, 10);
  if (port < 1 || port > 65535 || connections < 1 || connections > connections_max || pipeline < 1 || batches < 1 || keys < 1)
    end("an argument is out of range");
  for (int i = 0; i < pipeline; i++) put_request(count - 6, arguments + 6);
  uint32_t *times = malloc(sizeof *times * (size_t)batches);
  static char bytes[1 << 18];
  int poll = epoll_create1(0);
  if (!times || poll < 0) fail("pipeline");
  for (int i = 0; i < connections; i++) all[i].file = connect_to(port, poll, (uint32_t)i);
  uint64_t start = now();
  for (int i = 0; i < connections && begun < batches; i++, begun++) send_batch(&all[i]);
  while (finished < batches) {
    struct epoll_event events[512];
    int ready = epoll_wait(poll, events, 512, 10000);
    if (ready < 0 && errno != EINTR) fail("epoll_wait");
    if (ready == 0) end("no answer for 10 s");
    for (int e = 0; e < ready; e++) {
      connection *c = &all[events[e].data.u32];
      ssize_t length = read(c->file, bytes, sizeof bytes);
      if (length <= 0) fail("read");
      take(c, bytes, length);
      if (c->values > 0 || c->skipped > 0) continue;
      times[finished++] = (uint32_t)(now() - c->sent);
      if (begun < batches) begun++, send_batch(c);
    }
  }
  double seconds = (double)(now() - start) / 1e6;
  qsort(times, (size_t)batches, sizeof *times, compare_times);
  printf("%.0f %.3f %.3f %.3f\n", (double)(batches * pipeline) / seconds, times[batches / 2] / 1e3, times[batches * 99 / 100] / 1e3,
         times[batches * 999 / 1000] / 1e3);
  return 0;
}
