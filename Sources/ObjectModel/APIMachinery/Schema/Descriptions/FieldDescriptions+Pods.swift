internal import KeelsonPrimitives

extension FieldDescriptions {
  static let pods = """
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
     ephemeralContainers Containers that were added to the running pod, for debugging.
     hostAliases Names and addresses for the file /etc/hosts of the containers.
     hostIPC Whether the pod shares the node's interprocess communication.
     hostNetwork Whether the pod uses the node's network, with its address and ports.
     hostPID Whether the pod sees the processes of the node.
     hostUsers Whether users in the pod are the same as on the node.
     hostname The host name of the pod. By default it is the pod's name.
     hostnameOverride The exact hostname that the pod sees, in place of one made from hostname and subdomain. It adds no DNS record.
     imagePullSecrets Secrets with registry credentials from which images are pulled.
     initContainers Containers that run before the others, one after the other.
     nodeName The node on which the pod runs. The scheduler sets it.
     nodeSelector Labels that the node must have.
     os The operating system that the containers need.
     overhead Resources that the runtime needs for the pod besides its containers. Admission copies them from the RuntimeClass.
     preemptionPolicy Whether pods of lower priority may have to make room for this one.
     priority The priority as a number, which comes from the priority class.
     priorityClassName The PriorityClass of the pod.
     readinessGates Further conditions that must be true before the pod counts as ready.
     resourceClaims ResourceClaims that must be allocated before the pod starts. Containers refer to them by name.
     resources CPU and memory for the pod as a whole.
     restartPolicy Whether containers are restarted when they exit.
     runtimeClassName The RuntimeClass that says how containers are run.
     schedulerName The scheduler that chooses the node.
     schedulingGates The pod waits for a node until this list is empty.
     schedulingGroup The group of pods that the scheduler places together with this one.
     securityContext Users, groups and privileges for all containers of the pod.
     serviceAccount An older name of serviceAccountName.
     serviceAccountName The ServiceAccount as which the pod uses the API.
     setHostnameAsFQDN Whether the host name includes the domain.
     shareProcessNamespace Whether the containers see one another's processes.
     subdomain The domain of the pod below that of its namespace.
     terminationGracePeriodSeconds Seconds that containers have to end before they are killed.
     tolerations Taints of nodes that do not keep the pod away.
     topologySpreadConstraints How the pods are spread over zones or nodes.
     volumes Storage that containers of the pod can mount.
    core.v1.Container,core.v1.EphemeralContainer
     args Arguments of the program. By default they come from the image.
     command The program that runs. By default it is the image's own.
     env Environment variables.
     envFrom ConfigMaps and Secrets whose entries become environment variables.
     image The image, with its registry and its tag or digest.
     imagePullPolicy When the image is pulled: Always, IfNotPresent or Never.
     lifecycle What to do after the start and before the end.
     livenessProbe A check. If it fails, the container is restarted.
     name The name of the container, which no other one in the pod has.
     ports Ports on which the container listens.
     readinessProbe A check. While it fails, services send nothing to the pod.
     resizePolicy Whether the container restarts when its resources change.
     resources CPU and memory that the container needs, and may have.
     restartPolicy Whether this container is restarted when it exits.
     restartPolicyRules Up to 20 rules that override restartPolicy for certain exit codes. The first match wins.
     securityContext The user, groups and privileges of the container.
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
     hostPort A port of the node that is forwarded to this one.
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
     allowPrivilegeEscalation Whether a process may get more privileges than the one that started it.
     appArmorProfile The AppArmor profile.
     capabilities Linux capabilities to add or drop.
     privileged Whether the container has all privileges on the node.
     procMount How /proc is mounted.
     readOnlyRootFilesystem Whether the container can write only to its volumes.
     runAsGroup The ID of the group as which the program runs.
     runAsNonRoot Whether the container is refused if it would run as root.
     runAsUser The ID of the user as whom the program runs.
     seLinuxOptions The SELinux context.
     seccompProfile Which system calls are allowed.
     windowsOptions Settings for containers on Windows.
    core.v1.PodSecurityContext
     appArmorProfile The AppArmor profile.
     fsGroup A group that owns the volumes, and to which the containers belong.
     fsGroupChangePolicy When the owners of files in the volumes are changed.
     runAsGroup The ID of the group as which the programs run.
     runAsNonRoot Whether containers are refused that would run as root.
     runAsUser The ID of the user as whom the programs run.
     seLinuxChangePolicy How volumes get the pod's SELinux label: MountOption, or Recursive to relabel every file.
     seLinuxOptions The SELinux context.
     seccompProfile Which system calls are allowed.
     supplementalGroups Further groups to which the containers belong.
     supplementalGroupsPolicy Whether the groups in the image's /etc/group count too: Merge (default) or Strict.
     sysctls Settings of the kernel for the pod.
     windowsOptions Settings for containers on Windows.
    core.v1.EphemeralContainer
     targetContainerName The container whose process and IPC namespaces this one joins.
    core.v1.ObjectFieldSelector
     apiVersion The API version to which fieldPath refers. Default: v1.
     fieldPath The field of the pod, such as metadata.name or metadata.labels['app'].
    core.v1.FileKeySelector
     key The variable to read from the file.
     optional Whether the container starts although the file or the variable is missing.
     path The path of the env file, relative to the volume.
     volumeName The emptyDir volume that contains the file.
    core.v1.ResourceFieldSelector
     containerName The container whose resources are read. Required in a volume.
     divisor The unit of the result, such as 1m or 1Mi. Default: 1.
     resource The request or limit, such as limits.cpu or requests.memory.
    core.v1.ConfigMapEnvSource,core.v1.ConfigMapProjection
     name The name of a ConfigMap in the pod's namespace.
     optional Whether the pod starts although the ConfigMap is missing.
    core.v1.SecretEnvSource,core.v1.SecretProjection
     name The name of a Secret in the pod's namespace.
     optional Whether the pod starts although the Secret is missing.
    core.v1.Lifecycle
     postStart Runs right after the container is created. If it fails, the container is killed.
     preStop Runs before the container gets its stop signal. Its time counts against the termination grace period.
     stopSignal The signal that stops the container, in place of the image's. It needs spec.os.name.
    core.v1.LifecycleHandler
     exec Runs a command in the container.
     httpGet Sends an HTTP GET request.
     sleep Waits for a fixed time.
     tcpSocket Deprecated. A hook that uses it fails.
    core.v1.HTTPHeader
     name The name of the header, in any case.
     value The value of the header.
    core.v1.SleepAction
     seconds How long to wait.
    core.v1.GRPCAction
     port The port of the gRPC health service.
     service The service name to send in the health check request.
    core.v1.ContainerResizePolicy
     resourceName The resource: cpu or memory.
     restartPolicy Whether resizing the resource restarts the container: NotRequired (default) or RestartContainer.
    core.v1.ResourceClaim
     name The name of an entry in the pod's resourceClaims.
     request The one request of the claim that the container gets. If empty, it gets all.
    core.v1.ContainerRestartRule
     action What happens on a match: Restart or RestartAllContainers.
     exitCodes The exit codes that match.
    core.v1.ContainerRestartRuleOnExitCodes
     operator Whether the exit code must be among the values: In or NotIn.
     values Up to 255 exit codes.
    core.v1.AppArmorProfile
     localhostProfile The name of a profile that is loaded on the node. Only for the type Localhost.
     type RuntimeDefault, Localhost or Unconfined.
    core.v1.Capabilities
     add Linux capabilities to grant besides the runtime's defaults, such as NET_ADMIN.
     drop Linux capabilities to remove, or ALL.
    core.v1.SELinuxOptions
     level The level part of the SELinux label, such as s0:c1,c2.
     role The role part of the SELinux label.
     type The type part of the SELinux label.
     user The user part of the SELinux label.
    core.v1.SeccompProfile
     localhostProfile The profile's path, relative to the kubelet's seccomp directory. Only for the type Localhost.
     type RuntimeDefault, Localhost or Unconfined.
    core.v1.WindowsSecurityContextOptions
     gmsaCredentialSpec The contents of the GMSA credential spec. The GMSA webhook fills it in.
     gmsaCredentialSpecName The name of the GMSA credential spec.
     hostProcess Whether the container runs directly on the host. All containers must agree, and the pod needs hostNetwork.
     runAsUserName The Windows user that runs the entrypoint. Default: the image's user.
    core.v1.VolumeDevice
     devicePath Where the block device appears in the container.
     name The pod's volume, which must be backed by a claim.
    core.v1.PodDNSConfig
     nameservers Up to three IP addresses of DNS servers, added to those of dnsPolicy.
     options Resolver options. They override those of dnsPolicy with the same name.
     searches Search domains, added to those of dnsPolicy.
    core.v1.PodDNSConfigOption
     name The option, such as ndots.
     value The option's value, if it takes one.
    core.v1.HostAlias
     hostnames The names that resolve to the address.
     ip The IP address of the entry in /etc/hosts.
    core.v1.PodOS
     name The operating system: linux or windows.
    core.v1.PodReadinessGate
     conditionType The type of a condition that must be True for the pod to be ready.
    core.v1.PodResourceClaim
     name The name by which containers refer to the claim.
     resourceClaimName An existing ResourceClaim in the pod's namespace. Excludes resourceClaimTemplateName.
     resourceClaimTemplateName A ResourceClaimTemplate from which a claim is created for this pod, and deleted with it.
    core.v1.Sysctl
     name The kernel parameter, such as net.ipv4.tcp_syncookies.
     value The value to set.
    """
}
