package import KeelsonAPIMachinery
internal import KeelsonDocuments
package import KeelsonPrimitives

/// How manifests are checked without a cluster.
package struct ValidationOptions: Sendable {
  /// The only namespace that objects may have, if any.
  package var namespace: ByteString?
  /// The namespace of objects that name none, unless `namespace` is set.
  package var defaultNamespace = "default"
  package var unknownFields = ValidationMode.strict
  /// The release whose kinds and fields exist.
  package var release = TargetRelease.newest
  /// Whether custom resources without a CRD are skipped.
  package var ignoresMissingSchemas = false
  /// Whether a field that may be newer than the schema of a catalog gets a warning, and no error.
  package var allowsUnlistedFields = false
  /// The kinds to leave out: `KIND` or `APIVERSION/KIND`.
  package var skippedKinds: [ByteString] = []
  /// Whether strings may contain `UnknownValues.marker`.
  package var hasUnknownValues = false
  /// The files whose objects are in the cluster, but are not reported.
  package var contextFiles: Set<ByteString> = []
  /// The tools that apply files, by the names of these. Each such file has one object.
  package var appliers: [ByteString: Applier] = [:]

  /// The kinds that are known before the store's and the input's CRDs are read.
  var kinds = ResourceTable.kubernetes
  /// The kinds whose schemas were looked up in catalogs.
  var kindsWithoutCRD: Set<GroupVersionKind> = []
  /// The CEL source of each admission policy, by its name.
  var policySources: [ByteString: ByteString] = [:]

  /// - Parameter input: how the files are read.
  package init(reading input: ImportOptions = ImportOptions()) {
    namespace = input.namespace
    defaultNamespace = input.defaultNamespace
    unknownFields = input.validation
  }
}

extension ImportOptions {
  init(validating options: ValidationOptions) {
    self.init()
    // Nothing waits for I/O, and a second thread would add half to the CPU time.
    concurrency = 0
    namespace = options.namespace
    defaultNamespace = options.defaultNamespace
    validation = options.unknownFields
  }
}

extension ManifestChecker {
  init(validating options: ValidationOptions) {
    self.init(
      table: options.kinds, defaultNamespace: options.namespace ?? options.defaultNamespace,
      requiresNamespace: options.namespace != nil, mode: options.unknownFields)
    allowsRatcheting = true
    isOffline = true
    release = options.release
    hasUnknownValues = options.hasUnknownValues
    kindsWithoutCRD = options.kindsWithoutCRD
    ignoresMissingSchemas = options.ignoresMissingSchemas
    allowsUnlistedFields = options.allowsUnlistedFields
    skippedKinds = Set(options.skippedKinds.map { $0.lowercased() })
  }
}
