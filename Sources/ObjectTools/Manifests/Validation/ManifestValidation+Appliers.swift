internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives

extension ManifestValidation.Findings {
  /// Adds the errors that are due to the way in which Flux or Argo CD applies the files.
  /// - Parameter table: the kinds, including those of the cluster's CRDs.
  mutating func addErrors(
    ofApplying files: [any ManifestFile], _ options: ValidationOptions, _ table: ResourceTable
  ) {
    let validFiles = Set(valid.map(\.file))
    let invalidFiles = Set(errors.map(\.file))
    let requested = Set(skipped.filter { $0.omission?.cause == .requested }.map(\.file))
    var refused: Set<ByteString> = []

    for file in files where !options.contextFiles.contains(file.name) {
      guard let applier = options.appliers[file.name], !requested.contains(file.name) else {
        continue
      }
      file.forEachObject { object in
        let apiVersion = object["apiVersion"]?.string ?? ""
        let kind = object["kind"]?.string ?? ""
        let type = table.type(apiVersion: apiVersion, kind: kind)
        // The schema of a catalog does not tell the scope of its kind.
        let hasScope = !options.kindsWithoutCRD.contains(.init(apiVersion: apiVersion, kind: kind))
        let needsNamespace =
          hasScope && type?.isNamespaced == true
          || Applier.hasNamespacedKind(apiVersion: apiVersion, kind: kind)

        var found = applier.missingNamespace(of: object)
        if let doubt = found, !needsNamespace {
          found = nil
          if !hasScope, !Applier.seemsClusterScoped(kind: kind) {
            let message: ByteString =
              "\(doubt.message) (if \(kind) is cluster-scoped, name its CRD with --with)"
            warnings.append(
              ManifestError(file: file.name, position: doubt.position, message: message))
          }
        }
        if found == nil, validFiles.contains(file.name), let type {
          var complete = object
          let schema = StorageVersion.schema(of: type, apiVersion, in: table.schema)
          if options.hasUnknownValues { _ = UnknownValues(replacingIn: &complete, schema) }
          found = applier.refusal(of: complete.withoutUnknownFields(schema), schema)
        }
        guard let found else { return }
        errors.append(
          ManifestError(file: file.name, position: found.position, message: found.message))
        refused.insert(file.name)
      }
    }

    valid.removeAll { refused.contains($0.file) }
    skipped.removeAll { refused.contains($0.file) }
    summary.failed += refused.subtracting(invalidFiles).count
  }
}

extension SourceNode {
  /// Unknown fields have been judged already, by `--validate`, or as the metadata of SOPS.
  fileprivate func withoutUnknownFields(_ schema: SchemaType?) -> SourceNode {
    guard let schema else { return self }
    return keeping(value.pruningUnknownFields(of: .structure(schema)))
  }

  private func keeping(_ kept: Value) -> SourceNode {
    var node = self
    if let members {
      node.content = .object(
        members.compactMap { member in
          guard let value = kept[member.name] else { return nil }
          var member = member
          member.node = member.node.keeping(value)
          return member
        })
    } else if let elements {
      node.content = .array(zip(elements, kept.elements ?? []).map { $0.keeping($1) })
    }
    return node
  }
}
