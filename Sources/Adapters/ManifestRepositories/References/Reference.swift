internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// A field that names another object, without which Flux or Argo CD does not apply something.
struct Reference {
  /// The object that has the field.
  var owner: RenderedObject
  var field: ByteString
  var target: ObjectName
  /// Whether the target must exist before the API server accepts an object.
  var precedesApply = false

  /// Returns the references of an object of Flux, or of an Application.
  static func all(in owner: RenderedObject) -> [Reference] {
    let object = owner.value
    let spec = object["spec"] ?? .null
    var references: [Reference] = []

    func add(_ field: ByteString, _ entry: Value?, kind: ByteString = "") {
      guard let entry, entry["optional"] != true else { return }
      let namespace = entry.string("namespace", or: object.string("metadata", "namespace"))
      let target = ObjectName(entry.string("kind", or: kind), entry.string("name"), in: namespace)
      references.append(Reference(owner: owner, field: "spec.\(field).name", target: target))
    }
    func addEach(_ field: ByteString, _ entries: [Value], kind: ByteString = "") {
      for (index, entry) in entries.enumerated() {
        add("\(field)[\(index)]", entry, kind: kind)
      }
    }
    func add(_ field: ByteString, naming kind: ByteString) {
      let name = spec.value(at: FieldError.steps(of: field))?.string ?? ""
      references.append(
        Reference(owner: owner, field: "spec.\(field)", target: ObjectName(kind, name)))
    }

    switch ObjectName(of: object)?.kind {
    case "Kustomization":
      addEach("dependsOn", spec.list("dependsOn"), kind: "Kustomization")
      add("sourceRef", spec["sourceRef"])
      addEach("postBuild.substituteFrom", spec.list("postBuild", "substituteFrom"))
    case "HelmRelease":
      addEach("dependsOn", spec.list("dependsOn"), kind: "HelmRelease")
      add("chart.spec.sourceRef", spec[path: "chart", "spec", "sourceRef"])
      add("chartRef", spec["chartRef"])
      addEach("valuesFrom", spec.list("valuesFrom"))
      if spec["kubeConfig"] == nil {
        add("targetNamespace", naming: "Namespace")
        add("storageNamespace", naming: "Namespace")
      }
    case "HelmChart": add("sourceRef", spec["sourceRef"])
    case nil where object["kind"] == "ArtifactGenerator": addEach("sources", spec.list("sources"))
    case nil:
      guard let application = ArgoApplication(object) else { break }
      add("project", naming: "AppProject")
      // The objects of other sources tell themselves which namespaces they need.
      if application.destination.isLocal, UnrenderedChart(object) != nil {
        add("destination.namespace", naming: "Namespace")
      }
    default: break
    }
    return references.filter { $0.target.group != nil && !$0.target.name.isEmpty }
  }

  /// Returns the reference of an object to its namespace.
  /// - Parameter sync: what applies it. The reference is the sync's if that sets the namespace.
  static func namespace(of object: RenderedObject, appliedBy sync: Sync) -> Reference? {
    let name = object.value.string("metadata", "namespace")
    if name.isEmpty { return nil }

    let target = ObjectName("Namespace", name)
    if sync.targetNamespace.name == name {
      return Reference(
        owner: sync.object, field: sync.targetNamespace.field, target: target, precedesApply: true)
    }
    return Reference(
      owner: object, field: "metadata.namespace", target: target, precedesApply: true)
  }
}
