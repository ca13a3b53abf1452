#ifndef KEELSON_PREFETCH_H
#define KEELSON_PREFETCH_H

#include <stddef.h>

/// Has the processor begin to load `count` bytes into its caches, and returns without waiting for them. Swift cannot say that.
void keelson_prefetch(const void *bytes, size_t count);

#endif
