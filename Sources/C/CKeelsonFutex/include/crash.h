#ifndef KEELSON_CRASH_H
#define KEELSON_CRASH_H

#include <stddef.h>
#include <stdint.h>

/// The number of bytes of a key that are recorded.
#define KEELSON_CRASH_KEY_BYTES 1024

/// The key that a thread is handling. `bytes` is null if there is none.
typedef struct {
  const uint8_t *bytes;
  size_t count;
} keelson_crash_key;

/// Makes a thread that crashes append a line to `path`: `prefix` and its key, with spaces for
/// newlines. The crash then takes its usual course. Only the first call has an effect.
void keelson_crash_install(const char *path, const char *prefix);

/// Makes a thread that crashes call `callback`, which must be async-signal-safe. The crash then
/// takes its usual course.
void keelson_crash_observe(void (*callback)(void));

/// Sets the calling thread's key, and returns the previous one. Call `keelson_crash_install` first.
keelson_crash_key keelson_crash_exchange(keelson_crash_key key);

#endif
