internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives

/// Leaves out the objects on which an earlier plan of the manifests folder has failed.
extension ManifestImport {
  func isLeftOut(_ manifest: Manifest) -> Bool {
    if leftOut.isEmpty { return false }
    // No later apply would run an installation's hook.
    if options.membership?.isInstallation == true, ReleaseHook(manifest.object) != nil {
      return false
    }
    return leftOut.contains(manifest.key) || leftOutParent(of: manifest) != nil
      || obstacle(toWidening: manifest) != nil
  }

  /// Returns the notice for an object that is left out.
  mutating func noteLeftOut(_ manifest: Manifest) -> ManifestError {
    leftOut.insert(manifest.key)
    // Its objects would count as broken input if their kind, or a new field, were unknown.
    if manifest.isCRD, let schema = manifest.schema {
      let crd = ObjectDefaults.defaulted(manifest.object, schema)
      crds.leftOut.append(crd)
      checker.define(crd)
    }

    guard let key = leftOutParent(of: manifest) ?? obstacle(toWidening: manifest),
      let type = table.type(ofKey: key),
      let name = type.identity(ofKey: key)?.name
    else { return manifest.errorMessage("left out, because it cannot be applied") }
    return manifest.errorMessage("left out, because it depends on \(type.title(of: name))")
  }

  private func leftOutParent(of manifest: Manifest) -> Bytes? {
    let dependencies = Dependency.all(
      ofManifest: manifest.object, manifest.type, namespace: manifest.namespace, table)
    return (dependencies.map(\.key) + [roleKey(of: manifest)]).compactMap(\.self)
      .first(where: leftOut.contains)
  }

  private func obstacle(toWidening role: Manifest) -> Bytes? {
    guard let membership = options.membership, let former = membership.previous[role.key]
    else { return nil }
    return PartialApply(leavingOut: membership.leftOut, table).obstacle(
      toWidening: role, from: former)
  }

  /// Without its own role, a binding would grant the rights of the stored one.
  private func roleKey(of binding: Manifest) -> Bytes? {
    guard binding.type.isA(.roleBindings) || binding.type.isA(.clusterRoleBindings) else {
      return nil
    }
    let role = binding.object["roleRef"] ?? .emptyObject
    return table.type(apiVersion: binding.object.string("apiVersion"), kind: role.string("kind"))?
      .key(namespace: binding.namespace, name: role.string("name"))
  }
}
