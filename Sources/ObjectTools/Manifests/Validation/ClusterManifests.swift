package import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives

/// The manifests that go to one cluster.
package struct ClusterManifests: Sendable {
  package var name: ByteString
  package var files: [any ManifestFile]
  /// Whether Flux or Argo CD defines the cluster. Otherwise the files may belong to any cluster.
  package var isDeclared: Bool

  package init(_ files: [any ManifestFile], name: ByteString = "", isDeclared: Bool = false) {
    self.name = name
    self.files = files
    self.isDeclared = isDeclared
  }

  /// Returns the CRDs, admission policies and bindings, as they are written.
  package func rules() -> [Value] {
    var rules: [Value] = []
    for file in files {
      file.forEachObject(mentioning: ["CustomResourceDefinition", "AdmissionPolicy"]) { object in
        let kind = object["kind"]?.string ?? ""
        if kind == ResourceType.customResourceDefinitions.kind || kind.contains("AdmissionPolicy") {
          rules.append(object.value)
        }
      }
    }
    return rules
  }

  /// Whether an object may have one of Keelson's own kinds.
  var hasJobObjects: Bool {
    var found = false
    for file in files where !found {
      file.forEachObject(mentioning: ["keelson.dev/v1"]) {
        found = found || $0["apiVersion"]?.string == "\(JobManifests.group)/v1"
      }
    }
    return found
  }

  /// Reads all files, and returns the kinds of their objects that are not built in.
  package func customKinds() -> Set<GroupVersionKind> {
    var kinds: Set<GroupVersionKind> = []
    for file in files {
      file.forEachObject { object in
        guard let apiVersion = object["apiVersion"]?.string, let kind = object["kind"]?.string
        else { return }
        kinds.insert(GroupVersionKind(apiVersion: apiVersion, kind: kind))
      }
    }
    return kinds.filter { ResourceTable.kubernetes.lacksCRD(for: $0) }
  }
}
