#pragma once

#include <rocksdb/c.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/// Prepares the options for opening one database. Flushes and compactions by the functions below need that.
///
/// Until the database is closed, each file operation of a flush or a compaction atomically increments `file_steps`.
void keelson_rocksdb_add_listeners(rocksdb_options_t *options, uint64_t *file_steps);

/// Flushes several column families and waits until that is durable. With the option atomic_flush, the flush is atomic.
///
/// The C API of RocksDB 7 flushes one family at a time, so this uses the C++ API. As in RocksDB's own functions, an
/// error is returned in `error`, and must be freed with rocksdb_free.
void keelson_rocksdb_flush(rocksdb_t *database, rocksdb_column_family_handle_t *const *families, size_t count,
                           char **error);

/// Compacts a range of keys, and waits for the result, which the C API does not report. If the disk fills up, the
/// database remains writable.
void keelson_rocksdb_compact(rocksdb_t *database, rocksdb_column_family_handle_t *family,
                             const rocksdb_compactoptions_t *options, const char *first, size_t first_length,
                             const char *limit, size_t limit_length, char **error);

/// Lowers the priority of the single compaction thread below that of request threads. Call it once a database is open.
void keelson_rocksdb_yield_compactions(void);

#ifdef __cplusplus
}
#endif
