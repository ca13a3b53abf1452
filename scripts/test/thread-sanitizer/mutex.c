// Tells ThreadSanitizer about a contended Mutex. Those paths are in Swift's library, which is not
// instrumented, so each handover of a lock would be reported as a race. The linker's --wrap leads here.

#define METHOD __attribute__((swiftcall))
#define SELF __attribute__((swift_context))
#define WRAP(name) __asm__("__wrap_$s15Synchronization12_MutexHandleV" name)
#define REAL(name) __asm__("__real_$s15Synchronization12_MutexHandleV" name)

void __tsan_acquire(void *address);
void __tsan_release(void *address);

METHOD void real_lock(unsigned thread, SELF void *mutex) REAL("9_lockSlowyys6UInt32VF");
METHOD void lock(unsigned thread, SELF void *mutex) WRAP("9_lockSlowyys6UInt32VF");
METHOD void lock(unsigned thread, SELF void *mutex) {
  real_lock(thread, mutex);
  __tsan_acquire(mutex);
}

METHOD _Bool real_try_lock(SELF void *mutex) REAL("12_tryLockSlowSbyF");
METHOD _Bool try_lock(SELF void *mutex) WRAP("12_tryLockSlowSbyF");
METHOD _Bool try_lock(SELF void *mutex) {
  _Bool is_locked = real_try_lock(mutex);
  if (is_locked) __tsan_acquire(mutex);
  return is_locked;
}

METHOD void real_unlock(SELF void *mutex) REAL("11_unlockSlowyyF");
METHOD void unlock(SELF void *mutex) WRAP("11_unlockSlowyyF");
METHOD void unlock(SELF void *mutex) {
  __tsan_release(mutex);
  real_unlock(mutex);
}
