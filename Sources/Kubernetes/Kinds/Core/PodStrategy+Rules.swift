internal import APIMachinery
internal import Documents

extension PodStrategy {
  var fieldRules: FieldRules {
    [
      "core.v1.PodSpec": [
        "nodeSelector": .labels, "activeDeadlineSeconds": .within(1, 2_147_483_647),
        "terminationGracePeriodSeconds": .nonNegative, "hostname": .label, "subdomain": .label,
        "serviceAccountName": .subdomain, "nodeName": .subdomain, "priorityClassName": .subdomain,
        "runtimeClassName": .subdomain, "containers": .nonEmptyList, "overhead": .quantities,
        "restartPolicy": .oneOf(["Always", "OnFailure", "Never"]),
        "dnsPolicy": .oneOf(["ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"]),
      ],
      "core.v1.PodOS": ["name": .custom],
      "core.v1.PodReadinessGate core.v1.PodSchedulingGate": [
        "conditionType": .qualifiedName, "name": .qualifiedName,
      ],
      "core.v1.Container core.v1.EphemeralContainer": ["name": .label],
      "core.v1.ContainerPort": [
        "containerPort": .presentPort, "name": .portName, "hostPort": .hostPort,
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
      "core.v1.ExecAction": ["command": .nonEmptyList],
      "core.v1.HTTPGetAction core.v1.TCPSocketAction": ["port": .portOrName],
      "core.v1.GRPCAction": ["port": .port],
      "core.v1.HTTPHeader core.v1.Sysctl": ["value": .custom],
      "core.v1.Probe": [
        "initialDelaySeconds": .nonNegative, "timeoutSeconds": .nonNegative,
        "periodSeconds": .nonNegative, "successThreshold": .nonNegative,
        "failureThreshold": .nonNegative, "terminationGracePeriodSeconds": .within(1, .max),
      ],
      "core.v1.SecurityContext core.v1.PodSecurityContext": [
        "runAsUser": .unixID, "runAsGroup": .unixID, "fsGroup": .unixID,
        "seLinuxChangePolicy": .oneOf(["Recursive"]),
      ],
      "core.v1.HostAlias core.v1.HostIP": ["ip": .address],
      "core.v1.Toleration": ["operator": .custom, "effect": .taintEffects],
      "core.v1.TopologySpreadConstraint": [
        "maxSkew": .positive, "whenUnsatisfiable": .oneOf(["DoNotSchedule", "ScheduleAnyway"]),
        "minDomains": .within(1, .max),
      ],
      "core.v1.PodAffinityTerm": ["topologyKey": .topologyKey],
      "core.v1.PreferredSchedulingTerm core.v1.WeightedPodAffinityTerm": ["weight": .weight],
      "core.v1.Volume": ["name": .label],
      "core.v1.ConfigMapVolumeSource": ["name": .present, "defaultMode": .fileMode],
      "core.v1.SecretVolumeSource": ["secretName": .present, "defaultMode": .fileMode],
      "core.v1.DownwardAPIVolumeSource core.v1.ProjectedVolumeSource": ["defaultMode": .fileMode],
      "core.v1.DownwardAPIVolumeFile": ["path": .relativePath, "mode": .fileMode],
      "core.v1.KeyToPath": ["path": .relativePath, "mode": .fileMode],
      "core.v1.SecretProjection core.v1.ConfigMapProjection": ["name": .present],
    ]
  }

  var typeRules: TypeChecks {
    [
      "core.v1.NodeSelector": { $0.checkNodeSelector($1) },
      "core.v1.NodeSelectorTerm": { $0.checkNodeSelectorTerm($1) },
      "core.v1.PodAffinityTerm": { $0.checkAffinityTerm($1) },
      "core.v1.Toleration": { $0.checkToleration($1) },
      "core.v1.PodSpec": { $0.checkPod($1) },
      "core.v1.Container": { $0.checkContainer($1) },
      "core.v1.EnvVar": { $0.checkEnvVar($1) },
      "core.v1.EnvFromSource": { $0.checkEnvFrom($1) },
      "core.v1.ObjectFieldSelector": { $0.checkFieldReference($1) },
      "core.v1.Probe": { $0.checkProbe($1) },
      "core.v1.LifecycleHandler": {
        $0.checkHandler($1, ["exec", "httpGet", "tcpSocket", "sleep"])
      },
      "core.v1.SecurityContext": { $0.checkSecurityContext($1) },
      "core.v1.SeccompProfile": { $0.checkProfile($1, "seccomp") },
      "core.v1.AppArmorProfile": { $0.checkProfile($1, "AppArmor") },
      "core.v1.ResourceRequirements": { $0.checkResources($1) },
      "core.v1.Volume": { $0.checkVolumeSource($1) },
      "core.v1.DownwardAPIVolumeFile": { $0.checkDownwardFile($1) },
      "core.v1.VolumeProjection": { $0.checkProjection($1) },
    ]
  }
}

extension FieldRule {
  static let taintEffects = oneOf(["NoSchedule", "PreferNoSchedule", "NoExecute"])
  fileprivate static let hostPort = within(0, 65_535)
  fileprivate static let unixID = within(0, 2_147_483_647)
}
