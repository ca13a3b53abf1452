internal import Member

extension ReaderPool {
  /// Queues a read of the Kubernetes API. Returns false if the queue is full.
  func submit(
    in lane: Lane = .short, isLong: Bool = false, _ body: @escaping @Sendable () -> Void
  ) -> Bool {
    run(
      in: isLong ? .long : lane, for: .kubernetes, queuedMax: KubernetesLimits.waitingObjectReads,
      body)
  }
}
