#include <isa-l/crc.h>
#include <isa-l/igzip_lib.h>

// Compresses bytes to deflate blocks that are not final, end at a byte boundary, and refer to no earlier input.
// Returns their length, or 0 if they need more than `capacity`. Swift cannot import the stream's large arrays.
static inline uint32_t keelson_deflate(const uint8_t *input, uint32_t count, uint8_t *output, uint32_t capacity) {
  struct isal_zstream stream;
  isal_deflate_stateless_init(&stream);
  stream.level = 1;
  stream.flush = FULL_FLUSH;
  stream.next_in = (uint8_t *)input;
  stream.avail_in = count;
  stream.next_out = output;
  stream.avail_out = capacity;
  return isal_deflate_stateless(&stream) == COMP_OK ? stream.total_out : 0;
}
