internal import Documents

/// What the API server asks of volumes, claims and what they lie on.
extension RuleChecker {
  /// The fields of a volume that are no source of it.
  private static let settings: Set<String> = [
    "name", "accessModes", "capacity", "claimRef", "mountOptions", "nodeAffinity",
    "persistentVolumeReclaimPolicy", "storageClassName", "volumeAttributesClassName", "volumeMode",
  ]

  /// The order in which the API looks at sources; it blames the later ones. Others follow by their names.
  private static let sourceOrder = ["emptyDir", "hostPath", "gitRepo"]

  mutating func checkVolumeSource(_ volume: Value, isPersistent: Bool) {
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

  mutating func checkAzureDisk(_ disk: Value) {
    guard let address = disk["diskURI"]?.text, !address.isEmpty else { return required("diskURI") }
    let isManaged = disk["kind"] == "Managed"
    if address.hasPrefix(isManaged ? "/subscriptions/" : "https://") { return }
    let form =
      isManaged
      ? "/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}"
      : "https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd"
    unsupported("diskURI", .string(address), [form])
  }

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

  private static let accessModes = [
    "ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod",
  ]

  private mutating func checkAccessModes(_ spec: Value, _ detail: String) {
    let modes = spec["accessModes"]?.elements ?? []
    if modes.isEmpty { required("accessModes", detail) }
    check(spec["accessModes"], .listOf(Self.accessModes), at: "accessModes")
    if modes.contains("ReadWriteOncePod"), modes.count > 1 {
      forbidden("accessModes", "may not use ReadWriteOncePod with other access modes")
    }
  }

  mutating func checkVolume(_ spec: Value) {
    checkAccessModes(spec, "")
    checkVolumeSource(spec, isPersistent: true)
    let capacity = spec["capacity"]?.object ?? Value.Object()
    if capacity.isEmpty { required("capacity") }
    if !capacity.isEmpty, capacity.members.map(\.name) != ["storage"] {
      unsupported("capacity", spec["capacity"], ["storage"])
    }
    for member in capacity.members {
      if let amount = Quantity(member.value.text ?? ""), amount.billionths <= 0 {
        invalid("capacity[\(member.name)]", member.value, "must be greater than zero")
      }
    }
    if spec["local"] != nil, spec["nodeAffinity"] == nil {
      required("nodeAffinity", "Local volume requires node affinity")
    }
    if spec["nodeAffinity"] != nil, spec[path: "nodeAffinity", "required"] == nil {
      required("nodeAffinity.required", "must specify required node constraints")
    }
    if spec[path: "hostPath", "path"] == "/", spec["persistentVolumeReclaimPolicy"] == "Recycle" {
      forbidden(
        "persistentVolumeReclaimPolicy", "may not be 'recycle' for a hostPath mount of '/'")
    }
    check(spec["storageClassName"], .subdomain, at: "storageClassName")
  }

  mutating func checkClaim(_ spec: Value) {
    checkAccessModes(spec, "at least 1 access mode is required")
    let size = spec[path: "resources", "requests", "storage"]
    if size == nil {
      // The API names it so, without the requests between.
      required("resources[storage]")
    } else if let size, let amount = Quantity(size.text ?? ""), amount.billionths <= 0 {
      invalid("resources[storage]", size, "must be greater than zero")
    }
    check(spec["storageClassName"], .subdomain, at: "storageClassName")
  }
}
