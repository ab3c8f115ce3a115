// The network of Scripts/zones.py: holds each IP packet for a fixed time, and then delivers it to its zone. Not every kernel has netem.
//
//   relay TUN TUN TUN    the non-blocking descriptors of the zones whose addresses end in 1, 2 and 3
//
// Each int64_t on standard input sets the one-way delay, in nanoseconds. The relay stops at the end of that input.
#define _GNU_SOURCE
#include <err.h>
#include <netinet/ip.h>
#include <poll.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

enum { ZONES = 3, SLOTS = 1024, MTU = 9000, SECOND = 1000000000 };

// All packets have the same delay, so the oldest is due first. While the ring is full, new ones wait in their devices.
static struct slot {
  int64_t due;
  ssize_t length;
  union { struct iphdr header; char bytes[MTU]; };
} ring[SLOTS];
static uint64_t received, delivered;
static struct pollfd inputs[ZONES + 1];

static int64_t nanoseconds(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (int64_t)now.tv_sec * SECOND + now.tv_nsec;
}

static void receive(int device, int64_t delay) {
  for (; received - delivered < SLOTS; received++) {
    struct slot *slot = &ring[received % SLOTS];
    slot->length = read(device, slot->bytes, MTU);
    if (slot->length < (ssize_t)sizeof slot->header) return;
    slot->due = nanoseconds() + delay;
  }
}

// Returns the nanoseconds until the next packet is due, or 0 if there is none.
static int64_t deliver(void) {
  for (; delivered < received; delivered++) {
    struct slot *slot = &ring[delivered % SLOTS];
    int64_t remaining = slot->due - nanoseconds();
    if (remaining > 0) return remaining;
    unsigned zone = ntohl(slot->header.daddr) % 256;
    if (slot->header.version != 4 || zone == 0 || zone > ZONES) continue;
    if (write(inputs[zone].fd, slot->bytes, slot->length) != slot->length) err(1, "zone %u", zone);
  }
  return 0;
}

int main(int argc, char **argv) {
  if (argc != ZONES + 1) errx(2, "usage: relay TUN TUN TUN");
  for (int i = 0; i <= ZONES; i++) inputs[i] = (struct pollfd){.fd = i ? atoi(argv[i]) : STDIN_FILENO, .events = POLLIN};
  // By default, each timer may be 50 microseconds late.
  prctl(PR_SET_TIMERSLACK, 1000);
  for (int64_t delay = 0;;) {
    int64_t remaining = deliver();
    struct timespec timeout = {remaining / SECOND, remaining % SECOND};
    int count = received - delivered < SLOTS ? ZONES + 1 : 1;
    if (ppoll(inputs, count, remaining ? &timeout : NULL, NULL) < 0) err(1, "ppoll");
    if (inputs[0].revents && read(STDIN_FILENO, &delay, sizeof delay) != sizeof delay) return 0;
    for (int zone = 1; zone < count; zone++)
      if (inputs[zone].revents) receive(inputs[zone].fd, delay);
  }
}
