internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonPrimitives

extension RuleChecker {
  private typealias Spec = PersistentVolumeSpec

  /// The sources of a PersistentVolume. If it has several, the first of these counts and the others are errors.
  static let persistentSources: [PersistentVolumeSpec.Field] = [
    \.hostPath, \.gcePersistentDisk, \.awsElasticBlockStore, \.glusterfs, \.flocker, \.nfs, \.rbd,
    \.quobyte, \.cephfs, \.iscsi, \.cinder, \.fc, \.flexVolume, \.azureFile, \.vsphereVolume,
    \.photonPersistentDisk, \.portworxVolume, \.azureDisk, \.scaleIO, \.local, \.storageos, \.csi,
  ]

  mutating func checkPersistentVolume(_ spec: PersistentVolumeSpec) {
    checkVolumeAccess(spec.accessModes)
    if spec.capacity.isEmpty { required(\Spec.capacity) }
    if spec.capacity.keys != ["storage"] {
      unsupported(\Spec.capacity, spec[\.capacity], ["storage"])
    }
    for (name, size) in spec.capacity where size.quantityValue <= 0 {
      checkVolumeSize(size, at: \Spec.capacity[name])
      invalid(\Spec.capacity[name], size, "must be greater than zero")
    }
    let policy = \Spec.persistentVolumeReclaimPolicy
    check(policy, of: spec, .oneOf(["Delete", "Recycle", "Retain"]))
    ifSet(\.nodeAffinity, of: spec) {
      $0.require(\.required, of: $1, "must specify required node constraints")
    }
    checkPersistentSources(spec, hasAffinity: spec.nodeAffinity != nil)
    if spec.persistentVolumeReclaimPolicy == .recycle, Self.isRoot(spec.hostPath?.path ?? "") {
      forbidden(policy, "may not be 'recycle' for a hostPath mount of '/'")
    }
    check(\.storageClassName, of: spec, .subdomain)
    allowChoice(\.volumeMode, of: spec, ["Block", "Filesystem"])
    guard let name = spec.volumeAttributesClassName else { return }
    if name.isEmpty { required(\Spec.volumeAttributesClassName, "an empty string is disallowed") }
    check(\.volumeAttributesClassName, of: spec, .subdomain)
    require(\.csi, of: spec, "has to be specified when using volumeAttributesClassName")
  }

  /// Validates the volume that a VolumeAttachment describes for a Pod's inline volume.
  mutating func checkInlineVolume(_ spec: PersistentVolumeSpec) {
    let context = "in the context of inline volumes"
    forbid(
      \.claimRef, \.capacity, \.nodeAffinity, \.storageClassName, of: spec,
      "may not be specified \(context)")
    if spec.csi == nil { required(\Spec.csi, "has to be specified \(context)") }
    checkVolumeAccess(spec.accessModes)
    if spec[\.persistentVolumeReclaimPolicy] ?? "Retain" != "Retain" {
      forbidden(\Spec.persistentVolumeReclaimPolicy, "may only be Retain \(context)")
    }
    checkPersistentSources(spec, hasAffinity: false)
    if spec.volumeMode ?? .filesystem != .filesystem {
      forbidden(\Spec.volumeMode, "may not specify volumeMode other than Filesystem \(context)")
    }
  }

  private static func isRoot(_ path: ByteString) -> Bool {
    let depth = path.split(separator: "/").reduce(0) { depth, step in
      step == "." ? depth : step == ".." ? max(0, depth - 1) : depth + 1
    }
    return path.hasPrefix("/") && depth == 0
  }

  private mutating func checkPersistentSources(_ spec: Spec, hasAffinity: Bool) {
    let fields: [PartialKeyPath<Spec>] = Self.persistentSources.filter { spec[$0] != nil }
    if fields.isEmpty { required("", "must specify a volume type") }
    for field in fields {
      // kube-apiserver accepts `flexVolume` as a second source.
      if field == fields[0] || field == \Spec.flexVolume {
        inside(field) { $0.checkOnlySource(of: Spec { $0[field] = spec[field] }) }
      } else {
        let name = field == \Spec.cephfs ? "cephFS" : field.fieldPath
        forbidden(name, "may not specify more than 1 volume type")
      }
    }
    if fields.first == \Spec.local, !hasAffinity {
      required(\Spec.nodeAffinity, "Local volume requires node affinity")
    }
  }

  /// Validates a source whose type differs from that in a Pod.
  private mutating func checkOnlySource(of spec: Spec) {
    if let source = spec.azureFile {
      require(\.secretName, \.shareName, of: source)
      check(ifSet: \.secretNamespace, of: source, .present)
    } else if let source = spec.cephfs {
      require(\.monitors, of: source)
    } else if let source = spec.cinder {
      require(\.volumeID, of: source)
      ifSet(\.secretRef, of: source) { $0.require(\.name, \.namespace, of: $1) }
    } else if let source = spec.csi {
      checkPersistentCSI(source)
    } else if let source = spec.flexVolume {
      require(\.driver, of: source)
      checkDriverOptions(source.as(FlexVolumeSource.self))
    } else if let source = spec.glusterfs {
      checkMembers(
        of: source, [\.endpoints: .present, \.path: .present, \.endpointsNamespace: .label])
      guard source.endpointsNamespace == "" else { return }
      invalid(
        \.endpointsNamespace, of: source,
        "if the endpointnamespace is set, it must be a valid namespace name")
    } else if let source = spec.iscsi {
      checkPersistentISCSI(source)
    } else if let source = spec.local {
      checkMembers(of: source, [\.path: .present, \.path: .noBacksteps])
    } else if let source = spec.rbd {
      checkMembers(of: source, [\.monitors: .nonEmptyList, \.image: .present])
    } else if let source = spec.scaleIO {
      require(\.gateway, \.system, \.volumeName, of: source)
    } else if let source = spec.storageos {
      checkMembers(
        of: source, [\.volumeName: .present, \.volumeName: .label, \.volumeNamespace: .label])
      ifSet(\.secretRef, of: source) { $0.require(\.name, \.namespace, of: $1) }
    }
  }

  private mutating func checkPersistentCSI(_ source: CSIPersistentVolumeSource) {
    checkDriverName(source.driver, at: \CSIPersistentVolumeSource.driver)
    require(\.volumeHandle, of: source)
    for field in [
      \CSIPersistentVolumeSource.controllerPublishSecretRef, \.controllerExpandSecretRef,
      \.nodePublishSecretRef, \.nodeExpandSecretRef,
    ] {
      ifSet(field, of: source) { checker, secret in
        checker.require(\.name, \.namespace, of: secret)
        checker.checkMembers(of: secret, [\.name: .subdomain, \.namespace: .label])
      }
    }
  }

  private mutating func checkPersistentISCSI(_ source: ISCSIPersistentVolumeSource) {
    checkMembers(of: source, [\.targetPortal: .present, \.iqn: .present, \.lun: .within(0, 255)])
    if !source.iqn.isEmpty, !Self.isISCSINodeName(source.iqn) {
      invalid(\.iqn, of: source, "must be valid format")
    }
    ifSet(\.secretRef, of: source) { $0.require(\.name, of: $1) }
    if source.chapAuthDiscovery || source.chapAuthSession {
      check(\.secretRef, of: source, .present)
    }
    guard let initiator = source.initiatorName else { return }
    // kube-apiserver spells these two fields in lower case.
    let volume = kind == "/PersistentVolume" ? root.metadata.name : ""
    if volume.utf8.count + source.targetPortal.utf8.count >= 64 {
      invalid(
        "targetportal", source[\.targetPortal],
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

}
