#include "prefetch.h"

enum { cache_line_bytes = 64 };

void keelson_prefetch(const void *bytes, size_t count) {
  for (size_t offset = 0; offset < count; offset += cache_line_bytes) __builtin_prefetch((const char *)bytes + offset);
}
