internal import APIMachinery
public import Documents

/// Finds the pod spec in a Pod or a workload, and warns about deprecated and duplicate fields in it.
public enum PodTemplates {
  /// The annotation of a mirror pod, which represents a kubelet's static pod.
  public static let mirrorAnnotation = "kubernetes.io/config.mirror"

  /// Returns the Pod itself or a workload's pod template, with the field path of its spec; nil for other objects.
  public static func pod(in object: Value) -> (pod: Value, path: String)? {
    if object["kind"] == "Pod" { return (object, "spec") }
    guard let spec = object["spec"] else { return nil }
    if let pod = spec["template"], pod["spec"] != nil { return (pod, "spec.template.spec") }
    if let pod = spec[path: "jobTemplate", "spec", "template"], pod["spec"] != nil {
      return (pod, "spec.jobTemplate.spec.template.spec")
    }
    return nil
  }

  /// Returns kube-apiserver's warnings about duplicate environment variables, ports and image pull secrets.
  static func duplicateWarnings(in object: Value) -> [FieldError] {
    guard let (owner, path) = pod(in: object), let pod = owner["spec"] else { return [] }
    var warnings: [FieldError] = []
    func warn(_ field: String, _ message: String) {
      warnings.append(FieldError(reason: .duplicate, field: "\(path).\(field)", message: message))
    }
    for list in ["initContainers", "containers"] {
      for (number, container) in (pod[list]?.elements ?? []).enumerated() {
        let field = "\(list)[\(number)]"
        for (index, first) in repeated(container["env"], ["name"]) {
          let name = container["env"]?.elements?[first]["name"]?.string ?? ""
          warn(
            "\(field).env[\(index)]",
            "hides previous definition of \"\(name)\", which may be dropped when using apply")
        }
        for (index, first) in repeated(container["ports"], ["containerPort", "protocol"]) {
          warn(
            "\(field).ports[\(index)]",
            "duplicate port definition with \(path).\(field).ports[\(first)]")
        }
      }
    }
    for (index, secret) in (pod["imagePullSecrets"]?.elements ?? []).enumerated()
    where Value.isMissing(secret["name"]) {
      warn("imagePullSecrets[\(index)].name", "invalid empty name \"\"")
    }
    for (index, first) in repeated(pod["imagePullSecrets"], ["name"]) {
      let name = pod["imagePullSecrets"]?.elements?[first]["name"]?.string ?? ""
      if !name.isEmpty { warn("imagePullSecrets[\(index)].name", "duplicate name \"\(name)\"") }
    }
    return warnings
  }

  /// Returns the index of each element that repeats the given fields of an earlier one, with that earlier index.
  private static func repeated(_ list: Value?, _ fields: [String]) -> [(index: Int, first: Int)] {
    guard let elements = list?.elements, elements.count > 1 else { return [] }
    var seen: [[Value?]: Int] = [:]
    var repeated: [(index: Int, first: Int)] = []
    for (index, element) in elements.enumerated() {
      let key = fields.map { element[$0] }
      if let first = seen[key] { repeated.append((index, first)) } else { seen[key] = index }
    }
    return repeated
  }

  /// The in-tree volume plugins that Kubernetes has removed, with their warnings.
  private static let removedVolumePlugins: KeyValuePairs<String, String> = [
    "cephfs": "deprecated in v1.28, non-functional in v1.31+",
    "flocker": "deprecated in v1.22, non-functional in v1.25+",
    "glusterfs": "deprecated in v1.25, non-functional in v1.26+",
    "photonPersistentDisk": "deprecated in v1.11, non-functional in v1.16+",
    "quobyte": "deprecated in v1.22, non-functional in v1.25+",
    "rbd": "deprecated in v1.28, non-functional in v1.31+",
    "scaleIO": "deprecated in v1.16, non-functional in v1.22+",
    "storageos": "deprecated in v1.22, non-functional in v1.25+",
  ]

  static func warnings(
    forVolume volume: Value, _ path: @autoclosure () -> String
  ) -> [String] {
    // Fast path for the most common volumes, which have only a name and one of these sources.
    if volume.object?.count ?? 0 <= 2, volume["projected"] != nil || volume["configMap"] != nil {
      return []
    }
    let path = path()
    return removedVolumePlugins.filter { volume[$0.key] != nil }.map { name, reason in
      // kube-apiserver's warning spells this field differently than manifests do.
      "\(path).\(name == "storageos" ? "storageOS" : name): \(reason)"
    }
  }

  static func warnings(forSpec pod: Value, _ path: String, _ object: Value) -> [String] {
    var warnings: [String] = []
    for (index, volume) in pod.list("volumes").enumerated() {
      warnings += self.warnings(forVolume: volume, "\(path).volumes[\(index)]")
    }
    for list in ["initContainers", "containers"] {
      for (index, container) in pod.list(list).enumerated() where container["resources"] != nil {
        warnings += quantities(container, "\(path).\(list)[\(index)]")
      }
    }
    guard object["kind"] == "Pod" else { return warnings }
    for annotation in object[path: "metadata", "annotations"]?.object?.members ?? [] {
      let advice: String
      if annotation.name.hasPrefix("container.apparmor.security.beta.kubernetes.io/") {
        advice = "deprecated since v1.30; use the \"appArmorProfile\" field instead"
      } else if annotation.name.hasPrefix("seccomp.security.alpha.kubernetes.io/")
        || annotation.name.hasPrefix("container.seccomp.security.alpha.kubernetes.io/")
      {
        advice = "non-functional in v1.27+; use the \"seccompProfile\" field instead"
      } else {
        continue
      }
      warnings.append("metadata.annotations[\(annotation.name)]: \(advice)")
    }
    return warnings
  }

  /// Warns about fractional byte quantities.
  private static func quantities(
    _ container: Value, _ path: @autoclosure () -> String
  ) -> [String] {
    var warnings: [String] = []
    for list in ["requests", "limits"] {
      guard let quantities = container[path: "resources", list] else { continue }
      for name in ["ephemeral-storage", "memory"] {
        let text = quantities.string(name)
        guard !text.isEmpty, let quantity = Quantity(text), quantity.billionths % 1_000_000_000 != 0
        else { continue }
        warnings.append(
          "\(path()).resources.\(list)[\(name)]: fractional byte value \"\(text)\" is invalid, "
            + "must be an integer")
      }
    }
    return warnings
  }
}
