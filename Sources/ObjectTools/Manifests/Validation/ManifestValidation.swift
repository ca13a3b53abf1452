internal import KeelsonAPIMachinery
internal import KeelsonAdmission
package import KeelsonDocuments
package import KeelsonObjectClient
package import KeelsonPrimitives
package import KeelsonSerialization

/// Validates manifests without a cluster, by importing them into an empty store in memory.
package struct ManifestValidation {
  package struct ValidObject: Sendable {
    package var file: ByteString
    package var position: Position
    package var title: ByteString
  }

  package struct Findings: Sendable {
    package var valid: [ValidObject] = []
    package var errors: [ManifestError] = []
    package var warnings: [ManifestError] = []
    package var skipped: [ManifestError] = []
    package var summary = ImportSummary()
  }

  private var options: ImportOptions
  private let now: @Sendable () -> Int64
  private let random: @Sendable () -> UInt64
  /// What the cluster is said to hold already.
  package let context = StagedStore()

  private static let webhookTypes: [ResourceType] = [
    .mutatingWebhookConfigurations, .validatingWebhookConfigurations,
  ]

  package init(
    _ options: ImportOptions, now: @escaping @Sendable () -> Int64,
    random: @escaping @Sendable () -> UInt64
  ) {
    (self.options, self.now, self.random) = (options, now, random)
    self.options.isOffline = true
  }

  /// Adds objects that the cluster has, such as CRDs and policies, and returns their errors.
  package func assume(_ files: [any ManifestFile]) async throws(StoreFailure) -> [ManifestError] {
    var options = options
    (options.defaultNamespace, options.namespace) = (options.namespace ?? "default", nil)
    return try await run(files, into: context, options, AdmissionPolicies()).errors
  }

  /// Validates each unit as the input for a cluster of its own. CRDs serve all units.
  package func validate(units: [[any ManifestFile]]) async throws(StoreFailure) -> Findings {
    var options = options
    if units.count > 1 {
      var crds = ManifestImport(
        into: StagedStore(over: context), options: options, now: now, random: random)
      try await crds.run(.namespacesAndCRDs, over: units.flatMap(\.self)) { _ in }
      try await crds.loadCRDs()
      options.kinds = crds.table
    }

    var all = Findings()
    for files in units {
      let found = try await validate(files, options)
      all.valid += found.valid
      all.errors += found.errors
      // The warnings without a position are the same for each unit.
      all.warnings += found.warnings.filter { $0.position != nil || !all.warnings.contains($0) }
      all.skipped += found.skipped
      all.summary.created += found.summary.applied
      all.summary.failed += found.summary.failed
      all.summary.skipped += found.summary.skipped
    }
    return all
  }

  package func validate(_ files: [any ManifestFile]) async throws(StoreFailure) -> Findings {
    try await validate(units: [files])
  }

  private func validate(
    _ files: [any ManifestFile], _ options: ImportOptions
  ) async throws(StoreFailure) -> Findings {
    let all = StagedStore(over: context)
    var findings = try await run(files, into: all, options, AdmissionPolicies())

    // Policies and their parameters may come last in the input, so they need a second run.
    let webhooks = Self.webhookTypes.map { $0.prefix() }
    let policies = AdmissionPolicies().updated(
      try await all.records(at: AdmissionPolicies.prefixes.filter { !webhooks.contains($0) }))
    if !policies.isEmpty {
      findings = try await run(
        files, into: StagedStore(over: context), options, policies,
        parameters: policies.haveParameters ? all : nil)
    }

    for type in Self.webhookTypes + [.resourceQuotas]
    where try await !all.records(at: [type.prefix()]).isEmpty {
      let text = "they take effect only in a cluster, so nothing was checked against them"
      findings.warnings.append(ManifestError(file: type.plural, position: nil, message: text))
    }
    return findings
  }

  private func run(
    _ files: [any ManifestFile], into store: StagedStore, _ options: ImportOptions,
    _ policies: AdmissionPolicies, parameters: StagedStore? = nil
  ) async throws(StoreFailure) -> Findings {
    var admission = DirectAdmission()
    (admission.policies, admission.parameters) = (policies, parameters)
    admission.release = options.release
    var planner = ManifestImport(
      into: store, options: options, admission: admission, now: now, random: random)
    var findings = Findings()
    let summary = try await planner.run(files) { event in
      switch event {
      case .imported(let manifest, _, _):
        findings.valid.append(
          ValidObject(file: manifest.file, position: manifest.position, title: manifest.title))
      case .failed(let error): findings.errors.append(error)
      case .warned(let warning): findings.warnings.append(warning)
      case .skipped(let notice): findings.skipped.append(notice)
      case .pruned, .progressed, .changedAccess: break
      }
    }
    findings.summary = summary
    return findings
  }
}
