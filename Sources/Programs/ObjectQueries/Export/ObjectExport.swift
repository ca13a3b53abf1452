package import KeelsonAPIMachinery
internal import KeelsonCommandRuntime
internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
package import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Writes the objects of a source to a folder, as manifests: either all that are wanted, or none.
package struct ObjectExport {
  package var labels: LabelSelector?
  /// The patterns of `--exclude`, which match the paths of the files.
  package var excluded: [String] = []
  package var includesSecrets = false

  private let source: any ObjectSource
  private let namespace: ByteString?

  /// - Parameter namespace: nil for all namespaces, and the cluster-scoped objects.
  package init(from source: any ObjectSource, in namespace: String?) {
    self.source = source
    self.namespace = namespace.map(ByteString.init)
  }

  /// - Parameter named: nil for every kind that the user may list.
  package func write(_ named: [ResourceType]?, of kinds: SourceKinds, to output: String)
    async throws
  {
    var report = ExportReport()
    let types = try types(named, of: kinds, &report)
    let folder = try ExportFolder(output)
    defer { folder.cleanUp() }
    var (hasReadObject, firstRefusal): (Bool, SourceFailure?) = (false, nil)
    var hasReadNamespaced = false
    for type in types {
      do {
        let completeness = try await source.forEach(ObjectSelection(type, in: namespace)) {
          hasReadObject = true
          hasReadNamespaced = hasReadNamespaced || type.isNamespaced
          try export($0, to: folder, &report)
        }
        if completeness.lacksUnreadable(in: source) { try completeness.require() }
        if case .partial(let lacking) = completeness {
          report.partialKinds[String(lacking), default: []].append(String(type.qualifiedName))
        }
      } catch let refusal as SourceFailure where refusal.status == 403 && named == nil {
        // Even a namespace's admin may not list every kind.
        report.forbiddenKinds.append(String(type.qualifiedName))
        firstRefusal = firstRefusal ?? refusal
      } catch let refusal as SourceFailure { report.fail("\(type.qualifiedName): \(refusal)") }
    }

    if let firstRefusal, !hasReadObject { report.fail("no object can be read: \(firstRefusal)") }
    try report.checkComplete()

    let names = KnownNames(source)
    if !hasReadObject { try await names.requirePrefix() }
    if !hasReadNamespaced, types.contains(where: \.isNamespaced), let namespace {
      try await names.requirePresent(namespace: namespace)
    }
    try folder.publish()
    report.print(for: output)
  }

  private func export(
    _ found: StoredObject, to folder: ExportFolder,
    _ report: inout ExportReport
  ) throws {
    let type = found.type
    let location = ExportFolder.location(
      of: String(found.name), in: String(found.namespace ?? ""), type)
    if isExcluded(location) { return }
    let title = String(found.title) + (found.namespace.map { " in \($0)" } ?? "")
    let object: Value
    do { object = try Self.content(of: found) } catch {
      return report.fail("\(title): \(error.message)")
    }
    if labels?.matches(object) == false { return }
    guard let manifest = ManifestExport.manifest(of: object, type: type) else {
      let reason = ManifestExport.omission(of: object, type: type)
      return report.leaveOut(title, as: reason.map(String.init) ?? "")
    }
    try folder.write(
      String(ManifestExport.header + manifest.yaml), to: location, isSecret: type == .secrets)
    report.count += 1
  }

  /// Returns an object in a version that is served, so that its manifest can be applied.
  private static func content(of found: StoredObject) throws(Failure) -> Value {
    guard let object = found.stored.object else {
      throw Failure(.error, "it is \(found.stored.problem)")
    }
    if let issue = found.stored.issues.first { throw Failure(.error, "\(issue)") }
    let type = found.type
    let version = ResourceTable.groupAndVersion(object.string("apiVersion")).version
    guard type.isCustom, !type.isServed(version) else { return object }
    guard type.conversion == nil else {
      throw Failure(.error, "its version needs a conversion webhook: use --kubeconfig")
    }
    return object.with("apiVersion", .string(type.apiVersion(type.versions[0])))
  }

  private func types(_ named: [ResourceType]?, of kinds: SourceKinds, _ report: inout ExportReport)
    throws(Failure) -> [ResourceType]
  {
    if named?.contains(.secrets) == true, !includesSecrets {
      throw .badArguments("Secrets are only exported with --include-secrets")
    }
    for group in kinds.unavailableGroups where named == nil && !isExcluded(["*.\(group.name)"]) {
      report.fail("*.\(group.name): \(group.reason)")
    }

    let types = named ?? kinds.table.types.filter { $0.isNamespaced || namespace == nil }
    var seen: Set<String> = []
    return types.filter { type in
      let folders = (type.isNamespaced ? [] : ["_cluster"]) + [String(type.qualifiedName)]
      guard type.verbs.contains("create"), type.verbs.contains("list"), !isExcluded(folders),
        seen.insert(String(type.storagePath)).inserted
      else { return false }
      // Kinds that are left out as a whole are not read, so they need no permission and no key.
      let isWithheld = type == .secrets && !includesSecrets
      guard isWithheld || ManifestExport.omission(of: .emptyObject, type: type) != nil else {
        return true
      }
      report.unreadKinds.append(
        String(type.plural) + (isWithheld ? " (see --include-secrets)" : ""))
      return false
    }
  }

  private func isExcluded(_ components: [String]) -> Bool {
    // The paths are relative to the folder, which a leading slash stands for.
    PathPatterns(excluded.map { String($0.trimmingPrefix("/")) }).covers(components)
  }
}
