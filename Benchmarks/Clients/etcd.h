// Just enough gRPC for load.c to call etcd's Put, one call at a time on each connection (RFC 9113 and RFC 7541).
#pragma once
#include "client.h"

enum { frame_data = 0, frame_headers = 1, frame_settings = 4, frame_ping = 6, frame_window = 8, end_stream = 1, end_headers = 4, ack = 1 };

typedef struct {
  uint32_t calls;
  int has_result;
  size_t count;
  unsigned char input[1024];
} etcd_connection;

static size_t put_frame(char *out, int type, int flags, uint32_t stream, const void *payload, size_t count) {
  char header[9] = {0, count >> 8, count, type, flags, stream >> 24, stream >> 16, stream >> 8, stream};
  memcpy(out, header, 9);
  memcpy(out + 9, payload, count);
  return 9 + count;
}

// Writes a request to `out`, and returns its length. The key has 16 bytes, and the value fewer than 128.
static size_t etcd_request(etcd_connection *c, const char *key, const char *value, int value_bytes, char *out) {
  // The first call adds three headers to the dynamic table, and later ones refer to them.
  static const char first[] = "\x83\x86\x44\x14/etcdserverpb.KV/Put\x41\x09localhost\x5f\x10" "application/grpc", later[] = "\x83\x86\xc0\xbf\xbe";
  size_t at = 0;
  if (c->calls == 0) {
    at = (size_t)sprintf(out, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    at += put_frame(out + at, frame_settings, 0, 0, "", 0);
    at += put_frame(out + at, frame_window, 0, 0, "\x70\0\0\0", 4);
  }
  const char *headers = c->calls == 0 ? first : later;
  uint32_t stream = 2 * c->calls++ + 1;
  at += put_frame(out + at, frame_headers, end_headers, stream, headers, strlen(headers));
  char message[160] = {0, 0, 0, 0, 20 + value_bytes};
  sprintf(message + 5, "\x0a\x10%s\x12%c%.*s", key, value_bytes, value_bytes, value);
  c->has_result = 0;
  return at + put_frame(out + at, frame_data, end_stream, stream, message, 25 + (size_t)value_bytes);
}

// Reads once. Returns whether the call is over.
static int etcd_receive(etcd_connection *c, int file, uint64_t *errors) {
  ssize_t received = read(file, c->input + c->count, sizeof c->input - c->count);
  if (received <= 0) fail("read");
  c->count += (size_t)received;
  int is_over = 0;
  for (size_t length; c->count >= 9 && c->count >= (length = 9u + (c->input[1] << 8 | c->input[2]));) {
    int type = c->input[3], flags = c->input[4];
    if (type == frame_data) c->has_result = 1;
    if (type == frame_headers && flags & end_stream) is_over = 1;
    if ((type == frame_settings || type == frame_ping) && !(flags & ack)) {
      char answer[17];
      if (write(file, answer, put_frame(answer, type, ack, 0, c->input + 9, type == frame_ping ? 8 : 0)) < 0) fail("write");
    }
    memmove(c->input, c->input + length, c->count -= length);
  }
  *errors += is_over && !c->has_result;
  return is_over;
}
