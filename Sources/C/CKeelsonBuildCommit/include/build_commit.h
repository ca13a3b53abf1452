#pragma once

/// The commit that the program was built from, or "unknown".
const char *_Nonnull keelson_build_commit(void);
