#ifndef KEELSON_CONSOLE_H
#define KEELSON_CONSOLE_H

#include <stddef.h>
#include <stdint.h>

/// Returns the bytes and length of a file in the folder `web`, or NULL if there is none of this name.
const uint8_t *_Nullable keelson_console_file(const char *_Nonnull name, size_t *_Nonnull length);

#endif
