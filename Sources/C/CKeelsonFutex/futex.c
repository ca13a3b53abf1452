#define _GNU_SOURCE
#include "futex.h"

#include <linux/futex.h>
#include <malloc.h>
#include <pthread.h>
#include <stddef.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

void keelson_futex_wait(uint32_t *word, uint32_t expected, int64_t timeout_ns) {
  struct timespec timeout;
  if (timeout_ns >= 0) {
    timeout.tv_sec = timeout_ns / 1000000000;
    timeout.tv_nsec = timeout_ns % 1000000000;
  }
  syscall(SYS_futex, word, FUTEX_WAIT_PRIVATE, expected, timeout_ns >= 0 ? &timeout : NULL, NULL, 0);
}

void keelson_futex_wake(uint32_t *word, int32_t count) {
  syscall(SYS_futex, word, FUTEX_WAKE_PRIVATE, count, NULL, NULL, 0);
}

void keelson_thread_name(const char *name) { pthread_setname_np(pthread_self(), name); }

void keelson_heap_keep(int32_t bytes, int32_t free_bytes) {
  mallopt(M_MMAP_THRESHOLD, bytes);
  mallopt(M_TRIM_THRESHOLD, free_bytes);
}

void keelson_heap_share(int32_t heaps) { mallopt(M_ARENA_MAX, heaps); }

void keelson_heap_join_at_once(void) { mallopt(M_MXFAST, 0); }

size_t keelson_heap_loose_bytes(void) { return mallinfo2().fsmblks; }

void keelson_heap_usage(size_t *live, size_t *unused) {
  struct mallinfo2 info = mallinfo2();
  *live = info.uordblks + info.hblkhd;
  *unused = info.fordblks;
}

void keelson_heap_trim(void) { malloc_trim(0); }

void *keelson_heap_reserve(size_t bytes) {
  // Volatile, or the compiler would optimize away the unused allocation.
  void *volatile room = malloc(bytes);
  void *end = malloc(64);
  free(room);
  return end;
}
