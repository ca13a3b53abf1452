internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonOperations
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

extension Outcome {
  /// Rejects the credentials whose deletion may have been a revocation.
  ///
  /// It was none if Kubernetes deleted them with another object, or if they went with the workload or
  /// the release that uses them, and no successor took their place.
  func credentialConflicts() -> [Int: RecoveryConflict] {
    let unasked = steps.indices.filter { index in
      let step = steps[index]
      return step.isRevived && step.object.isCredential && !step.object.isNamed
        && !wentWithAnother(step)
    }
    if unasked.isEmpty || goal.allowed.contains(.revivedCredential) { return [:] }

    let others = steps.filter { $0.returns && !$0.object.isCredential }.map(\.object)
    let accounts = Set(others.compactMap(\.accountKey))
    let releases = Set(others.compactMap { $0.record.object.flatMap(HelmRelease.init(of:)) })

    var found: [Int: RecoveryConflict] = [:]
    for index in unasked {
      let step = steps[index]
      let release = step.object.record.object.flatMap(HelmRelease.init(of:))
      let isUsed = accounts.contains(step.key) || release.map(releases.contains) == true
      if !isUsed || step.isReplacement || step.reversal?.hasSuccessor == true {
        found[index] = .revivesCredential
      }
    }
    return found
  }

  private func wentWithAnother(_ step: RecoveryStep) -> Bool {
    step.followsDeletion || !goal.isUndo && dependsOnReturning(step)
  }

  func dependsOnReturning(_ step: RecoveryStep) -> Bool {
    step.object.parentKeys(goal.pastTable).contains { self.step(at: $0)?.returns == true }
  }
}

extension PastObject {
  private static let tokenTypes: Set<ByteString> = [
    "bootstrap.kubernetes.io/token", "kubernetes.io/service-account-token",
  ]

  /// Whether the API server accepts some tokens only while this object exists.
  fileprivate var isCredential: Bool {
    type.isA(.serviceAccounts)
      || type.isA(.secrets) && Self.tokenTypes.contains(record.object?.string("type") ?? "")
  }
}
