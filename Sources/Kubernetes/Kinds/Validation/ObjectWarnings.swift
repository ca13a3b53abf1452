public import APIMachinery
internal import Certificates
public import Documents
internal import Primitives

/// What the API takes, but warns of: fields that are about to go, and what probably is not meant so.
public enum ObjectWarnings {
  /// The texts for an object that is about to be stored.
  /// - Parameter old: the object that it replaces; nil if it is new.
  public static func texts(for object: Value, replacing old: Value?, _ type: ResourceType)
    -> [String]
  {
    if type.isCustom { return [] }
    var warnings: [String] = []
    if old == nil { warnings += names(object, type.groupedKind) }
    // What was there already, whoever changes something else need not hear of again.
    if let old, old["spec"] == object["spec"], old["metadata"] == object["metadata"],
      type.groupedKind != "/Endpoints"
    {
      return warnings
    }
    warnings += fields(object, type.groupedKind, isNew: old == nil)
    if let (pod, place) = ObjectRules.pod(in: object) {
      warnings += pods(pod["spec"] ?? .emptyObject, place, object)
    }
    return warnings + ObjectRules.warnings(in: object).map(\.description)
  }

  private static func names(_ object: Value, _ kind: String) -> [String] {
    let use =
      switch kind {
      case "/Pod": "the Pod's hostname"
      case "apps/Deployment", "apps/ReplicaSet", "apps/StatefulSet", "/ReplicationController",
        "batch/Job", "batch/CronJob":
        "Pod names and hostnames"
      default: ""
      }
    if use.isEmpty { return [] }
    let errorMessages = NameRules.errorMessages(label: object.text("metadata", "name"))
    if errorMessages.isEmpty { return [] }
    return [
      "metadata.name: this is used in \(use), which can result in surprising behavior; a DNS label is "
        + "recommended: [\(errorMessages.joined(separator: " "))]"
    ]
  }

  private static func fields(_ object: Value, _ kind: String, isNew: Bool) -> [String] {
    switch kind {
    case "/Endpoints":
      return ["v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice"]
    case "apiextensions.k8s.io/CustomResourceDefinition":
      return ObjectRules.missingFunctions(in: object).map(\.description)
    case "discovery.k8s.io/EndpointSlice" where object["addressType"] == "FQDN":
      return ["spec.addressType: FQDN endpoints are deprecated"]
    case "/Node" where object[path: "spec", "externalID"] != nil:
      return ["spec.externalID: this field is deprecated, and is unused by Kubernetes"]
    case "/Service" where object[path: "spec", "trafficDistribution"] == "PreferClose":
      return ["spec.trafficDistribution: \"PreferClose\" is deprecated; use \"PreferSameZone\""]
    case "networking.k8s.io/Ingress"
    where isNew && object[path: "metadata", "annotations", "kubernetes.io/ingress.class"] != nil:
      return [
        "annotation \"kubernetes.io/ingress.class\" is deprecated, please use "
          + "'spec.ingressClassName' instead"
      ]
    case "storage.k8s.io/CSIDriver"
    where object[path: "spec", "tokenRequests"] != nil
      && object[path: "spec", "serviceAccountTokenInSecrets"] == nil:
      return [
        "spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true to "
          + "prevent possible logging of tokens in volume attributes"
      ]
    case "/Secret" where object["type"] == "kubernetes.io/tls":
      let certificate = Base64.decoded(object.text("data", "tls.crt")) ?? []
      let hasData = !PEMBlock.all(in: certificate).isEmpty
      return hasData ? [] : ["tls: failed to find any PEM data in certificate input"]
    case "/PersistentVolume": return volume(object["spec"] ?? .emptyObject, "spec")
    default: return []
    }
  }

  /// Kinds of volumes that no kubelet mounts any more, and since when.
  private static let formerVolumes: KeyValuePairs<String, String> = [
    "cephfs": "deprecated in v1.28, non-functional in v1.31+",
    "flocker": "deprecated in v1.22, non-functional in v1.25+",
    "glusterfs": "deprecated in v1.25, non-functional in v1.26+",
    "photonPersistentDisk": "deprecated in v1.11, non-functional in v1.16+",
    "quobyte": "deprecated in v1.22, non-functional in v1.25+",
    "rbd": "deprecated in v1.28, non-functional in v1.31+",
    "scaleIO": "deprecated in v1.16, non-functional in v1.22+",
    "storageos": "deprecated in v1.22, non-functional in v1.25+",
  ]

  private static func volume(
    _ volume: Value, _ place: @autoclosure () -> String
  ) -> [String] {
    // One has a name and a source.
    if volume.object?.count ?? 0 <= 2, volume["projected"] != nil || volume["configMap"] != nil {
      return []
    }
    let place = place()
    return formerVolumes.filter { volume[$0.key] != nil }.map { name, reason in
      // The API names this one otherwise than manifests do.
      "\(place).\(name == "storageos" ? "storageOS" : name): \(reason)"
    }
  }

  private static func pods(_ pod: Value, _ place: String, _ object: Value) -> [String] {
    var warnings: [String] = []
    for (index, volume) in pod.list("volumes").enumerated() {
      warnings += self.volume(volume, "\(place).volumes[\(index)]")
    }
    for list in ["initContainers", "containers"] {
      for (index, container) in pod.list(list).enumerated() where container["resources"] != nil {
        warnings += amounts(container, "\(place).\(list)[\(index)]")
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

  /// Nobody can have a part of a byte.
  private static func amounts(
    _ container: Value, _ place: @autoclosure () -> String
  ) -> [String] {
    var warnings: [String] = []
    for list in ["requests", "limits"] {
      guard let amounts = container[path: "resources", list] else { continue }
      for name in ["ephemeral-storage", "memory"] {
        let text = amounts.text(name)
        guard !text.isEmpty, let amount = Quantity(text), amount.billionths % 1_000_000_000 != 0
        else { continue }
        warnings.append(
          "\(place()).resources.\(list)[\(name)]: fractional byte value \"\(text)\" is invalid, "
            + "must be an integer")
      }
    }
    return warnings
  }
}
