#ifndef KEELSON_PAGE_H
#define KEELSON_PAGE_H

#include <stddef.h>
#include <stdint.h>

/// Returns the bytes and length of overview.html, the web page served on the client port.
const uint8_t *_Nonnull keelson_page(size_t *_Nonnull length);

#endif
