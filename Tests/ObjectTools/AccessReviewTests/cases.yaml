# What a cluster has, besides the default roles:
#   objects   manifests, or lists of them
#   grants    "USER [NAMESPACE]": the rules of a role, each as "VERBS RESOURCES [GROUP|core [NAMES]]"
#   bindings  "SUBJECT CLUSTERROLE [NAMESPACE]", where a subject is USER, group/NAME or sa/NAMESPACE/NAME
#   etcd      USER: "read|write KEY". A key that ends with a slash is a prefix
# What the review must say:
#   chains    the techniques of every escalation
#   findings  all other findings, and `incomplete` if the input is ambiguous
#   who       "VERB RESOURCE[/NAME] NAMESPACE|* [indirect]": the users, and how they have the right
#   rights    the rows of the user ann
#   summary   how the first lines about a `change` of objects, grants or bindings begin
shared:
- &baseline {pod-security.kubernetes.io/enforce: baseline}
- &confined {apiVersion: v1, kind: Namespace, metadata: {name: default, labels: *baseline}}
- &selector {matchLabels: {a: b}}
- &plain {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}
- &asAccount {metadata: {labels: {a: b}}, spec: {serviceAccountName: s, containers: [{name: c, image: i}]}}
- &privileged {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i, securityContext: {privileged: true}}]}}
- &plainWeb {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: default}, spec: {selector: *selector, template: *plain}}
- &web {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: default}, spec: {selector: *selector, template: *asAccount}}
- &account {apiVersion: v1, kind: ServiceAccount, metadata: {name: s}}
- &token {apiVersion: v1, kind: Secret, type: kubernetes.io/service-account-token, metadata: {name: t, namespace: default, annotations: {kubernetes.io/service-account.name: s}}}
- &strong sa/default/s cluster-admin
- &allAccounts group/system:serviceaccounts:default cluster-admin
- &cd
  - {apiVersion: v1, kind: Namespace, metadata: {name: cd, labels: *baseline}}
  - {apiVersion: v1, kind: ServiceAccount, metadata: {name: deployer, namespace: cd}}
- &deployer sa/cd/deployer cluster-admin

cases:
- name: a new cluster
  objects: [*account]
  chains: []
  findings: []

- name: each technique, and what lacks one part of it
  objects: [*confined, *cd, *account, *token, *web]
  bindings: [*strong]
  grants:
    approver: ["create,get certificatesigningrequests certificates.k8s.io", "update certificatesigningrequests/approval certificates.k8s.io", "approve signers certificates.k8s.io kubernetes.io/kube-apiserver-client"]
    binder: [create clusterrolebindings rbac.authorization.k8s.io, bind clusterroles rbac.authorization.k8s.io cluster-admin]
    debugger default: create pods/exec
    escalator: escalate,patch clusterroles rbac.authorization.k8s.io escalator
    impersonator: [impersonate users core x, impersonate groups]
    indirect: impersonate users core minter
    minter default: create serviceaccounts/token core s
    prober: create nodes/proxy
    reader default: get secrets core t
    runner default: create pods
    tenant default: [create rolebindings rbac.authorization.k8s.io, bind clusterroles rbac.authorization.k8s.io]
    writer default: create,get secrets
    no-bind: [create clusterrolebindings rbac.authorization.k8s.io, bind clusterroles rbac.authorization.k8s.io view]
    no-role: escalate,patch clusterroles rbac.authorization.k8s.io view
    no-signer: ["create,get certificatesigningrequests certificates.k8s.io", "update certificatesigningrequests/approval certificates.k8s.io"]
    no-user: impersonate groups
    elsewhere cd: create,get pods,secrets,serviceaccounts/token,pods/exec
  chains:
  - "User approver: csr admin"
  - "User binder: bind"
  - "User debugger: exec admin"
  - "User escalator: escalate"
  - "User impersonator: impersonate admin"
  - "User indirect: impersonate token admin"
  - "User minter: token admin"
  - "User prober: node-proxy admin"
  - "User reader: secret admin"
  - "User runner: pod admin"
  - "User tenant: bind impersonate admin"
  - "User writer: secret admin"

- name: chains that combine rights
  objects: [*confined, *cd]
  bindings: [*deployer, feeder view]
  grants:
    grantor: [create rolebindings rbac.authorization.k8s.io, "bind clusterroles rbac.authorization.k8s.io admin,edit,view"]
    feeder: create,escalate clusterroles rbac.authorization.k8s.io
    # Two identities each have one of the two rights that a request needs.
    half: [create clusterrolebindings rbac.authorization.k8s.io, impersonate users core other-half]
    other-half: bind clusterroles rbac.authorization.k8s.io
    # An impersonated user cannot impersonate.
    first: impersonate users core second
    second: impersonate serviceaccounts
    limited cd: ["impersonate:serviceaccount serviceaccounts authentication.k8s.io", "impersonate-on:serviceaccount:create serviceaccounts/token"]
    harmless cd: ["impersonate:serviceaccount serviceaccounts authentication.k8s.io", "impersonate-on:serviceaccount:get serviceaccounts/token"]
  chains:
  - "User feeder: aggregate"
  - "User grantor: bind impersonate admin"
  - "User half: impersonate delegate bind"
  - "User limited: impersonate token admin"
  - "User second: impersonate admin"

- name: rare ways to an account
  objects: [*confined, *web, {apiVersion: v1, kind: Pod, metadata: {name: old}, spec: {containers: [{name: c, image: i}]}}]
  bindings: [*strong]
  grants:
    evictor default: create,patch pods,pods/eviction core old
    founder default: ["create,patch,escalate,bind roles rbac.authorization.k8s.io new", create rolebindings rbac.authorization.k8s.io]
    proxy: ["impersonate:arbitrary-node nodes authentication.k8s.io", "impersonate-on:arbitrary-node:create serviceaccounts/token"]
    harmless: ["impersonate:arbitrary-node nodes authentication.k8s.io", "impersonate-on:arbitrary-node:get pods"]
  chains: ["User evictor: pod admin", "User founder: bind escalate token admin", "User proxy: impersonate admin"]

- name: bootstrap tokens
  bindings: [group/system:bootstrappers:workers cluster-admin]
  grants:
    reader kube-system: list secrets
    writer kube-system: update secrets core bootstrap-token-abcdef
    harmless kube-system: get secrets core other
  chains: ["User reader: secret admin", "User writer: secret admin"]

- name: a pod escapes from a namespace without Pod Security
  objects: [*cd]
  grants: {ann default: create pods, bob cd: create pods}
  chains: ["User ann: escape node"]

- name: rules that name the pods of a workload
  objects: [{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {selector: *selector, template: *privileged}}]
  grants: {ann default: create pods/exec core db-0, bob default: create pods/exec core web-0}
  chains: ["User ann: exec node"]

- name: a workload in an undeclared namespace
  objects: [{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent, namespace: monitoring}, spec: {selector: *selector, template: *privileged}}]
  grants: {ann: create pods/exec, bob: get pods/exec, eve: get pods/log}
  chains: ["User ann: exec node", "User bob: exec node"]

- name: only some capabilities open the node
  objects:
  - {apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: c, image: i, securityContext: {capabilities: {add: [SYS_MODULE]}}}]}}
  - {apiVersion: v1, kind: Pod, metadata: {name: b}, spec: {containers: [{name: c, image: i, securityContext: {capabilities: {add: [NET_BIND_SERVICE]}}}]}}
  grants: {ann default: create pods/exec core a, bob default: create pods/exec core b}
  chains: ["User ann: exec node"]

- name: a Deployment implies ReplicaSets
  objects: [*plainWeb]
  grants: {ann default: patch replicasets apps}
  chains: ["User ann: escape node"]

- name: a workload implies its account, which is still reported as missing
  objects: [*confined, *web]
  bindings: [*strong]
  grants: {ann default: create pods}
  chains: ["User ann: pod admin"]
  findings: ["missing-account: ClusterRoleBinding b0"]

- name: pods, tokens and rules imply the accounts of a group
  objects: [*confined, *web, *token]
  bindings: [*allAccounts]
  grants: {ann default: create pods/exec, bob default: get secrets core t, eve default: impersonate serviceaccounts core other}
  chains: ["User ann: exec admin", "User bob: secret admin", "User eve: impersonate admin"]

- name: both manifests of one workload count
  objects: [*confined, *web, *plainWeb]
  bindings: [*strong]
  grants: {ann default: create pods/exec}
  chains: ["User ann: exec admin"]

- name: two manifests of one namespace are ambiguous
  objects: [*confined, {apiVersion: v1, kind: Namespace, metadata: {name: default}}]
  findings: []
  incomplete: true

- name: manifests add to default roles
  objects:
  - {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: edit}}
  - {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: "system:aggregate-to-view"}, rules: [{apiGroups: [""], resources: [pods], verbs: [create]}]}
  bindings: [ann edit default, bob view default]
  chains: ["User ann: escape node", "User bob: escape node"]

- name: a role aggregates roles without labels
  objects:
  - {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: plain}, rules: [{apiGroups: [""], resources: [pods], verbs: [create]}]}
  - {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: all}, aggregationRule: {clusterRoleSelectors: [{matchExpressions: [{key: kubernetes.io/bootstrapping, operator: DoesNotExist}]}]}}
  bindings: [ann all default]
  chains: ["User ann: escape node"]

- name: the own rules of an aggregated role count
  objects:
  - {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: sum}, rules: [{apiGroups: [""], resources: [pods], verbs: ["*"]}], aggregationRule: {clusterRoleSelectors: [*selector]}}
  bindings: [ann sum]
  chains: ["User ann: escape node"]
  findings: ["wildcard: ClusterRole sum"]

- name: public, wildcard and dangling grants
  grants: {ann default: "* configmaps"}
  bindings: [group/system:authenticated view, group/system:unauthenticated view default, bob absent]
  findings: ["public: ClusterRoleBinding b0", "public: RoleBinding default/b1", "wildcard: Role default/ann-default", "missing-role: ClusterRoleBinding b2"]

- name: a cluster has nodes and a privileged pod, even if its manifests have none
  grants:
    monitoring: get nodes/proxy
    support: create pods/exec
    system kube-system: patch pods
    one-pod: create pods/exec core web-0
    tenant default: create pods/exec
    viewer: get pods,pods/log,nodes,nodes/metrics
  chains: ["User monitoring: node-proxy node", "User support: exec node", "User system: exec node"]

- name: etcd's users
  objects: [*confined, *cd]
  bindings: [*deployer]
  etcd:
    backup: read keelson.dev/maintenance/snapshot
    one-binding: write /registry/clusterrolebindings/x
    one-role: write /registry/clusterroles/system:basic-user
    pods: write /registry/pods/cd/
    reader: read /registry/secrets/cd/
    maps: write /registry/configmaps/
  chains: ["EtcdUser backup: etcd", "EtcdUser one-binding: etcd", "EtcdUser one-role: etcd escalate", "EtcdUser pods: etcd node"]
  who:
    read secrets/db cd: [backup etcd, reader etcd, root etcd]

- name: an etcd user reads a token
  objects: [*confined, *account, *token]
  bindings: [*strong]
  etcd: {reader: read /registry/secrets/default/}
  chains: ["EtcdUser reader: etcd secret admin"]

- name: direct and indirect readers
  objects: [*confined, *cd]
  bindings: [*deployer]
  grants:
    debugger default: create pods/exec
    far cd: create serviceaccounts/token
    getter default: get secrets
    lister default: list secrets
    patcher default: patch secrets
    runner default: create pods
  who:
    get secrets/db default: [getter RoleBinding]
    read secrets/db default: [getter RoleBinding, lister RoleBinding]
    read secrets *: [getter RoleBinding, lister RoleBinding]
    read secrets/db default indirect: [far indirect, getter RoleBinding, lister RoleBinding, patcher indirect, runner indirect]
    read secrets/db kube-public indirect: [far indirect]

- name: indirect results of workloads
  objects: [*confined]
  grants: {ann default: create deployments apps}
  who:
    create pods default indirect: [ann indirect]
    get configmaps/settings default indirect: [ann indirect]
    create services default indirect: []

- name: a RoleBinding gives no right to most cluster-scoped resources
  grants:
    ann default: ["get,list pods,nodes,namespaces", impersonate users, "bind,get clusterroles rbac.authorization.k8s.io"]
  rights: [get namespaces, "get,list pods", bind clusterroles.rbac.authorization.k8s.io]
  who:
    get nodes *: []

- name: a binding opens a way to cluster-admin
  objects: [*confined, *cd]
  bindings: [*deployer]
  change: {bindings: [ann edit cd]}
  summary: ["User ann can become cluster-admin: "]

- name: a binding opens Secrets
  objects: [*confined]
  change: {bindings: [ann edit default]}
  summary: [User ann can newly read secrets in default]

- name: a subject gains although its own bindings stay
  objects: [*confined]
  grants: {ann default: create pods}
  change: {bindings: [sa/default/new cluster-admin]}
  summary: [ServiceAccount default/new becomes cluster-admin, User ann can become cluster-admin]

- name: a planned token counts
  objects: [*confined, *account]
  bindings: [*strong]
  change: {objects: [*token], grants: {ann default: get secrets core t}}
  summary: [User ann can become cluster-admin]
