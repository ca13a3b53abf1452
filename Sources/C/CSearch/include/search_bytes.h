#pragma once
#include <stddef.h>

/// Returns the offset of the first occurrence of `part` in `bytes`, or -1. Swift cannot call `memmem`, a GNU extension.
ptrdiff_t keelson_search(const void *bytes, size_t count, const void *part, size_t part_count);
