#include "rocks_flush.h"

#include <atomic>
#include <cstring>
#include <memory>
#include <mutex>
#include <new>
#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/listener.h>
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

struct rocksdb_options_t {
  rocksdb::Options rep;
};
struct rocksdb_compactoptions_t {
  rocksdb::CompactRangeOptions rep;
};

namespace {

// A compaction that runs out of space leaves a "soft" background error until there is room for it. Writes still
// succeed, so only a listener can tell.
class CompactionErrors final : public rocksdb::EventListener {
public:
  // Whether `keelson_rocksdb_compact` is running.
  std::atomic<bool> is_manual{false};

  void OnBackgroundError(rocksdb::BackgroundErrorReason reason, rocksdb::Status *error) override {
    if (reason != rocksdb::BackgroundErrorReason::kCompaction || !error->IsNoSpace())
      return;
    // The caller of a manual compaction gets the error, and the database can go on without that compaction.
    if (is_manual)
      *error = rocksdb::Status::OK();
    else
      set(*error);
  }

  void OnErrorRecoveryEnd(const rocksdb::BackgroundErrorRecoveryInfo &recovery) override {
    if (recovery.new_bg_error.ok())
      set(rocksdb::Status::OK());
  }

  rocksdb::Status pending() {
    std::lock_guard<std::mutex> guard(lock);
    return status;
  }

private:
  void set(const rocksdb::Status &error) {
    std::lock_guard<std::mutex> guard(lock);
    status = error;
  }

  std::mutex lock;
  rocksdb::Status status;
};

// Counts the file operations that flushes and compactions complete.
class FileProgress final : public rocksdb::EventListener {
public:
  explicit FileProgress(uint64_t *steps) : steps(steps) {}

  bool ShouldBeNotifiedOnFileIO() override { return true; }

  void OnCompactionBegin(rocksdb::DB *, const rocksdb::CompactionJobInfo &) override { is_compaction_thread = true; }

  // A compaction that drops all its input only reads. The reads of clients prove no progress.
  void OnFileReadFinish(const rocksdb::FileOperationInfo &operation) override {
    if (is_compaction_thread)
      count(operation);
  }

  void OnFileWriteFinish(const rocksdb::FileOperationInfo &operation) override { count(operation); }
  void OnFileSyncFinish(const rocksdb::FileOperationInfo &operation) override { count(operation); }

private:
  void count(const rocksdb::FileOperationInfo &operation) {
    if (operation.status.ok())
      __atomic_fetch_add(steps, 1, __ATOMIC_RELAXED);
  }

  static thread_local bool is_compaction_thread;
  uint64_t *const steps;
};

thread_local bool FileProgress::is_compaction_thread = false;

CompactionErrors &compaction_errors(rocksdb::DB *database) {
  return static_cast<CompactionErrors &>(*database->GetDBOptions().listeners.front());
}

// Returns the background error from which the database has not recovered yet, if any.
//
// In RocksDB 7, an atomic flush during such an error does not give its memtables back. The recovery and the close would
// then wait for them forever (its pull request 11872).
rocksdb::Status background_error(rocksdb::DB *database) {
  // Only a write reports an error that has stopped the database, so this makes an empty one.
  rocksdb::WriteOptions options;
  options.disableWAL = true;
  options.no_slowdown = true;
  rocksdb::WriteBatch empty;
  rocksdb::Status status = database->Write(options, &empty);
  // A write stall is no error.
  return status.ok() || status.IsIncomplete() ? compaction_errors(database).pending() : status;
}

} // namespace

void keelson_rocksdb_add_listeners(rocksdb_options_t *options, uint64_t *file_steps) {
  options->rep.listeners = {std::make_shared<CompactionErrors>(), std::make_shared<FileProgress>(file_steps)};
}

void keelson_rocksdb_flush(rocksdb_t *database, rocksdb_column_family_handle_t *const *families, size_t count,
                           char **error) try {
  std::vector<rocksdb::ColumnFamilyHandle *> handles;
  for (size_t place = 0; place < count; ++place)
    handles.push_back(families[place]->rep);
  rocksdb::FlushOptions options;
  options.wait = true;
  rocksdb::Status status = background_error(database->rep);
  if (status.ok())
    status = database->rep->Flush(options, handles);
  if (!status.ok())
    *error = strdup(status.ToString().c_str());
} catch (const std::bad_alloc &) {
  *error = strdup("IO error: no memory for a flush");
}

void keelson_rocksdb_compact(rocksdb_t *database, rocksdb_column_family_handle_t *family,
                             const rocksdb_compactoptions_t *options, const char *first, size_t first_length,
                             const char *limit, size_t limit_length, char **error) try {
  // A compaction may start with a flush.
  rocksdb::Status status = background_error(database->rep);
  if (status.ok()) {
    CompactionErrors &errors = compaction_errors(database->rep);
    rocksdb::Slice begin(first, first_length);
    rocksdb::Slice end(limit, limit_length);
    errors.is_manual = true;
    status = database->rep->CompactRange(options->rep, family->rep, &begin, &end);
    errors.is_manual = false;
  }
  if (!status.ok())
    *error = strdup(status.ToString().c_str());
} catch (const std::bad_alloc &) {
  *error = strdup("IO error: no memory for a compaction");
}

void keelson_rocksdb_yield_compactions(void) {
  // RocksDB can only lower its threads to the very lowest priority, at which a busy machine would starve them. So
  // schedule a job in which the pool's thread lowers its own priority. Repeating that is harmless.
  auto lower = [](void *) { setpriority(PRIO_PROCESS, 0, 10); };
  rocksdb::Env::Default()->Schedule(lower, nullptr, rocksdb::Env::Priority::LOW);
}
