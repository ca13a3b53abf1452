#include "rocks_flush.h"

#include <cstring>
#include <new>
#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/write_batch.h>
#include <sys/resource.h>
#include <vector>

// RocksDB's C interface wraps each object in a struct whose first member points to it. The structs are not
// declared in a header.
struct rocksdb_t {
  rocksdb::DB *rep;
};
struct rocksdb_column_family_handle_t {
  rocksdb::ColumnFamilyHandle *rep;
};

// Returns the background error that has stopped the database, if any. Only a write reports it, so this makes an empty one.
static rocksdb::Status background_error(rocksdb::DB *database) {
  rocksdb::WriteOptions options;
  options.disableWAL = true;
  options.no_slowdown = true;
  rocksdb::WriteBatch empty;
  rocksdb::Status status = database->Write(options, &empty);
  // A write stall is no error.
  return status.IsIncomplete() ? rocksdb::Status::OK() : status;
}

void keelson_rocksdb_flush(rocksdb_t *database, rocksdb_column_family_handle_t *const *families, size_t count,
                           char **error) try {
  std::vector<rocksdb::ColumnFamilyHandle *> handles;
  for (size_t place = 0; place < count; ++place)
    handles.push_back(families[place]->rep);
  rocksdb::FlushOptions options;
  options.wait = true;
  // In RocksDB 7, an atomic flush of a stopped database does not give its memtables back. The recovery and the close
  // would then wait for them forever (its pull request 11872).
  rocksdb::Status status = background_error(database->rep);
  if (status.ok())
    status = database->rep->Flush(options, handles);
  if (!status.ok())
    *error = strdup(status.ToString().c_str());
} catch (const std::bad_alloc &) {
  *error = strdup("IO error: no memory for a flush");
}

void keelson_rocksdb_yield_compactions(void) {
  // RocksDB can only lower its threads to the very lowest priority, at which a busy machine would starve them. So
  // schedule a job in which the pool's thread lowers its own priority. Repeating that is harmless.
  auto lower = [](void *) { setpriority(PRIO_PROCESS, 0, 10); };
  rocksdb::Env::Default()->Schedule(lower, nullptr, rocksdb::Env::Priority::LOW);
}
