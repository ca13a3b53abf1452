extension FieldDescriptions {
  /// One line for each type, named by the end of its full name, and an indented line for each of its fields. Only kinds and
  /// widely used types have a description of their own. The fields of `*` are those of all kinds. Kubernetes' conformance tests
  /// match the first words for `apiVersion`, `metadata` and `creationTimestamp`.
  static let data = """
    * An object.
     apiVersion APIVersion defines the API group and version of the object, such as apps/v1.
     kind What the object is, such as Pod.
     metadata Standard object's metadata: its name, labels and annotations.
     spec The desired state of the object.
     status The current state of the object. Controllers write it.
    meta.v1.ObjectMeta
     annotations Notes for people and programs. Selectors do not use them.
     creationTimestamp CreationTimestamp is a timestamp that the server sets when it creates the object.
     deletionGracePeriodSeconds Seconds between the request to delete the object and its end.
     deletionTimestamp When the object will be gone. A delete request sets it.
     finalizers Programs with work to do before the object can be deleted. Each removes its own entry.
     generateName The beginning of the name. The server adds the rest, if there is no name.
     generation Counts the changes of the spec.
     labels Names and values by which objects are selected.
     managedFields Which program has set which fields. Server-side apply needs it.
     name The name, which no other object of the kind has in the namespace. It cannot be changed.
     namespace The namespace in which the object lies. It cannot be changed.
     ownerReferences Objects that this one belongs to. When all are gone, it is deleted, too.
     resourceVersion Changes with every write. An update that names an older one is refused.
     selfLink No longer used.
     uid Tells the object from all others, also from earlier ones of the same name.
    meta.v1.OwnerReference
     apiVersion The group and version of the owner.
     blockOwnerDeletion Whether an owner that is deleted in the foreground waits for this object.
     controller Whether the owner manages this object. One owner at most does.
     kind The kind of the owner.
     name The name of the owner.
     uid The uid of the owner.
    meta.v1.LabelSelector Selects objects by their labels. All conditions must be met.
     matchExpressions Conditions that labels have to meet.
     matchLabels Labels that the objects must have, with these values.
    meta.v1.LabelSelectorRequirement
     key The name of the label.
     operator How the label is compared with the values: In, NotIn, Exists or DoesNotExist.
     values The values for In and NotIn.
    core.v1.Pod Containers that run together on one node.
     metadata The name, labels and annotations of the pod.
     spec What is to run, and how.
     status The current state of the pod. The kubelet of its node writes it.
    core.v1.PodTemplateSpec The pods that are made from this object.
     metadata Labels and annotations of the pods.
     spec What is to run in the pods, and how.
    core.v1.PodSpec
     activeDeadlineSeconds Seconds after which the pod is stopped, and counts as failed.
     affinity Rules for the choice of the node: near or far from other pods, or on certain nodes.
     automountServiceAccountToken Whether containers get a token of the service account.
     containers The containers that run side by side. There has to be one at least.
     dnsConfig Name servers and search domains in addition to those of dnsPolicy.
     dnsPolicy Where the containers look up names.
     enableServiceLinks Whether containers get variables with the addresses of services.
     ephemeralContainers Containers that were added to the running pod, to look into it.
     hostAliases Names and addresses for the file /etc/hosts of the containers.
     hostIPC Whether the pod shares the node's interprocess communication.
     hostNetwork Whether the pod uses the node's network, with its address and ports.
     hostPID Whether the pod sees the processes of the node.
     hostUsers Whether users in the pod are the same as on the node.
     hostname The host name of the pod. By default it is the pod's name.
     imagePullSecrets Secrets with the passwords of registries from which images are pulled.
     initContainers Containers that run before the others, one after the other.
     nodeName The node on which the pod runs. The scheduler sets it.
     nodeSelector Labels that the node must have.
     os The operating system that the containers need.
     preemptionPolicy Whether pods of lower priority may have to make room for this one.
     priority The priority as a number, which comes from the priority class.
     priorityClassName The PriorityClass of the pod.
     readinessGates Further conditions that must be true before the pod counts as ready.
     resources Processor time and memory for the pod as a whole.
     restartPolicy Whether containers are started again when they have ended.
     runtimeClassName The RuntimeClass that says how containers are run.
     schedulerName The scheduler that chooses the node.
     schedulingGates The pod waits for a node until this list is empty.
     securityContext Users, groups and rights for all containers of the pod.
     serviceAccount An older name of serviceAccountName.
     serviceAccountName The ServiceAccount in whose name the pod uses the API.
     setHostnameAsFQDN Whether the host name includes the domain.
     shareProcessNamespace Whether the containers see one another's processes.
     subdomain The domain of the pod below that of its namespace.
     terminationGracePeriodSeconds Seconds that containers have to end before they are killed.
     tolerations Taints of nodes that do not keep the pod away.
     topologySpreadConstraints How the pods are spread over zones or nodes.
     volumes Storage that containers of the pod can mount.
    core.v1.PodStatus
     conditions What is true of the pod: whether it has a node, is initialized, and is ready.
     containerStatuses The state of each container.
     ephemeralContainerStatuses The state of each container that was added later.
     hostIP The address of the node.
     initContainerStatuses The state of each init container.
     message Why the pod is in this state, for people.
     phase Where the pod is in its life: Pending, Running, Succeeded, Failed or Unknown.
     podIP The address of the pod.
     podIPs The addresses of the pod, at most one for each IP version.
     qosClass How early the pod is stopped when its node runs out of memory.
     reason Why the pod is in this state, in one word.
     startTime When the node has taken the pod.
    core.v1.Container
     args Arguments of the program. By default they come from the image.
     command The program that runs. By default it is the image's own.
     env Environment variables.
     envFrom ConfigMaps and Secrets whose entries become environment variables.
     image The image, with its registry and its tag or digest.
     imagePullPolicy When the image is pulled: Always, IfNotPresent or Never.
     lifecycle What to do after the start and before the end.
     livenessProbe A check. If it fails, the container is started again.
     name The name of the container, which no other one in the pod has.
     ports Ports on which the container listens.
     readinessProbe A check. While it fails, services send nothing to the pod.
     resizePolicy Whether the container restarts when its resources change.
     resources Processor time and memory that the container needs, and may have.
     restartPolicy Whether this container is started again when it has ended.
     securityContext The user, groups and rights of the container.
     startupProbe A check. The other checks begin when it has succeeded.
     stdin Whether the standard input stays open.
     stdinOnce Whether the standard input is closed when the first client has gone.
     terminationMessagePath The file in which the program can say why it ends.
     terminationMessagePolicy Whether the end of the log is used if there is no such file.
     tty Whether the container gets a terminal.
     volumeDevices Volumes that the container uses as block devices.
     volumeMounts Where volumes of the pod appear in the container.
     workingDir The directory in which the program starts.
    core.v1.ContainerPort
     containerPort The number of the port.
     hostIP The node's address on which hostPort is open.
     hostPort A port of the node that leads to this one.
     name A name by which services can refer to the port.
     protocol TCP, UDP or SCTP.
    core.v1.EnvVar
     name The name of the variable.
     value The value. $(NAME) stands for a variable that was set before.
     valueFrom Where the value comes from, if it is not written here.
    core.v1.EnvVarSource
     configMapKeyRef An entry of a ConfigMap.
     fieldRef A field of the pod itself, such as metadata.name.
     fileKeyRef An entry of a file in a volume.
     resourceFieldRef A limit or a request of a container.
     secretKeyRef An entry of a Secret.
    core.v1.EnvFromSource
     configMapRef The ConfigMap with the entries.
     prefix What the names of the variables begin with.
     secretRef The Secret with the entries.
    core.v1.ConfigMapKeySelector
     key The name of the entry.
     name The name of the ConfigMap.
     optional Whether the pod starts although the entry is missing.
    core.v1.SecretKeySelector
     key The name of the entry.
     name The name of the Secret.
     optional Whether the pod starts although the entry is missing.
    core.v1.LocalObjectReference An object in the same namespace.
     name The name of the object.
    core.v1.Volume
     configMap The entries of a ConfigMap, as files.
     csi Storage of a CSI driver, for this pod alone.
     downwardAPI Fields of the pod itself, as files.
     emptyDir An empty directory, which is deleted with the pod.
     ephemeral A PersistentVolumeClaim that is made for the pod, and deleted with it.
     hostPath A file or directory of the node.
     image The content of an image.
     name The name by which containers mount the volume.
     nfs A directory of an NFS server.
     persistentVolumeClaim A PersistentVolumeClaim of the namespace.
     projected Several sources in one directory.
     secret The entries of a Secret, as files.
    core.v1.VolumeMount
     mountPath The path in the container.
     mountPropagation Whether the node and the container see what the other one mounts there.
     name The name of the volume.
     readOnly Whether the container can only read it.
     recursiveReadOnly Whether this also applies to mounts inside the volume.
     subPath A path inside the volume that is mounted instead of all of it.
     subPathExpr The same as subPath, with environment variables as $(NAME).
    core.v1.ConfigMapVolumeSource
     defaultMode The permissions of the files.
     items The entries that become files, and their paths. By default all do.
     name The name of the ConfigMap.
     optional Whether the pod starts although the ConfigMap is missing.
    core.v1.SecretVolumeSource
     defaultMode The permissions of the files.
     items The entries that become files, and their paths. By default all do.
     optional Whether the pod starts although the Secret is missing.
     secretName The name of the Secret.
    core.v1.EmptyDirVolumeSource
     medium Where it lies: on the node's disk by default, or in Memory.
     sizeLimit The most that it may hold.
    core.v1.PersistentVolumeClaimVolumeSource
     claimName The name of the claim.
     readOnly Whether containers can only read it.
    core.v1.ResourceRequirements
     claims Entries of the pod's resourceClaims that the container uses.
     limits The most that may be used.
     requests What the scheduler reserves on the node. By default the same as the limits.
    core.v1.Probe
     exec A command in the container. It succeeds with the exit code 0.
     failureThreshold Failures in a row after which the check counts as failed.
     grpc A call of the gRPC health service.
     httpGet An HTTP request. It succeeds with a status from 200 to 399.
     initialDelaySeconds Seconds between the start of the container and the first check.
     periodSeconds Seconds between two checks.
     successThreshold Successes in a row after which the check counts as passed again.
     tcpSocket A connection to a port.
     terminationGracePeriodSeconds Seconds that the container has to end when the check has failed.
     timeoutSeconds Seconds after which a check without a response has failed.
    core.v1.HTTPGetAction
     host The host. By default it is the address of the pod.
     httpHeaders Header fields of the request.
     path The path of the request.
     port The number or the name of the port.
     scheme HTTP or HTTPS.
    core.v1.TCPSocketAction
     host The host. By default it is the address of the pod.
     port The number or the name of the port.
    core.v1.ExecAction
     command The program and its arguments. No shell reads them.
    core.v1.SecurityContext
     allowPrivilegeEscalation Whether a process may get more rights than the one that started it.
     appArmorProfile The AppArmor profile.
     capabilities Capabilities of Linux that are added or taken away.
     privileged Whether the container has all rights on the node.
     procMount How /proc is mounted.
     readOnlyRootFilesystem Whether the container can write only to its volumes.
     runAsGroup The number of the group as which the program runs.
     runAsNonRoot Whether the container is refused if it would run as root.
     runAsUser The number of the user as whom the program runs.
     seLinuxOptions The SELinux context.
     seccompProfile Which system calls are allowed.
     windowsOptions Settings for containers on Windows.
    core.v1.PodSecurityContext
     appArmorProfile The AppArmor profile.
     fsGroup A group that owns the volumes, and to which the containers belong.
     fsGroupChangePolicy When the owners of files in the volumes are changed.
     runAsGroup The number of the group as which the programs run.
     runAsNonRoot Whether containers are refused that would run as root.
     runAsUser The number of the user as whom the programs run.
     seLinuxOptions The SELinux context.
     seccompProfile Which system calls are allowed.
     supplementalGroups Further groups to which the containers belong.
     sysctls Settings of the kernel for the pod.
     windowsOptions Settings for containers on Windows.
    core.v1.Toleration
     effect The effect of the taint. If it is missing, every effect matches.
     key The name of the taint. If it is missing, every taint matches.
     operator How the taint's value is compared with this one.
     tolerationSeconds Seconds for which the pod stays on a node with the effect NoExecute.
     value The value of the taint.
    core.v1.Service One address for a set of pods.
     metadata The name, labels and annotations of the service.
     spec Which pods the service leads to, and how it is reached.
     status The addresses of a load balancer, if there is one.
    core.v1.ServiceSpec
     allocateLoadBalancerNodePorts Whether a service of the type LoadBalancer gets node ports.
     clusterIP The address inside the cluster. None: clients get the addresses of the pods.
     clusterIPs The addresses inside the cluster, at most one for each IP version.
     externalIPs Further addresses at which nodes take traffic for the service.
     externalName The host that a service of the type ExternalName stands for.
     externalTrafficPolicy Whether traffic from outside stays on the node that has received it.
     healthCheckNodePort The port at which load balancers ask a node whether it has pods.
     internalTrafficPolicy Whether traffic from inside stays on its node.
     ipFamilies The IP versions of the service.
     ipFamilyPolicy Whether the service has one IP version, or two.
     loadBalancerClass Which load balancer is meant, if there are several.
     loadBalancerIP Most load balancers no longer use it.
     loadBalancerSourceRanges Addresses from which clients may use the load balancer.
     ports The ports of the service.
     publishNotReadyAddresses Whether clients also find pods that are not ready.
     selector Labels of the pods to which the service leads.
     sessionAffinity Whether a client always gets to the same pod.
     sessionAffinityConfig For how long a client gets to the same pod.
     trafficDistribution Which pods are preferred, such as those in the same zone.
     type ClusterIP, NodePort, LoadBalancer or ExternalName.
    core.v1.ServicePort
     appProtocol The protocol of the application, such as https.
     name The name of the port. It is needed if there are several.
     nodePort The port on every node, for the types NodePort and LoadBalancer.
     port The port at the service's address.
     protocol TCP, UDP or SCTP.
     targetPort The number or the name of the pods' port. By default it is the same as port.
    core.v1.ConfigMap Configuration that is not secret, as names with their values.
     binaryData Values that are no text, in base64.
     data The values.
     immutable Whether the values can no longer be changed.
     metadata The name, labels and annotations of the ConfigMap.
    core.v1.Secret Passwords, keys and other secrets, as names with their values.
     data The values in base64.
     immutable Whether the values can no longer be changed.
     metadata The name, labels and annotations of the Secret.
     stringData Values as plain text. The server moves them to data.
     type What the Secret is for. Some types need certain entries.
    core.v1.Namespace A part of the cluster in which names are unique.
     metadata The name, labels and annotations of the namespace.
     spec Programs with work to do before the namespace can be deleted.
     status Whether the namespace is Active or Terminating.
    core.v1.ServiceAccount A name under which programs in pods use the API.
     automountServiceAccountToken Whether pods get a token of the account.
     imagePullSecrets Secrets with the passwords of registries, for all pods of the account.
     metadata The name, labels and annotations of the account.
     secrets Secrets that pods of the account may use.
    apps.v1.Deployment Keeps a number of equal pods running, and replaces them step by step.
     metadata The name, labels and annotations of the Deployment.
     spec Which pods are to run, how many, and how they are replaced.
     status How many pods there are, and how far a change is.
    apps.v1.DeploymentSpec
     minReadySeconds Seconds for which a new pod must be ready before it counts as available.
     paused Whether changes of the template wait.
     progressDeadlineSeconds Seconds without progress after which a change counts as failed.
     replicas How many pods are to run.
     revisionHistoryLimit How many earlier versions are kept, to which you can go back.
     selector The labels by which the Deployment finds its pods. It cannot be changed.
     strategy How old pods are replaced by new ones.
     template The pods. A change of it replaces them.
    apps.v1.DeploymentStatus
     availableReplicas Pods that have been ready for long enough.
     collisionCount Counts names of ReplicaSets that were taken.
     conditions What is true of the Deployment: whether it is available, and makes progress.
     observedGeneration The generation of the object that the other numbers are about.
     readyReplicas Pods that are ready.
     replicas All pods of the Deployment.
     terminatingReplicas Pods that are about to end.
     unavailableReplicas Pods that are still missing.
     updatedReplicas Pods that were made from the present template.
    apps.v1.DeploymentStrategy
     rollingUpdate How many pods change at a time.
     type RollingUpdate replaces them step by step. Recreate first ends all old ones.
    apps.v1.RollingUpdateDeployment
     maxSurge How many pods there may be beyond replicas.
     maxUnavailable How many pods may be missing.
    rbac.v1.Role What may be done in a namespace. A RoleBinding says by whom.
     metadata The name, labels and annotations of the role.
     rules What may be done.
    rbac.v1.ClusterRole What may be done in all namespaces, and with objects that lie in none.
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
     nonResourceURLs Paths that are no objects, such as /metrics. Only ClusterRoles can allow them.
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
