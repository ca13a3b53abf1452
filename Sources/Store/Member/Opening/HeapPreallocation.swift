internal import CKeelsonFutex
internal import Glibc
internal import KeelsonLinuxEnvironment

/// Grows the heap in large steps before bulk allocation.
///
/// glibc grows a thread's arena a few pages at a time, with system calls that block the page faults of other threads.
/// That costs a sixth of the time to load a million keys. Allocating and freeing one large block leaves its memory for
/// later allocations. Huge pages would cost twice what they save if the kernel has to assemble them first.
enum HeapPreallocation {
  private static let memoryBytes = ResourceLimits.present.memoryBytes
  /// The mmap threshold: larger blocks are mapped individually and unmapped when freed. 32 MiB is glibc's maximum. It
  /// is lower with little memory, because the free space that arenas retain can use a fifth of a 512 MiB limit.
  private static let largestBlock = memoryBytes < 4 << 30 ? 256 << 10 : 32 << 20
  /// The number of malloc arenas below 1 GiB of memory. It is low because each arena retains its own free space.
  private static let lowMemoryArenas: Int32 = 2

  /// Tunes malloc: large blocks come from the heap and are reused, and small blocks are coalesced when freed, not in
  /// bulk later.
  static func prepare() {
    keelson_heap_keep(Int32(largestBlock), Int32(2 * largestBlock))
    keelson_heap_join_at_once()
    if memoryBytes < 1 << 30 { keelson_heap_share(lowMemoryArenas) }
  }

  /// Lowers the mmap threshold once the store is loaded. A trim does not reach the free end of a
  /// thread's arena, so a large buffer that was freed there would stay resident.
  static func endLoading() {
    keelson_heap_keep(Int32(min(largestBlock, 4 << 20)), Int32(2 * largestBlock))
  }

  /// The size of the freed small blocks that malloc has not coalesced yet.
  static var looseBytes: Int { keelson_heap_loose_bytes() }

  /// Runs `body` after growing the calling thread's arena for `bytes` of small blocks.
  static func reserving(_ bytes: Int, _ body: () -> Void) {
    let size = min(bytes, largestBlock - 4_096)
    guard size >= 1 << 20 else { return body() }
    let end = unsafe keelson_heap_reserve(size)
    body()
    unsafe free(end)
  }
}
