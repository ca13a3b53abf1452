internal import APIMachinery
internal import CEL
internal import Documents
internal import Primitives

extension RuleChecker {
  /// The sources of a PersistentVolume. If it has several, the first of these counts and the others are errors.
  static let persistentSources = [
    "hostPath", "gcePersistentDisk", "awsElasticBlockStore", "glusterfs", "flocker", "nfs", "rbd",
    "quobyte", "cephfs", "iscsi", "cinder", "fc", "flexVolume", "azureFile", "vsphereVolume",
    "photonPersistentDisk", "portworxVolume", "azureDisk", "scaleIO", "local", "storageos", "csi",
  ]

  mutating func checkPersistentVolume(_ spec: Value) {
    checkVolumeAccess(spec)
    let capacity = spec["capacity"]?.object?.members ?? []
    if capacity.isEmpty { required("capacity") }
    if capacity.map(\.name) != ["storage"] {
      unsupported("capacity", spec["capacity"], ["storage"])
    }
    for member in capacity where member.value.quantityValue <= 0 {
      checkVolumeSize(member.value, at: "capacity[\(member.name)]")
      invalid("capacity[\(member.name)]", member.value, "must be greater than zero")
    }
    let policy = "persistentVolumeReclaimPolicy"
    check(spec[policy], .oneOf(["Delete", "Recycle", "Retain"]), at: policy)
    if let affinity = spec["nodeAffinity"], affinity["required"] == nil {
      required("nodeAffinity.required", "must specify required node constraints")
    }
    checkPersistentSources(spec, hasAffinity: spec["nodeAffinity"] != nil)
    if spec[policy] == "Recycle", Self.isRoot(spec.string("hostPath", "path")) {
      forbidden(policy, "may not be 'recycle' for a hostPath mount of '/'")
    }
    check(spec["storageClassName"], .subdomain, at: "storageClassName")
    check(ifSet: "volumeMode", of: spec, .alwaysOneOf(["Block", "Filesystem"]))
    if let name = spec["volumeAttributesClassName"] {
      if name == "" { required("volumeAttributesClassName", "an empty string is disallowed") }
      check(name, .subdomain, at: "volumeAttributesClassName")
      if spec["csi"] == nil {
        required("csi", "has to be specified when using volumeAttributesClassName")
      }
    }
  }

  /// Validates the volume that a VolumeAttachment describes for a Pod's inline volume.
  mutating func checkInlineVolume(_ spec: Value) {
    let context = "in the context of inline volumes"
    for field in ["claimRef", "capacity", "nodeAffinity", "storageClassName"]
    where spec[field] != nil {
      forbidden(field, "may not be specified \(context)")
    }
    if spec["csi"] == nil { required("csi", "has to be specified \(context)") }
    checkVolumeAccess(spec)
    if spec["persistentVolumeReclaimPolicy"] ?? "Retain" != "Retain" {
      forbidden("persistentVolumeReclaimPolicy", "may only be Retain \(context)")
    }
    checkPersistentSources(spec, hasAffinity: false)
    if spec["volumeMode"] ?? "Filesystem" != "Filesystem" {
      forbidden("volumeMode", "may not specify volumeMode other than Filesystem \(context)")
    }
  }

  private static func isRoot(_ path: ByteString) -> Bool {
    let depth = path.split(separator: "/").reduce(0) { depth, step in
      step == "." ? depth : step == ".." ? max(0, depth - 1) : depth + 1
    }
    return path.hasPrefix("/") && depth == 0
  }

  private mutating func checkPersistentSources(_ spec: Value, hasAffinity: Bool) {
    let names = Self.persistentSources.filter { spec[$0] != nil }
    if names.isEmpty { required("", "must specify a volume type") }
    for name in names {
      // kube-apiserver accepts `flexVolume` as a second source.
      guard name == names[0] || name == "flexVolume", let source = spec[name] else {
        forbidden(name == "cephfs" ? "cephFS" : name, "may not specify more than 1 volume type")
        continue
      }
      inside(.field(name)) { $0.checkPersistentSource(source, name) }
    }
    if names.first == "local", !hasAffinity {
      required("nodeAffinity", "Local volume requires node affinity")
    }
  }

  /// The rules of the sources whose types differ from those in a Pod.
  private static let persistentSourceRules: [ByteString: KeyValuePairs<ByteString, FieldRule>] = [
    "azureFile": ["secretName": .present, "shareName": .present],
    "cephfs": ["monitors": .nonEmptyList],
    "cinder": ["volumeID": .present],
    "csi": ["volumeHandle": .present],
    "flexVolume": ["driver": .present],
    "glusterfs": ["endpoints": .present, "path": .present, "endpointsNamespace": .label],
    "iscsi": ["targetPortal": .present, "iqn": .present, "lun": .within(0, 255)],
    "local": ["path": .present, "path": .noBacksteps],
    "rbd": ["monitors": .nonEmptyList, "image": .present],
    "scaleIO": ["gateway": .present, "system": .present, "volumeName": .present],
    "storageos": ["volumeName": .present, "volumeName": .label, "volumeNamespace": .label],
  ]

  private mutating func checkPersistentSource(_ source: Value, _ name: ByteString) {
    if name == "csi" { checkDriverName(source["driver"], at: "driver") }
    for (field, rule) in Self.persistentSourceRules[name] ?? [:] {
      check(source[field], rule, at: field)
    }
    switch name {
    case "azureFile": check(ifSet: "secretNamespace", of: source, .present)
    case "cinder", "storageos":
      guard let secret = source["secretRef"] else { return }
      inside(.field("secretRef")) { $0.require(strings: "name", "namespace", of: secret) }
    case "csi":
      for use in ["controllerPublish", "controllerExpand", "nodePublish", "nodeExpand"] {
        guard let secret = source[use + "SecretRef"] else { continue }
        inside(.field(use + "SecretRef")) { checker in
          checker.require(strings: "name", "namespace", of: secret)
          checker.check(secret["name"], .subdomain, at: "name")
          checker.check(secret["namespace"], .label, at: "namespace")
        }
      }
    case "flexVolume":
      for key in source["options"]?.object?.members.map(\.name) ?? [] {
        let domain = "." + key.prefix { $0 != "/" }.lowercased()
        guard domain.hasSuffix(".kubernetes.io") || domain.hasSuffix(".k8s.io") else { continue }
        invalid("options[\(key)]", .string(key), "kubernetes.io and k8s.io namespaces are reserved")
      }
    case "glusterfs" where source["endpointsNamespace"] == "":
      invalid(
        "endpointsNamespace", "",
        ["if the endpointnamespace is set, it must be a valid namespace name"])
    case "iscsi": checkPersistentISCSI(source)
    default: break
    }
  }

  private mutating func checkPersistentISCSI(_ source: Value) {
    if let name = source["iqn"]?.string, !name.isEmpty, !Self.isISCSINodeName(name) {
      invalid("iqn", .string(name), "must be valid format")
    }
    if let secret = source["secretRef"] {
      check(secret["name"], .present, at: "secretRef.name")
    } else if source["chapAuthDiscovery"] == true || source["chapAuthSession"] == true {
      required("secretRef")
    }
    guard let initiator = source["initiatorName"]?.string else { return }
    // kube-apiserver spells these two fields in lower case.
    let volume = kind == "/PersistentVolume" ? root.string("metadata", "name") : ""
    if volume.utf8.count + source.string("targetPortal").utf8.count >= 64 {
      invalid(
        "targetportal", source["targetPortal"],
        "Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if "
          + "iscsi.initiatorName is specified.")
    }
    if !Self.isISCSINodeName(initiator) {
      invalid("initiatorname", .string(initiator), "must be valid format")
    }
  }

  /// Returns whether a name has one of the forms of RFC 3720 and RFC 3980.
  private static func isISCSINodeName(_ name: ByteString) -> Bool {
    ["iqn", "eui", "naa"].contains(where: name.hasPrefix) && PodSyntax.iscsiName.matches(name)
  }

  /// Validates the name of a CSI driver: a DNS subdomain of at most 63 characters, in any case.
  mutating func checkDriverName(_ name: Value?, at field: ByteString) {
    guard let text = name?.string, !text.isEmpty else { return required(field) }
    if text.utf8.count > 63 { tooLong(field, bytesMax: 63) }
    invalid(field, text, NameRules.errorMessages(subdomain: text.lowercased()))
  }
}
