extension Member {
  /// Whether this member sends its clients away, because it hangs, was removed, or has had no leader for
  /// a while. Requests that need the cluster should then fail with `noLeader`. Cost: one atomic load.
  package var isUnavailable: Bool { shared.watchdog.isUnavailable }

  /// Registers an observer that gets false when the member becomes unavailable, and every few seconds
  /// while it is. It gets true when the member can serve again.
  ///
  /// Observers run in the order of their registration. They must neither block nor call the member.
  package func observeAvailability(_ observer: @escaping @Sendable (_ isAvailable: Bool) -> Void) {
    shared.watchdog.observe(observer)
  }
}
