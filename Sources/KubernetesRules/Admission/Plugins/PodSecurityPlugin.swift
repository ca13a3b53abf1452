internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// Enforces the namespace's Pod Security Standard on Pods, and warns of violations in pod templates and, when a
/// namespace's standard gets stricter, in its existing Pods.
struct PodSecurityPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .podSecurity }
  var resources: [ResourceType]? {
    [.pods, .namespaces, .podTemplates]
      + ResourceTable.kubernetes.types.filter { $0.strategy.traits.podTemplatePath != nil }
  }
  var updates: [ByteString] { ["", "ephemeralcontainers"] }

  /// The number of a namespace's Pods that are checked against a new standard.
  private static let podsMax = 3_000

  func validate(_ object: Value, _ chain: AdmissionChain) throws(APIError) -> [ByteString] {
    if chain.target.type.isA(.namespaces) {
      return try validate(namespace: object, replacing: nil, chain)
    }
    return try validate(pod: object, isCreate: true, chain)
  }

  /// Checks a Pod, or the template in a workload.
  private func validate(pod object: Value, isCreate: Bool, _ chain: AdmissionChain) throws(APIError)
    -> [ByteString]
  {
    func count(_ mode: PodSecurityStandard.Mode, _ standard: PodSecurityStandard, isAllowed: Bool) {
      chain.podSecurityTally?.add(
        .init(isAllowed: isAllowed, mode: mode, standard: standard), isCreate: isCreate,
        subresource: chain.subresource)
    }

    let isPod = chain.target.type.isA(.pods)
    let (labels, configuration) = (chain.namespaceLabels, chain.settings.podSecurity)
    let hasLabels =
      labels?.object?.members.contains { $0.name.hasPrefix(PodSecurityStandard.prefix) } == true
    // The audit event of a Pod names the enforced standard, even if that allows everything.
    let isAuditedPod = chain.auditAnnotations != nil && isPod
    guard hasLabels || !configuration.defaults.isEmpty || isAuditedPod,
      let pod = PodTemplates.pod(in: object)?.pod ?? PodTemplate(object)[\.template]
    else {
      if isPod { count(.enforce, PodSecurityStandard(), isAllowed: true) }
      return []
    }

    let subjects: [(kind: PodSecurityConfiguration.Exemption, name: ByteString)] = [
      (.namespace, chain.target.namespace ?? ""), (.user, chain.target.options.requester.name),
      (.runtimeClass, Pod(pod).spec.text(\.runtimeClassName)),
    ]
    if let exempt = subjects.first(where: { configuration.exempts($0.kind, $0.name) }) {
      chain.auditAnnotations?.add(PodSecurityStandard.prefix + "exempt", exempt.kind.rawValue)
      chain.podSecurityTally?.add(nil, isCreate: isCreate, subresource: chain.subresource)
      return []
    }

    let audited = standard(.audit, labels, chain)
    if let text = audited.violation(by: pod) {
      count(.audit, audited, isAllowed: false)
      chain.auditAnnotations?.add(
        PodSecurityStandard.prefix + "audit-violations", "would violate \(text)")
    }

    let enforced = standard(.enforce, labels, chain)
    let warned = standard(.warn, labels, chain)
    if isPod {
      chain.auditAnnotations?.add(PodSecurityStandard.prefix + "enforce-policy", "\(enforced)")
      let violation = enforced.violation(by: pod)
      count(.enforce, enforced, isAllowed: violation == nil)
      if let violation { throw chain.forbidden("violates \(violation)") }
      if warned == enforced { return [] }
    }

    guard let violation = warned.violation(by: pod) else { return [] }
    count(.warn, warned, isAllowed: false)
    return ["would violate \(violation)"]
  }

  func requiredKeys(forUpdateOf target: WriteTarget, _ subresource: ByteString) -> [Bytes] {
    AdmissionChain.namespace(of: target)
  }

  func validate(
    _ object: Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  ) throws(APIError) -> [ByteString] {
    if chain.target.type.isA(.namespaces) {
      return try validate(namespace: object, replacing: old, chain)
    }
    // A Pod from before the standard can still get labels and lose finalizers, but cannot run anything new.
    func images(_ pod: Value) -> [[Value?]] {
      Pod(pod).spec.containersByList.map { $0.map { $0[\.image] } }
    }
    return chain.target.type.isA(.pods) && images(object) == images(old)
      ? [] : try validate(pod: object, isCreate: false, chain)
  }

  private func standard(_ mode: PodSecurityStandard.Mode, _ labels: Value?, _ chain: AdmissionChain)
    -> PodSecurityStandard
  {
    PodSecurityStandard(mode, labels: labels, defaults: chain.settings.podSecurity.defaults)
  }

  private func warnings(ofExemptNamespace labels: Value?, _ chain: AdmissionChain) -> [ByteString] {
    let restricting = PodSecurityStandard.Mode.allCases.filter {
      standard($0, labels, chain).level != .privileged
    }
    guard restricting.contains(where: { standard($0, labels, chain) != standard($0, nil, chain) })
    else { return [] }
    let policy = restricting.filter { mode in
      ["", "-version"].contains { labels?[PodSecurityStandard.prefix + mode.rawValue + $0] != nil }
    }.map { "\($0.rawValue)=\(standard($0, labels, chain))" }.joined(separator: ", ")
    return [
      "namespace \"\(chain.target.name)\" is exempt from Pod Security, and the policy (\(policy)) will be ignored"
    ]
  }

  private func validate(namespace: Value, replacing old: Value?, _ chain: AdmissionChain)
    throws(APIError) -> [ByteString]
  {
    let (labels, oldLabels) = (
      namespace.metadata[\.labels], old?.metadata[\.labels]
    )
    let errors = PodSecurityStandard.versionErrors(in: labels)
    if !errors.isEmpty, errors != PodSecurityStandard.versionErrors(in: oldLabels) {
      throw chain.target.invalid(errors, namespace)
    }
    let (standard, former) = (
      standard(.enforce, labels, chain), standard(.enforce, oldLabels, chain)
    )
    let isStricter =
      standard.level != .privileged
      && (standard.level.rawValue > former.level.rawValue || standard.version != former.version)
    let configuration = chain.settings.podSecurity
    if configuration.exempts(.namespace, chain.target.name) {
      return old == nil || isStricter ? warnings(ofExemptNamespace: labels, chain) : []
    }
    guard old != nil, isStricter,
      let page = try chain.lookUp?(
        ResourceType.pods.prefix(namespace: chain.target.name), Self.podsMax)
    else { return [] }
    var violators: [ByteString: [ByteString]] = [:]
    for pod in page.records.lazy.compactMap({ StoredValue($0.value).object })
    where !configuration.exempts(.runtimeClass, Pod(pod).spec.text(\.runtimeClassName)) {
      let controls = PodSecurityControls.findings(in: pod, standard).map(\.control).joined(
        separator: ", ")
      if !controls.isEmpty {
        violators[controls, default: []].append(pod.metadata.text(\.name))
      }
    }
    var warnings =
      page.hasMore
      ? [
        "new PodSecurity enforce level only checked against the first \(Self.podsMax) existing pods"
      ] : []
    if violators.isEmpty { return warnings }
    warnings.append(
      "existing pods in namespace \"\(chain.target.name)\" violate the new PodSecurity enforce level \"\(standard)\""
    )
    return warnings
      + violators.map { controls, names in
        "\(names[0])\(names.count == 1 ? "" : " (and \(names.count - 1) other pod\(names.count == 2 ? "" : "s"))"): \(controls)"
      }.sorted()
  }
}
