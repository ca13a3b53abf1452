internal import APIMachinery
internal import Documents

/// What the API server fills in where a manifest says nothing, type by type.
///
/// The schema names the fields that are never absent from an answer, with their zero values; the table has what Kubernetes
/// sets in code besides, and what its controllers and the tools that read objects rely on.
enum DefaultTable {
  /// A field and what it is by default.
  struct Entry: Sendable {
    var field: String
    /// The field's place in the type.
    var place: Int
    var value: Value
    /// Whether a zero is something that a manifest says; elsewhere it leaves the field open.
    var keepsZero: Bool
    /// Whether it holds for pods themselves, and not for what makes pods.
    var isForPodsOnly = false
    /// Whether it is a zero value that an API server never leaves out, and no default.
    var isShape = false
    /// The place of the type if it is a structure without anything in it, which has defaults of its own.
    var structure: Int?
  }

  /// What each type has by default, in the order of its fields; the types in that of the schema.
  static let byPlace: [[Entry]] = {
    var special: [String: [(String, Value, Bool)]] = [:]
    for (table, isForPodsOnly) in [(table, false), (podTable, true)] {
      for (names, fields) in table {
        for name in names.split(separator: " ") {
          special[KubernetesSchema.fullName(name), default: []] += fields.members.map {
            ($0.name, $0.value, isForPodsOnly)
          }
        }
      }
    }
    return KubernetesSchema.shared.types.map { type in
      var entries: [Entry] = []
      for (field, value, isForPodsOnly) in special[type.name] ?? [] {
        guard let place = type.place(of: field) else {
          fatalError("\(type.name) has no field \(field)")
        }
        entries.append(
          Entry(
            field: field, place: place, value: value, keepsZero: type.fields[place].keepsZero,
            isForPodsOnly: isForPodsOnly))
      }
      for (place, field) in type.fields.enumerated() {
        guard let value = field.defaultValue, !entries.contains(where: { $0.place == place })
        else { continue }
        entries.append(
          Entry(
            field: field.name, place: place, value: value, keepsZero: field.keepsZero, isShape: true
          ))
      }
      for index in entries.indices where entries[index].value == .emptyObject {
        guard case .structure(let inner) = type.fields[entries[index].place].type else { continue }
        entries[index].structure = inner.builtInIndex
      }
      entries.sort { $0.place < $1.place }
      return entries
    }
  }()

  /// The full names of the types that the table knows.
  static var names: [String] {
    (table.map(\.key) + podTable.map(\.key)).flatMap { $0.split(separator: " ") }
      .map(KubernetesSchema.fullName).sorted()
  }

  private static let yes = Value.bool(true)
  private static let no = Value.bool(false)
  private static let none = Value.emptyObject

  private static let table: KeyValuePairs<String, Value.Object> = [
    // Pods and what is in them.
    "core.v1.PodSpec": [
      "restartPolicy": "Always", "dnsPolicy": "ClusterFirst", "schedulerName": "default-scheduler",
      "securityContext": none, "terminationGracePeriodSeconds": 30,
    ],
    "core.v1.Container core.v1.EphemeralContainer": [
      "terminationMessagePath": "/dev/termination-log", "terminationMessagePolicy": "File",
    ],
    "core.v1.ContainerPort": ["protocol": "TCP"],
    "core.v1.Probe": [
      "timeoutSeconds": 1, "periodSeconds": 10, "successThreshold": 1, "failureThreshold": 3,
    ],
    "core.v1.HTTPGetAction": ["path": "/", "scheme": "HTTP"],
    "core.v1.GRPCAction": ["service": ""],
    "core.v1.ObjectFieldSelector": ["apiVersion": "v1"],
    "core.v1.ResourceFieldSelector": ["divisor": "0"],
    "core.v1.ServiceAccountTokenProjection": ["expirationSeconds": 3600],
    "core.v1.SecretVolumeSource core.v1.ConfigMapVolumeSource core.v1.DownwardAPIVolumeSource core.v1.ProjectedVolumeSource":
      ["defaultMode": 420],
    "core.v1.HostPathVolumeSource": ["type": ""],
    "core.v1.ISCSIVolumeSource core.v1.ISCSIPersistentVolumeSource": ["iscsiInterface": "default"],
    "core.v1.RBDVolumeSource core.v1.RBDPersistentVolumeSource": [
      "pool": "rbd", "user": "admin", "keyring": "/etc/ceph/keyring",
    ],
    "core.v1.AzureDiskVolumeSource": [
      "cachingMode": "ReadWrite", "fsType": "ext4", "kind": "Shared", "readOnly": no,
    ],
    "core.v1.ScaleIOVolumeSource core.v1.ScaleIOPersistentVolumeSource": [
      "fsType": "xfs", "storageMode": "ThinProvisioned",
    ],
    // Services, volumes and the rest of the core.
    "core.v1.ServiceSpec": [
      "type": "ClusterIP", "sessionAffinity": "None", "internalTrafficPolicy": "Cluster",
    ],
    "core.v1.ServicePort": ["protocol": "TCP"],
    "core.v1.ClientIPConfig": ["timeoutSeconds": 10_800],
    "core.v1.EndpointPort": ["protocol": "TCP"],
    "core.v1.PersistentVolumeClaimSpec": ["volumeMode": "Filesystem"],
    "core.v1.PersistentVolumeClaimStatus core.v1.PersistentVolumeStatus core.v1.PodStatus": [
      "phase": "Pending"
    ],
    "core.v1.NamespaceStatus": ["phase": "Active"],
    "core.v1.PersistentVolumeSpec": [
      "volumeMode": "Filesystem", "persistentVolumeReclaimPolicy": "Retain",
    ],
    "core.v1.ReplicationControllerSpec": ["replicas": 1],
    "core.v1.Secret": ["type": "Opaque"],
    // Workloads.
    "apps.v1.DeploymentSpec": [
      "replicas": 1, "revisionHistoryLimit": 10, "progressDeadlineSeconds": 600,
    ],
    "apps.v1.DeploymentStrategy": ["type": "RollingUpdate"],
    "apps.v1.ReplicaSetSpec": ["replicas": 1],
    "apps.v1.StatefulSetSpec": [
      "replicas": 1, "revisionHistoryLimit": 10, "podManagementPolicy": "OrderedReady",
      "persistentVolumeClaimRetentionPolicy": none,
    ],
    "apps.v1.StatefulSetUpdateStrategy": ["type": "RollingUpdate"],
    "apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy": [
      "whenDeleted": "Retain", "whenScaled": "Retain",
    ],
    "apps.v1.DaemonSetSpec": ["revisionHistoryLimit": 10],
    "apps.v1.DaemonSetUpdateStrategy": ["type": "RollingUpdate"],
    "batch.v1.PodFailurePolicyOnPodConditionsPattern": ["status": "True"],
    "batch.v1.CronJobSpec": [
      "concurrencyPolicy": "Allow", "suspend": no, "successfulJobsHistoryLimit": 3,
      "failedJobsHistoryLimit": 1,
    ],
    "autoscaling.v1.HorizontalPodAutoscalerSpec autoscaling.v2.HorizontalPodAutoscalerSpec": [
      "minReplicas": 1
    ],
    // Networks.
    "networking.v1.NetworkPolicyPort": ["protocol": "TCP"],
    "networking.v1.IngressClassParametersReference": ["scope": "Cluster"],
    "discovery.v1.EndpointPort": ["protocol": "TCP", "name": ""],
    // Access and policy.
    "rbac.v1.RoleRef": ["apiGroup": "rbac.authorization.k8s.io"],
    "scheduling.v1.PriorityClass": ["preemptionPolicy": "PreemptLowerPriority"],
    "storage.v1.StorageClass": ["reclaimPolicy": "Delete", "volumeBindingMode": "Immediate"],
    "storage.v1.CSIDriverSpec": [
      "attachRequired": yes, "podInfoOnMount": no, "storageCapacity": no,
      "fsGroupPolicy": "ReadWriteOnceWithFSType", "requiresRepublish": no,
      "volumeLifecycleModes": .array(["Persistent"]), "seLinuxMount": no,
    ],
    "flowcontrol.v1.FlowSchemaSpec": ["matchingPrecedence": 1000],
    "flowcontrol.v1.LimitedPriorityLevelConfiguration": [
      "nominalConcurrencyShares": 30, "lendablePercent": 0,
    ],
    "flowcontrol.v1.ExemptPriorityLevelConfiguration": [
      "nominalConcurrencyShares": 0, "lendablePercent": 0,
    ],
    "flowcontrol.v1.QueuingConfiguration": [
      "queues": 64, "handSize": 8, "queueLengthLimit": 50,
    ],
    "admissionregistration.v1.ValidatingWebhook": webhook,
    "admissionregistration.v1.MutatingWebhook": mutatingWebhook,
    "admissionregistration.v1.RuleWithOperations admissionregistration.v1.NamedRuleWithOperations":
      ["scope": "*"],
    "admissionregistration.v1.ServiceReference apiextensions.v1.ServiceReference apiregistration.v1.ServiceReference":
      ["port": 443],
    "admissionregistration.v1.ValidatingAdmissionPolicySpec admissionregistration.v1.MutatingAdmissionPolicySpec":
      ["failurePolicy": "Fail"],
    "apiextensions.v1.CustomResourceDefinitionSpec": [
      "conversion": .object(["strategy": "None"])
    ],
    "admissionregistration.v1.MatchResources": [
      "matchPolicy": "Equivalent", "namespaceSelector": none, "objectSelector": none,
    ],
    "resource.v1.DeviceToleration": ["operator": "Equal"],
  ]

  /// What pods have by default, but not the templates of pods.
  private static let podTable: KeyValuePairs<String, Value.Object> = [
    "core.v1.PodSpec": ["enableServiceLinks": yes]
  ]

  private static let webhook: Value.Object = [
    "failurePolicy": "Fail", "matchPolicy": "Equivalent", "namespaceSelector": none,
    "objectSelector": none, "timeoutSeconds": 10,
  ]
  private static let mutatingWebhook: Value.Object = {
    var fields = webhook
    fields["reinvocationPolicy"] = "Never"
    return fields
  }()
}
