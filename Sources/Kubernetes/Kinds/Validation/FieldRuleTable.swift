internal import APIMachinery

/// The rules of single fields, type by type.
///
/// What the schema says needs no entry: a text that is required must not be empty, and one of a few must be one of them.
/// An entry for such a field stands instead of its list of texts.
enum FieldRuleTable {
  /// By the types' full names.
  static let byType: [String: [String: FieldRule]] = {
    var rules: [String: [String: FieldRule]] = [:]
    for (names, fields) in table {
      for name in names.split(separator: " ") { rules[KubernetesSchema.fullName(name)] = fields }
    }
    return rules
  }()

  private static let table: KeyValuePairs<String, [String: FieldRule]> = [
    "meta.v1.LabelSelectorRequirement core.v1.NodeSelectorRequirement": [
      "key": .custom, "operator": .custom,
    ],
    // Workloads.
    "apps.v1.DeploymentSpec": [
      "replicas": .nonNegative, "minReadySeconds": .nonNegative,
      "revisionHistoryLimit": .nonNegative, "progressDeadlineSeconds": .nonNegative,
    ],
    "apps.v1.DeploymentStrategy apps.v1.StatefulSetUpdateStrategy apps.v1.DaemonSetUpdateStrategy":
      ["type": .custom],
    "apps.v1.RollingUpdateDeployment": [
      "maxSurge": .countOrShare, "maxUnavailable": .countOrPart,
    ],
    "apps.v1.RollingUpdateDaemonSet": ["maxSurge": .countOrPart, "maxUnavailable": .countOrPart],
    "apps.v1.RollingUpdateStatefulSetStrategy": ["partition": .nonNegative],
    "apps.v1.ReplicaSetSpec core.v1.ReplicationControllerSpec": [
      "replicas": .nonNegative, "minReadySeconds": .nonNegative,
    ],
    "apps.v1.StatefulSetSpec": [
      "replicas": .nonNegative, "minReadySeconds": .nonNegative,
      "revisionHistoryLimit": .nonNegative, "podManagementPolicy": .custom, "serviceName": .label,
    ],
    "apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy": [
      "whenDeleted": .oneOf(["Retain", "Delete"]), "whenScaled": .oneOf(["Retain", "Delete"]),
    ],
    "apps.v1.DaemonSetSpec": [
      "minReadySeconds": .nonNegative, "revisionHistoryLimit": .nonNegative,
    ],
    "apps.v1.ControllerRevision": ["revision": .nonNegative],
    "batch.v1.JobSpec": [
      "parallelism": .nonNegative, "completions": .nonNegative, "backoffLimit": .nonNegative,
      "activeDeadlineSeconds": .nonNegative, "ttlSecondsAfterFinished": .nonNegative,
      "backoffLimitPerIndex": .nonNegative, "maxFailedIndexes": .nonNegative,
    ],
    "batch.v1.CronJobSpec": [
      "successfulJobsHistoryLimit": .nonNegative, "failedJobsHistoryLimit": .nonNegative,
      "startingDeadlineSeconds": .nonNegative,
    ],
    // Pods.
    "core.v1.PodSpec": [
      "nodeSelector": .labels, "activeDeadlineSeconds": .within(1, 2_147_483_647),
      "terminationGracePeriodSeconds": .nonNegative, "hostname": .label, "subdomain": .label,
      "serviceAccountName": .subdomain, "nodeName": .subdomain, "priorityClassName": .subdomain,
      "runtimeClassName": .subdomain, "containers": .filledList, "overhead": .amounts,
      "restartPolicy": .oneOf(["Always", "OnFailure", "Never"]),
      "dnsPolicy": .oneOf(["ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"]),
    ],
    "core.v1.PodOS": ["name": .custom],
    "core.v1.PodReadinessGate core.v1.PodSchedulingGate": [
      "conditionType": .qualifiedName, "name": .qualifiedName,
    ],
    "core.v1.Container core.v1.EphemeralContainer": ["name": .label],
    "core.v1.ContainerPort": [
      "containerPort": .presentPort, "name": .portName, "hostPort": hostPort,
    ],
    "core.v1.EnvVar": ["name": .variableName],
    "core.v1.EnvFromSource": ["prefix": .variableName],
    "core.v1.SecretKeySelector core.v1.ConfigMapKeySelector": [
      "name": .alwaysSubdomain, "key": .dataKey,
    ],
    "core.v1.SecretEnvSource core.v1.ConfigMapEnvSource": ["name": .alwaysSubdomain],
    "core.v1.ResourceFieldSelector": [
      "resource": .custom
    ],
    "core.v1.ExecAction": ["command": .filledList],
    "core.v1.HTTPGetAction core.v1.TCPSocketAction": ["port": .portOrName],
    "core.v1.GRPCAction": ["port": .port],
    "core.v1.HTTPHeader core.v1.Sysctl": ["value": .custom],
    "core.v1.Probe": [
      "initialDelaySeconds": .nonNegative, "timeoutSeconds": .nonNegative,
      "periodSeconds": .nonNegative, "successThreshold": .nonNegative,
      "failureThreshold": .nonNegative, "terminationGracePeriodSeconds": .within(1, .max),
    ],
    "core.v1.SecurityContext core.v1.PodSecurityContext": [
      "runAsUser": identity, "runAsGroup": identity, "fsGroup": identity,
      "seLinuxChangePolicy": .oneOf(["Recursive"]),
    ],
    "core.v1.HostAlias core.v1.HostIP": ["ip": .address],
    "core.v1.Toleration": ["operator": .custom, "effect": taintEffects],
    "core.v1.TopologySpreadConstraint": [
      "maxSkew": .positive, "whenUnsatisfiable": .oneOf(["DoNotSchedule", "ScheduleAnyway"]),
      "minDomains": .within(1, .max),
    ],
    "core.v1.PodAffinityTerm": ["topologyKey": .topologyKey],
    "core.v1.PreferredSchedulingTerm core.v1.WeightedPodAffinityTerm": ["weight": .weight],
    // Volumes.
    "core.v1.Volume": ["name": .label],
    "core.v1.ConfigMapVolumeSource": ["name": .present, "defaultMode": .fileMode],
    "core.v1.SecretVolumeSource": ["secretName": .present, "defaultMode": .fileMode],
    "core.v1.DownwardAPIVolumeSource core.v1.ProjectedVolumeSource": ["defaultMode": .fileMode],
    "core.v1.DownwardAPIVolumeFile": ["path": .relativePath, "mode": .fileMode],
    "core.v1.KeyToPath": ["path": .relativePath, "mode": .fileMode],
    "core.v1.SecretProjection core.v1.ConfigMapProjection": ["name": .present],
    "core.v1.HostPathVolumeSource": ["path": .plainPath],
    "core.v1.LocalVolumeSource": ["path": .plainPath],
    "core.v1.NFSVolumeSource": ["path": .absolutePath],
    "core.v1.AzureDiskVolumeSource": ["diskURI": .custom],
    // Nodes, services and networks.
    "core.v1.Taint": ["key": .qualifiedName, "effect": taintEffects],
    "core.v1.ServicePort": [
      "port": .port, "targetPort": .portOrName, "name": .label,
    ],
    "core.v1.ServiceSpec": [
      "trafficDistribution": .oneOf(["PreferClose", "PreferSameZone", "PreferSameNode"])
    ],
    "core.v1.EndpointPort": ["port": .port],
    "core.v1.EndpointAddress": ["ip": .custom],
    "core.v1.LimitRangeItem": ["type": .custom],
    "discovery.v1.EndpointPort": ["port": .within(1, 65_535), "name": .custom],
    "networking.v1.HTTPIngressRuleValue": ["paths": .filledList],
    "networking.v1.IngressServiceBackend": ["name": .label],
    "networking.v1.IngressClassSpec": ["controller": .present],
    "networking.v1.IngressClassParametersReference": ["scope": .oneOf(["Cluster", "Namespace"])],
    "networking.v1.NetworkPolicySpec": ["policyTypes": .eachOf(["Ingress", "Egress"])],
    // Policies and access.
    "autoscaling.v2.HPAScalingRules": ["stabilizationWindowSeconds": .custom],
    "autoscaling.v2.HPAScalingPolicy": ["value": .positive, "periodSeconds": .within(1, 1800)],
    "policy.v1.PodDisruptionBudgetSpec": [
      "minAvailable": .countOrPart, "maxUnavailable": .countOrPart,
    ],
    "rbac.v1.RoleRef": ["kind": .custom],
    "rbac.v1.Subject": ["kind": .custom],
    "storage.v1.StorageClass": ["reclaimPolicy": .oneOf(["Delete", "Retain"])],
    "storage.v1.CSIStorageCapacity": ["storageClassName": .alwaysSubdomain],
    "storage.v1.TokenRequest": ["audience": .custom],
    "scheduling.v1.PriorityClass": [
      "preemptionPolicy": .oneOf(["PreemptLowerPriority", "Never"])
    ],
    "node.v1.RuntimeClass": ["handler": .label],
    "flowcontrol.v1.LimitResponse": ["type": .alwaysOneOf(["Queue", "Reject"])],
    "flowcontrol.v1.PriorityLevelConfigurationSpec": ["type": .alwaysOneOf(["Exempt", "Limited"])],
    "admissionregistration.v1.ValidatingWebhook admissionregistration.v1.MutatingWebhook": [
      "name": .custom, "sideEffects": .custom, "timeoutSeconds": .custom,
    ],
    "resource.v1.ResourcePool": ["resourceSliceCount": .positive, "generation": .nonNegative],
    "apiextensions.v1.CustomResourceDefinitionSpec": ["scope": .oneOf(["Cluster", "Namespaced"])],
    "apiextensions.v1.CustomResourceDefinitionNames": [
      "singular": .present, "listKind": .present,
    ],
    "apiextensions.v1.CustomResourceConversion": ["strategy": .oneOf(["None", "Webhook"])],
  ]

  private static let taintEffects = FieldRule.oneOf([
    "NoSchedule", "PreferNoSchedule", "NoExecute",
  ])
  private static let hostPort = FieldRule.within(0, 65_535)
  /// A user or a group of a system.
  private static let identity = FieldRule.within(0, 2_147_483_647)
}
