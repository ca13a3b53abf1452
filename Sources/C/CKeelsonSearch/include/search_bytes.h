#pragma once
#include <stddef.h>
#include <stdint.h>

/// Returns the offset of the first occurrence of `part` in `bytes`, or -1. Swift cannot call `memmem`, a GNU extension.
ptrdiff_t keelson_search(const void *bytes, size_t count, const void *part, size_t part_count);

/// Returns an offset in a JSON string before which all bytes are printable ASCII other than `"`, `&`, `<`, `>` and the
/// backslash. It is less than `count`, which must be positive. Swift compiles these vector comparisons byte by byte.
static inline ptrdiff_t keelson_skip_plain_json(const uint8_t *bytes, ptrdiff_t count) {
  typedef int8_t block_t __attribute__((vector_size(16)));
  typedef _Bool mask_t __attribute__((ext_vector_type(16)));
  ptrdiff_t offset = 0;
  for (; offset < count - 16; offset += 16) {
    block_t block;
    __builtin_memcpy(&block, bytes + offset, sizeof block);
    // As signed numbers, the bytes beyond ASCII are below the space too.
    block_t special = (block < ' ') | ((block | 4) == '&') | ((block | 2) == '>') | (block == '\\');
    mask_t mask = __builtin_convertvector(special, mask_t);
    uint16_t bits;
    __builtin_memcpy(&bits, &mask, sizeof bits);
    if (bits != 0) return offset + __builtin_ctz(bits);
  }
  return offset;
}
