internal import Documents

extension RuleChecker {
  mutating func checkDownwardFile(_ file: Value) {
    switch (file["fieldRef"], file["resourceFieldRef"]) {
    case (nil, nil): required("fieldRef", "one of fieldRef and resourceFieldRef is required")
    case (_?, _?): invalid("", file, "fieldRef and resourceFieldRef can not be specified together")
    case (nil, let reference?):
      if Value.isMissing(reference["containerName"]) { required("resourceFieldRef.containerName") }
      checkResourceReference(reference, at: "resourceFieldRef")
    default: break
    }
  }

  mutating func checkProjection(_ projection: Value) {
    let sources = (projection.object?.members ?? []).map(\.name)
    for source in sources.dropFirst() {
      forbidden(source, "may not specify more than 1 volume type")
    }
    if let seconds = projection[path: "serviceAccountToken", "expirationSeconds"]?.integerValue,
      seconds < 600
    {
      invalid(
        "serviceAccountToken.expirationSeconds", .integer(seconds),
        "may not specify a duration less than 10 minutes")
    }
  }

  /// The fields of a volume that are not volume sources.
  private static let settings: Set<String> = [
    "name", "accessModes", "capacity", "claimRef", "mountOptions", "nodeAffinity",
    "persistentVolumeReclaimPolicy", "storageClassName", "volumeAttributesClassName", "volumeMode",
  ]

  /// The order in which kube-apiserver checks volume sources. It reports all but the first. Others follow by name.
  private static let sourceOrder = ["emptyDir", "hostPath", "gitRepo"]

  private static let accessModes = [
    "ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod",
  ]

  mutating func checkVolumeSource(_ volume: Value) {
    let sources = (volume.object?.members ?? []).map(\.name)
      .filter { !Self.settings.contains($0) }
      .sorted {
        (Self.sourceOrder.firstIndex(of: $0) ?? 3, $0)
          < (Self.sourceOrder.firstIndex(of: $1) ?? 3, $1)
      }
    if sources.isEmpty { required("", "must specify a volume type") }
    for source in sources.dropFirst() {
      forbidden(source, "may not specify more than 1 volume type")
    }
  }

  mutating func checkAccessModes(_ spec: Value, _ detail: String) {
    let modes = spec["accessModes"]?.elements ?? []
    if modes.isEmpty { required("accessModes", detail) }
    check(spec["accessModes"], .listOf(Self.accessModes), at: "accessModes")
    if modes.contains("ReadWriteOncePod"), modes.count > 1 {
      forbidden("accessModes", "may not use ReadWriteOncePod with other access modes")
    }
  }
}
