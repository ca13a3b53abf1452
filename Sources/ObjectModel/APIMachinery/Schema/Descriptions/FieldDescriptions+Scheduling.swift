internal import KeelsonPrimitives

extension FieldDescriptions {
  static let scheduling = """
    core.v1.Toleration
     effect The effect of the taint. If it is missing, every effect matches.
     key The name of the taint. If it is missing, every taint matches.
     operator How the taint's value is compared with this one.
     tolerationSeconds Seconds for which the pod stays on a node with the effect NoExecute.
     value The value of the taint.
    core.v1.Affinity
     nodeAffinity Restricts or ranks nodes by their labels.
     podAffinity Places the pod near certain other pods.
     podAntiAffinity Keeps the pod away from certain other pods.
    core.v1.NodeAffinity
     preferredDuringSchedulingIgnoredDuringExecution Weighted preferences. The scheduler favours the node with the highest sum.
     requiredDuringSchedulingIgnoredDuringExecution What a node must match. A running pod stays if the node's labels change.
    core.v1.PreferredSchedulingTerm
     preference The nodes that get the weight.
     weight The score of a matching node, from 1 to 100.
    core.v1.NodeSelectorTerm
     matchExpressions Requirements on the node's labels. All must hold.
     matchFields Requirements on the node's metadata.name. All must hold.
    core.v1.NodeSelectorRequirement
     key The label or field to test.
     operator In, NotIn, Exists, DoesNotExist, Gt or Lt.
     values The operands: at least one for In and NotIn, one integer for Gt and Lt, otherwise none.
    core.v1.NodeSelector
     nodeSelectorTerms Alternatives, of which a node must match at least one.
    core.v1.PodAffinity
     preferredDuringSchedulingIgnoredDuringExecution Weighted terms that raise the score of nodes near matching pods.
     requiredDuringSchedulingIgnoredDuringExecution Terms that each need a matching pod in the node's topology domain.
    core.v1.PodAntiAffinity
     preferredDuringSchedulingIgnoredDuringExecution Weighted terms that lower the score of nodes near matching pods.
     requiredDuringSchedulingIgnoredDuringExecution Terms that each forbid a matching pod in the node's topology domain.
    core.v1.WeightedPodAffinityTerm
     podAffinityTerm The pods and the topology that the weight is for.
     weight How much the term counts, from 1 to 100.
    core.v1.PodAffinityTerm
     labelSelector Selects the other pods. Without a selector, none match.
     matchLabelKeys Labels whose values the other pods must share with this one. They are merged into labelSelector on create.
     mismatchLabelKeys Labels whose values must differ from this pod's. They are merged into labelSelector on create.
     namespaceSelector Selects further namespaces to search. An empty selector means all.
     namespaces The namespaces to search. Without these and namespaceSelector, the pod's own.
     topologyKey The node label that defines a domain, such as topology.kubernetes.io/zone.
    core.v1.PodSchedulingGate
     name Identifies the gate for the controller that will remove it.
    core.v1.PodSchedulingGroup
     podGroupName The name of a PodGroup in the pod's namespace.
    core.v1.TopologySpreadConstraint
     labelSelector Selects the pods that are counted in each domain.
     matchLabelKeys Labels whose values the counted pods must share with this one, such as pod-template-hash.
     maxSkew How many more matching pods a domain may have than the emptiest one.
     minDomains With fewer eligible domains than this, the emptiest counts as zero. Only with DoNotSchedule.
     nodeAffinityPolicy Whether only nodes that match the pod's affinity and nodeSelector count: Honor (default) or Ignore.
     nodeTaintsPolicy Whether only nodes whose taints the pod tolerates count: Honor or Ignore (default).
     topologyKey The node label that defines a domain, such as topology.kubernetes.io/zone.
     whenUnsatisfiable What happens if the skew would be too large: DoNotSchedule or ScheduleAnyway.
    """
}
