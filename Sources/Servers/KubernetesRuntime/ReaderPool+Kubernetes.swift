package import KeelsonMember

extension ReaderPool {
  /// Queues a read of the Kubernetes API. Returns false if the queue is full.
  package func submit(
    in lane: Lane = .short, isLong: Bool = false, of flow: FairQueue.Flow = .shared,
    step: FairQueue.Step = .single,
    _ body: @escaping @Sendable () -> Void
  ) -> Bool {
    run(
      in: isLong ? .long : lane, for: .kubernetes, of: flow, step: step,
      queuedMax: KubernetesLimits.waitingObjectReads,
      body)
  }
}
