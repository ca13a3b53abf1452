import Glibc

/// The CPU seconds that this thread spends in `body`, as the least of three runs.
///
/// Other processes hardly change the ratio of two such times, so it can tell linear from quadratic work.
func processorTime(of body: () -> Void) -> Double {
  func now() -> Double {
    var time = timespec()
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
    return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
  }
  return (0..<3).reduce(Double.infinity) { least, _ in
    let start = now()
    body()
    return min(least, now() - start)
  }
}
