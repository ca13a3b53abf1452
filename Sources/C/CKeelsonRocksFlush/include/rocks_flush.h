#pragma once

#include <rocksdb/c.h>
#include <stddef.h>

#ifdef __cplusplus
extern "C" {
#endif

/// Flushes several column families and waits until that is durable. With the option atomic_flush, the flush is atomic.
///
/// The C API of RocksDB 7 flushes one family at a time, so this uses the C++ API. As in RocksDB's own functions, an
/// error is returned in `error`, and must be freed with rocksdb_free.
void keelson_rocksdb_flush(rocksdb_t *database, rocksdb_column_family_handle_t *const *families, size_t count,
                           char **error);

/// Lowers the priority of the single compaction thread below that of request threads. Call it once a database is open.
void keelson_rocksdb_yield_compactions(void);

#ifdef __cplusplus
}
#endif
