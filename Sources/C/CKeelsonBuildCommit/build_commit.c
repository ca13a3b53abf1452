#include "build_commit.h"

// `make build` writes this header. A compiler flag instead would rebuild everything for each commit.
#if __has_include(<keelson_commit.h>)
#include <keelson_commit.h>
#else
#define KEELSON_COMMIT "unknown"
#endif

const char *keelson_build_commit(void) { return KEELSON_COMMIT; }
