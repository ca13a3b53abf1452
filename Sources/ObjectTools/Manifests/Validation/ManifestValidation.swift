package import KeelsonAPIMachinery
internal import KeelsonAdmission
package import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonObjectPrinting
package import KeelsonPrimitives
internal import KeelsonRegistry
package import KeelsonSerialization
package import KeelsonStoredObjects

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
    /// The number of failures in `summary` that are about a folder, and not about an object.
    package var renderFailures = 0
    package var unknownVariables: [ByteString] = []
    /// A notice for each HelmRelease and Application whose chart was not rendered.
    package var charts: [ManifestError] = []
  }

  private struct KnownKinds {
    var table: ResourceTable
    /// The kinds of the CRDs that serve no version, in lowercase, by group.
    var unserved: [ByteString: Set<ByteString>] = [:]

    func lacksCRD(for kind: GroupVersionKind) -> Bool {
      let group = ResourceTable.groupAndVersion(kind.apiVersion).group
      return table.lacksCRD(for: kind) && unserved[group]?.contains(kind.kind.lowercased()) != true
    }

    /// Returns the kinds without those of which a cluster uses another version. Their CRDs are in
    /// files that it does not apply, and may be those of an older release.
    func fitting(_ cluster: ClusterManifests, besides builtIn: ResourceTable) -> KnownKinds {
      guard table.types.count > builtIn.types.count else { return self }
      let unknown = cluster.customKinds().filter {
        table.type(apiVersion: $0.apiVersion, kind: $0.kind) == nil
      }
      let others = Set(
        unknown.map { [ResourceTable.groupAndVersion($0.apiVersion).group, $0.kind] })
      let isOutdated: (ResourceType) -> Bool = { others.contains([$0.group, $0.kind]) }
      guard table.types.contains(where: isOutdated) else { return self }

      var result = KnownKinds(table: builtIn, unserved: unserved)
      for type in table.types where type.isCustom && !isOutdated(type) {
        _ = result.table.define(type)
      }
      return result
    }
  }

  /// Returns the schema of a kind that has no CRD, or nil if there is none.
  package typealias SchemaLookup = (GroupVersionKind) async throws -> CatalogSchema?

  private var options: ValidationOptions
  /// The schemas from catalogs that the cluster being validated uses.
  private var catalogSchemas: [GroupVersionKind: CatalogSchema] = [:]
  private let now: @Sendable () -> Int64
  private let random: @Sendable () -> UInt64
  /// What the cluster is said to hold already.
  package let context: StagedStore

  private static let webhookTypes: [ResourceType] = [
    .mutatingWebhookConfigurations, .validatingWebhookConfigurations,
  ]

  /// - Parameter stored: objects of a real cluster, which need no check.
  package init(
    _ options: ValidationOptions, stored: [StoredRecord] = [], now: @escaping @Sendable () -> Int64,
    random: @escaping @Sendable () -> UInt64
  ) {
    self.options = options
    self.now = now
    self.random = random
    context = StagedStore(holding: stored)
  }

  /// Adds objects that the cluster has, such as CRDs and policies, and returns their errors.
  package func assume(_ files: [any ManifestFile], in namespace: ByteString = "default")
    async throws(StoreFailure) -> [ManifestError]
  {
    var options = options
    options.defaultNamespace = options.namespace ?? namespace
    options.namespace = nil
    options.contextFiles = []
    options.appliers = [:]
    // An object without a CRD has no effect on the others.
    options.ignoresMissingSchemas = true
    return try await run(files, into: context, options, AdmissionPolicies()).errors
  }

  /// Validates the manifests of each cluster together. Those of no declared cluster may belong to
  /// any, so they share CRDs with all others.
  package func validate(_ clusters: [ClusterManifests], schemas: SchemaLookup? = nil) async throws
    -> Findings
  {
    var shared = KnownKinds(table: options.kinds)
    if clusters.contains(where: \.hasJobObjects) {
      for crd in JobManifests.crds { shared.table.define(crd) }
    }
    let builtIn = shared.table
    var everywhere = shared
    let undeclared = clusters.filter { !$0.isDeclared }
    if clusters.count > 1, !undeclared.isEmpty {
      shared = try await kinds(shared, withCRDsOf: undeclared)
      everywhere = try await kinds(shared, withCRDsOf: clusters.filter(\.isDeclared))
    }

    var catalog = schemas.map(CatalogTypes.init)
    var all = Findings()
    let reported = clusters.filter { $0.files.contains { !options.contextFiles.contains($0.name) } }
    for cluster in reported {
      var options = options
      let known = cluster.isDeclared ? shared.fitting(cluster, besides: builtIn) : everywhere
      options.kinds = known.table
      var validation = self
      if catalog != nil {
        let defined = try await kinds(known, withCRDsOf: [cluster])
        let wanted = cluster.customKinds().filter(defined.lacksCRD)
        validation.catalogSchemas = try await catalog?.define(wanted, in: &options) ?? [:]
      }

      let isAlone = cluster.isDeclared || reported.count == 1
      let found = try await validation.validate(cluster, options, mayBePart: !isAlone)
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

  private func kinds(_ known: KnownKinds, withCRDsOf clusters: [ClusterManifests])
    async throws(StoreFailure) -> KnownKinds
  {
    var options = options
    options.kinds = known.table
    let crds = planner(into: StagedStore(over: context), options, DirectAdmission())
    let input = try ManifestInput(clusters.flatMap(\.files), .init(), holding: [])
    try await crds.write(.namespacesAndCRDs, of: input)
    try await crds.kinds.load()

    var result = KnownKinds(table: crds.table, unserved: known.unserved)
    let type = ResourceType.customResourceDefinitions
    let served = Set(crds.table.types.map { type.key(namespace: nil, name: $0.qualifiedName) })
    for record in try await crds.store.records(at: [type.prefix()])
    where !served.contains(record.key) {
      guard let spec = StoredValue(record.value).object?["spec"] else { continue }
      result.unserved[spec.string("group"), default: []]
        .insert(spec.string("names", "kind").lowercased())
    }
    return result
  }

  /// - Parameter mayBePart: whether other parts of the input may go to the same cluster.
  private func validate(
    _ cluster: ClusterManifests, _ options: ValidationOptions, mayBePart: Bool
  ) async throws(StoreFailure) -> Findings {
    let files = cluster.files
    let all = StagedStore(over: context)
    var findings = try await run(files, into: all, options, AdmissionPolicies())

    // Policies and their parameters may come last in the input, so they need a second run.
    let webhooks = Self.webhookTypes.map { $0.prefix() }
    let prefixes = AdmissionPolicies.prefixes.filter { !webhooks.contains($0) }
    let records = try await all.records(at: prefixes)
    let policies = AdmissionPolicies().updated(records)
    if !policies.isEmpty {
      var options = options
      var parameterKinds: Set<ByteString> = []
      for case let policy? in records.map({ StoredValue($0.value).object }) {
        options.policySources[policy.string("metadata", "name"), default: ""] +=
          Self.expressions(in: policy["spec"] ?? .null)
        parameterKinds.insert(policy.string("spec", "paramKind", "kind"))
      }
      // Other objects, such as Namespaces, count as the mutating policies leave them.
      let changed = all.versions(below: []).filter { $0.isWritten && $0.old != nil }.map(\.key)
        .filter { key in
          ResourceTable.kubernetes.type(ofKey: key).map { parameterKinds.contains($0.kind) } ?? true
        }
      findings = try await run(
        files, into: StagedStore(over: context), options, policies,
        parameters: policies.haveParameters ? all : nil, changedParameters: Set(changed))
    }

    if mayBePart, Self.changesPolicies(records, in: all) {
      let text =
        "its admission policies were applied only to its own objects, because neither Flux nor "
        + "Argo CD tells its cluster; name them with --with to apply them to all"
      findings.warnings.append(ManifestError(about: cluster.name, message: text))
    }
    for type in Self.webhookTypes + [.resourceQuotas]
    where try await !all.records(at: [type.prefix()]).isEmpty {
      let text = "\(type.kind)s take effect only in a cluster, so nothing was checked against them"
      let first = findings.valid.first { $0.title.hasPrefix(type.title(of: "")) }
      findings.warnings.append(
        first.map { ManifestError(file: $0.file, position: $0.position, message: text) }
          ?? ManifestError(about: type.plural, message: text))
    }
    return findings
  }

  /// Whether the staged writes create or change one of some policies and bindings, or a parameter.
  private static func changesPolicies(_ records: [StoredRecord], in store: StagedStore) -> Bool {
    if records.isEmpty { return false }
    let keys = Set(records.map(\.key))
    let specs = records.compactMap { StoredValue($0.value).object?["spec"] }
    let kinds = Set(specs.compactMap { $0["paramKind"]?.string("kind") })
    // An empty name stands for a selector.
    let names = Set(specs.compactMap { $0["paramRef"]?.string("name") })
    func contents(_ object: Value) -> Value {
      ObjectDifference.content(of: object).with(path: ["metadata", "generation"], nil)
    }

    return store.versions(below: []).contains { versions in
      guard versions.isWritten, keys.contains(versions.key) || !kinds.isEmpty,
        let new = versions.new.flatMap({ StoredValue($0.value).object })
      else { return false }
      let isParameter =
        kinds.contains(new.string("kind"))
        && !names.isDisjoint(with: ["", new.string("metadata", "name")])
      guard isParameter || keys.contains(versions.key) else { return false }
      return versions.old.flatMap { StoredValue($0.value).object }.map(contents) != contents(new)
    }
  }

  /// Returns warnings for the errors in those objects that set rules for others.
  private static func warnings(aboutRulesIn file: any ManifestFile, _ errors: [ManifestError])
    -> [ManifestError]
  {
    let ruleKinds: Set<ByteString> = ["CustomResourceDefinition", "LimitRange", "Namespace"]
    var objects: [(start: Position, kind: ByteString)] = []
    file.forEachObject { objects.append(($0.position, $0["kind"]?.string ?? "")) }

    return errors.compactMap { error in
      let position = error.position ?? .start
      let kind = objects.last { $0.start <= position }?.kind ?? ""
      guard ruleKinds.contains(kind) || kind.contains("AdmissionPolicy") else { return nil }
      var warning = error
      warning.message = "the input was checked without this invalid \(kind): \(error.message)"
      return warning
    }
  }

  private static func expressions(in value: Value) -> ByteString {
    let parts = value.elements ?? value.object?.members.map(\.value) ?? []
    return value.string("expression") + " " + parts.map(expressions).joined()
  }

  private func planner(
    into store: StagedStore, _ options: ValidationOptions, _ admission: DirectAdmission
  ) -> Planner {
    let objects = ObjectImport(
      store, admission, ImportOptions(validating: options), checksCRDs: false, now: now,
      random: random)
    let kinds = KindCatalog(ManifestChecker(validating: options), in: store) { stored, imported in
      // A known kind may come from a newer CRD elsewhere in the input.
      let crds = StoredCRDs.served(stored).filter { crd in
        let name = crd.string("metadata", "name")
        let key = ResourceType.customResourceDefinitions.key(namespace: nil, name: name)
        let known = options.kinds.type(
          group: crd.string("spec", "group"), plural: crd.string("spec", "names", "plural"))
        return known == nil || imported.contains(key)
      }
      return .init(crds: crds.map { $0.with(path: ["spec", "conversion"], nil) })
    }
    return Planner(OfflineScope(objects, policySources: options.policySources), kinds)
  }

  private func run(
    _ files: [any ManifestFile], into store: StagedStore, _ options: ValidationOptions,
    _ policies: AdmissionPolicies, parameters: StagedStore? = nil,
    changedParameters: Set<Bytes> = []
  ) async throws(StoreFailure) -> Findings {
    var admission = DirectAdmission()
    admission.policies = policies
    admission.parameters = parameters
    admission.changedParameters = changedParameters
    admission.release = options.release.gates
    let planner = planner(into: store, options, admission)

    // The first error of each invalid object that the cluster is said to hold, by file.
    var contextErrors: [ByteString: [ManifestError]] = [:]
    planner.log.absorbs = { errors in
      guard let first = errors.first, options.contextFiles.contains(first.file) else {
        return false
      }
      contextErrors[first.file, default: []] += first.omission == nil ? [first] : []
      return true
    }
    var findings = Findings()
    planner.log.sink = { event in
      switch event {
      case .imported(let manifest, _, _):
        findings.valid.append(
          ValidObject(file: manifest.file, position: manifest.position, title: manifest.title))
        let kind = GroupVersionKind(
          apiVersion: manifest.object.string("apiVersion"), kind: manifest.type.kind)
        findings.warnings += catalogSchemas[kind]?.gaps(in: manifest) ?? []
      case .failed(let error): findings.errors.append(error)
      case .warned(let warning): findings.warnings.append(warning)
      case .skipped(let notice): findings.skipped.append(notice)
      case .pruned, .progressed, .changedAccess, .changedRelated: break
      }
    }
    try await planner.write(ManifestInput(files, .init()))

    findings.valid.removeAll { options.contextFiles.contains($0.file) }
    findings.warnings.removeAll { options.contextFiles.contains($0.file) }
    findings.skipped.removeAll { options.contextFiles.contains($0.file) }
    for file in files {
      guard let errors = contextErrors[file.name] else { continue }
      findings.warnings += Self.warnings(aboutRulesIn: file, errors)
    }
    findings.summary.failed = planner.log.summary.failed
    if !options.appliers.isEmpty { findings.addErrors(ofApplying: files, options, planner.table) }
    findings.summary.created = findings.valid.count
    findings.summary.skipped = findings.skipped.count
    return findings
  }
}
