internal import KeelsonAPIMachinery
internal import KeelsonCommandRuntime
internal import KeelsonControllers
internal import KeelsonDocuments
package import KeelsonKubernetesConnection
internal import KeelsonPrimitives

/// Turns the hold of volumes on and off at a kube-apiserver, and checks the effect.
package struct VolumeHoldSwitch {
  private let client: APIClient

  private static let defaultSeconds: Int64 = 3_600
  private static let group = "/apis/\(VolumeHoldPolicy.apiVersion)"
  private static let policies = "\(group)/\(VolumeHoldPolicy.policyType.plural)"
  private static let policy = "\(policies)/\(VolumeHoldPolicy.name)"
  private static let binding =
    "\(group)/\(VolumeHoldPolicy.bindingType.plural)/\(VolumeHoldPolicy.name)"

  package init(_ client: APIClient) { self.client = client }

  /// Returns the grace period in force. If the hold does not take effect, it is turned off again.
  /// - Parameter graceSeconds: nil keeps the current period.
  package func turnOn(graceSeconds: Int64?) async throws -> Int64 {
    try await refuseKeelson()
    guard try await client.object("GET", Self.policies, query: [("limit", "1")]) != nil else {
      throw Failure(
        .error, "the server has no ValidatingAdmissionPolicy, so it cannot hold volumes",
        advice: "Upgrade to Kubernetes 1.30 or later, or give volumes the reclaim policy Retain.")
    }

    let former = try await client.object("GET", Self.policy)
    let seconds =
      graceSeconds ?? former.flatMap(VolumeHoldPolicy.graceSeconds) ?? Self.defaultSeconds
    try await client.apply(VolumeHoldPolicy.policy(graceSeconds: seconds), at: Self.policy)
    if try await waitUntil(isInForce: true) { return seconds }

    let isBound = try await client.object("GET", Self.binding) != nil
    let refusal = try await refusalOfProbe()
    if former == nil { try await remove() }
    if let refusal {
      throw Failure(.error, "the hold cannot be checked with a dry run: \(refusal)")
    }
    guard isBound else {
      throw Failure(
        .error, "volumes are not held, because no Keelson leader has taken the policy up",
        advice: .text(
          "The store must be Keelson 0.5 or later, and kube-apiserver must use the default"
            + " --etcd-prefix. It must not encrypt PersistentVolumes, their claims, or admission"
            + " policies, because the leader reads them."))
    }
    throw Failure(
      .error, "volumes are not held, because the server does not enforce the policy",
      advice: "Enable kube-apiserver's admission plugin ValidatingAdmissionPolicy.")
  }

  /// - Parameter confirm: called before anything changes, if the hold is on.
  package func turnOff(confirm: () async throws -> Void) async throws {
    if try await client.object("GET", Self.policy) != nil {
      try await confirm()
      try await remove()
      guard try await waitUntil(isInForce: false) else {
        throw Failure(.error, "the policy is deleted, but the server still enforces it")
      }
    }
    try await refuseKeelson()
  }

  /// Deletes the policy and its binding, and returns whether there was a policy.
  @discardableResult
  func remove() async throws -> Bool {
    let existed = try await client.object("DELETE", Self.policy) != nil
    _ = try await client.object("DELETE", Self.binding)
    return existed
  }

  private func refuseKeelson() async throws {
    guard try await client.isKeelson else { return }
    throw Failure(
      .error, "this server is Keelson, where a flag decides whether volumes are held",
      advice: "Give all members --volume-grace-period. The default is 1h, and 0 turns the hold off."
    )
  }

  /// Returns false if the server has not begun or ceased to deny the probe in time.
  private func waitUntil(isInForce expected: Bool) async throws -> Bool {
    let end = ContinuousClock.now + KubeadmLimits.admissionChange
    while ContinuousClock.now < end {
      let refusal = try await refusalOfProbe() ?? ""
      if refusal.contains("Policy '\(VolumeHoldPolicy.name)'") == expected { return true }
      try await Task.sleep(for: KubeadmLimits.pollInterval)
    }
    return false
  }

  /// Creates the probe in a dry run, and returns the server's error, if any.
  private func refusalOfProbe() async throws -> String? {
    let probe = Value.object([
      "apiVersion": "v1", "kind": "PersistentVolume",
      "metadata": .object(["name": .string(VolumeHoldPolicy.probeName)]),
      "spec": .object([
        "accessModes": .array(["ReadWriteOnce"]), "capacity": .object(["storage": "1"]),
        "csi": .object(["driver": "keelson.dev", "volumeHandle": "probe"]),
      ]),
    ])
    let response = try await client.send(
      "POST", "/api/v1/persistentvolumes", query: [("dryRun", "All")], body: probe.json)
    return response.status == 201 ? nil : String(response.body.string("message"))
  }
}
