#ifndef KEELSON_FUTEX_H
#define KEELSON_FUTEX_H

#include <stddef.h>
#include <stdint.h>

/// Sleeps while `*word` is `expected`, at most `timeout_ns` nanoseconds (negative: without a bound). It may
/// return early. See futex(2), FUTEX_WAIT_PRIVATE.
void keelson_futex_wait(uint32_t *word, uint32_t expected, int64_t timeout_ns);

/// Wakes up to `count` threads that sleep on `word`. See futex(2), FUTEX_WAKE_PRIVATE.
void keelson_futex_wake(uint32_t *word, int32_t count);

/// Serves allocations of up to `bytes` (at most 32 MiB) from the heap instead of mmap, and keeps up to `free_bytes` of
/// free memory at the end of each arena. See mallopt(3).
void keelson_heap_keep(int32_t bytes, int32_t free_bytes);

/// Limits the number of malloc arenas. See M_ARENA_MAX in mallopt(3).
void keelson_heap_share(int32_t heaps);

/// Disables fastbins, so that freed blocks are coalesced immediately. Otherwise glibc defers that to the next large
/// allocation, which can stall for 0.1 s after many thousands of frees. See M_MXFAST in mallopt(3).
void keelson_heap_join_at_once(void);

/// Returns the bytes in fastbins, which are free but not yet coalesced, over all arenas.
size_t keelson_heap_loose_bytes(void);

/// Reports the bytes that are allocated, and those that the arenas keep free. It visits each free block, and blocks the
/// allocations of that arena meanwhile. See mallinfo2(3).
void keelson_heap_usage(size_t *live, size_t *unused);

/// Grows the calling thread's heap by `bytes` of free space, and returns a guard block after it, to be freed once the
/// space is used. Without the guard, glibc would release the free heap and then grow the previous one page by page.
void *keelson_heap_reserve(size_t bytes);

/// Returns the free pages of all arenas to the system, blocking allocations meanwhile. See malloc_trim(3).
void keelson_heap_trim(void);

/// Sets the calling thread's name, as shown by `ps` and `top`. At most 15 bytes.
void keelson_thread_name(const char *name);

#endif
