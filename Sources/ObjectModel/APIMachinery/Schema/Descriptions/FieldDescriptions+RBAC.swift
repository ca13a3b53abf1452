internal import KeelsonPrimitives

extension FieldDescriptions {
  static let rbac = """
    rbac.v1.Role What may be done in a namespace. A RoleBinding says by whom.
     metadata The name, labels and annotations of the role.
     rules What may be done.
    rbac.v1.ClusterRole What may be done in all namespaces, and with cluster-scoped objects.
     aggregationRule Takes the rules from other ClusterRoles.
     metadata The name, labels and annotations of the role.
     rules What may be done.
    rbac.v1.RoleBinding Gives users what a role allows, in one namespace.
     metadata The name, labels and annotations of the binding.
     roleRef The role. It cannot be changed.
     subjects Who gets it.
    rbac.v1.ClusterRoleBinding Gives users what a ClusterRole allows, in the whole cluster.
     metadata The name, labels and annotations of the binding.
     roleRef The ClusterRole. It cannot be changed.
     subjects Who gets it.
    rbac.v1.PolicyRule
     apiGroups The API groups of the resources. "" is the core group, and * is every group.
     nonResourceURLs Non-resource paths, such as /metrics. Only ClusterRoles can allow them.
     resourceNames The objects that are meant. If there are none, all are.
     resources The resources, such as pods or deployments/scale. * is every resource.
     verbs What may be done: get, list, watch, create, update, patch, delete. * is everything.
    rbac.v1.RoleRef
     apiGroup rbac.authorization.k8s.io.
     kind Role or ClusterRole.
     name The name of the role.
    rbac.v1.Subject
     apiGroup rbac.authorization.k8s.io for users and groups. ServiceAccounts have none.
     kind User, Group or ServiceAccount.
     name The name.
     namespace The namespace of a ServiceAccount.
    rbac.v1.AggregationRule
     clusterRoleSelectors Labels of the other ClusterRoles.
    """
}
