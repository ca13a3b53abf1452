#define _GNU_SOURCE
#include "search_bytes.h"

#include <string.h>

ptrdiff_t keelson_search(const void *bytes, size_t count, const void *part, size_t part_count) {
  if (part_count == 0) return 0;
  if (part_count > count) return -1;
  const char *found = memmem(bytes, count, part, part_count);
  return found ? found - (const char *)bytes : -1;
}
