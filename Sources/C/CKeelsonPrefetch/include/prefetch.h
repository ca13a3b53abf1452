#ifndef KEELSON_PREFETCH_H
#define KEELSON_PREFETCH_H

#include <stddef.h>

/// Prefetches `count` bytes into the CPU caches without waiting. Swift has no prefetch intrinsic.
void keelson_prefetch(const void *bytes, size_t count);

#endif
