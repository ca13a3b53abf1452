// Written by scripts/generate-views: do not edit.
// swift-format-ignore-file

public import Documents
public import Primitives

public struct ProfileType: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var localhost: Self { Self("Localhost") }
  public static var runtimeDefault: Self { Self("RuntimeDefault") }
  public static var unconfined: Self { Self("Unconfined") }
}

public struct AzureDiskVolumeSourceCachingMode: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var noneValue: Self { Self("None") }
  public static var readOnly: Self { Self("ReadOnly") }
  public static var readWrite: Self { Self("ReadWrite") }
}

public struct AzureDiskVolumeSourceKind: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var dedicated: Self { Self("Dedicated") }
  public static var managed: Self { Self("Managed") }
  public static var shared: Self { Self("Shared") }
}

public struct PullPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var always: Self { Self("Always") }
  public static var ifNotPresent: Self { Self("IfNotPresent") }
  public static var never: Self { Self("Never") }
}

public struct ContainerTerminationMessagePolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var fallbackToLogsOnError: Self { Self("FallbackToLogsOnError") }
  public static var file: Self { Self("File") }
}

public struct PortProtocol: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var sctp: Self { Self("SCTP") }
  public static var tcp: Self { Self("TCP") }
  public static var udp: Self { Self("UDP") }
}

public struct ContainerStopSignal: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var sigabrt: Self { Self("SIGABRT") }
  public static var sigalrm: Self { Self("SIGALRM") }
  public static var sigbus: Self { Self("SIGBUS") }
  public static var sigchld: Self { Self("SIGCHLD") }
  public static var sigcld: Self { Self("SIGCLD") }
  public static var sigcont: Self { Self("SIGCONT") }
  public static var sigfpe: Self { Self("SIGFPE") }
  public static var sighup: Self { Self("SIGHUP") }
  public static var sigill: Self { Self("SIGILL") }
  public static var sigint: Self { Self("SIGINT") }
  public static var sigio: Self { Self("SIGIO") }
  public static var sigiot: Self { Self("SIGIOT") }
  public static var sigkill: Self { Self("SIGKILL") }
  public static var sigpipe: Self { Self("SIGPIPE") }
  public static var sigpoll: Self { Self("SIGPOLL") }
  public static var sigprof: Self { Self("SIGPROF") }
  public static var sigpwr: Self { Self("SIGPWR") }
  public static var sigquit: Self { Self("SIGQUIT") }
  public static var sigrtmax: Self { Self("SIGRTMAX") }
  public static var sigrtmax1: Self { Self("SIGRTMAX-1") }
  public static var sigrtmax10: Self { Self("SIGRTMAX-10") }
  public static var sigrtmax11: Self { Self("SIGRTMAX-11") }
  public static var sigrtmax12: Self { Self("SIGRTMAX-12") }
  public static var sigrtmax13: Self { Self("SIGRTMAX-13") }
  public static var sigrtmax14: Self { Self("SIGRTMAX-14") }
  public static var sigrtmax2: Self { Self("SIGRTMAX-2") }
  public static var sigrtmax3: Self { Self("SIGRTMAX-3") }
  public static var sigrtmax4: Self { Self("SIGRTMAX-4") }
  public static var sigrtmax5: Self { Self("SIGRTMAX-5") }
  public static var sigrtmax6: Self { Self("SIGRTMAX-6") }
  public static var sigrtmax7: Self { Self("SIGRTMAX-7") }
  public static var sigrtmax8: Self { Self("SIGRTMAX-8") }
  public static var sigrtmax9: Self { Self("SIGRTMAX-9") }
  public static var sigrtmin: Self { Self("SIGRTMIN") }
  public static var sigrtmin1: Self { Self("SIGRTMIN+1") }
  public static var sigrtmin10: Self { Self("SIGRTMIN+10") }
  public static var sigrtmin11: Self { Self("SIGRTMIN+11") }
  public static var sigrtmin12: Self { Self("SIGRTMIN+12") }
  public static var sigrtmin13: Self { Self("SIGRTMIN+13") }
  public static var sigrtmin14: Self { Self("SIGRTMIN+14") }
  public static var sigrtmin15: Self { Self("SIGRTMIN+15") }
  public static var sigrtmin2: Self { Self("SIGRTMIN+2") }
  public static var sigrtmin3: Self { Self("SIGRTMIN+3") }
  public static var sigrtmin4: Self { Self("SIGRTMIN+4") }
  public static var sigrtmin5: Self { Self("SIGRTMIN+5") }
  public static var sigrtmin6: Self { Self("SIGRTMIN+6") }
  public static var sigrtmin7: Self { Self("SIGRTMIN+7") }
  public static var sigrtmin8: Self { Self("SIGRTMIN+8") }
  public static var sigrtmin9: Self { Self("SIGRTMIN+9") }
  public static var sigsegv: Self { Self("SIGSEGV") }
  public static var sigstkflt: Self { Self("SIGSTKFLT") }
  public static var sigstop: Self { Self("SIGSTOP") }
  public static var sigsys: Self { Self("SIGSYS") }
  public static var sigterm: Self { Self("SIGTERM") }
  public static var sigtrap: Self { Self("SIGTRAP") }
  public static var sigtstp: Self { Self("SIGTSTP") }
  public static var sigttin: Self { Self("SIGTTIN") }
  public static var sigttou: Self { Self("SIGTTOU") }
  public static var sigurg: Self { Self("SIGURG") }
  public static var sigusr1: Self { Self("SIGUSR1") }
  public static var sigusr2: Self { Self("SIGUSR2") }
  public static var sigvtalrm: Self { Self("SIGVTALRM") }
  public static var sigwinch: Self { Self("SIGWINCH") }
  public static var sigxcpu: Self { Self("SIGXCPU") }
  public static var sigxfsz: Self { Self("SIGXFSZ") }
}

public struct HTTPGetActionScheme: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var http: Self { Self("HTTP") }
  public static var https: Self { Self("HTTPS") }
}

public struct HostPathVolumeSourceType: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var unset: Self { Self("") }
  public static var blockDevice: Self { Self("BlockDevice") }
  public static var charDevice: Self { Self("CharDevice") }
  public static var directory: Self { Self("Directory") }
  public static var directoryOrCreate: Self { Self("DirectoryOrCreate") }
  public static var file: Self { Self("File") }
  public static var fileOrCreate: Self { Self("FileOrCreate") }
  public static var socket: Self { Self("Socket") }
}

public struct ModifyVolumeState: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var inProgress: Self { Self("InProgress") }
  public static var infeasible: Self { Self("Infeasible") }
  public static var pending: Self { Self("Pending") }
}

public struct NamespacePhase: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var active: Self { Self("Active") }
  public static var terminating: Self { Self("Terminating") }
}

public struct NodeSelectorRequirementOperator: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var doesNotExist: Self { Self("DoesNotExist") }
  public static var exists: Self { Self("Exists") }
  public static var gt: Self { Self("Gt") }
  public static var `in`: Self { Self("In") }
  public static var lt: Self { Self("Lt") }
  public static var notIn: Self { Self("NotIn") }
}

public struct NodePhase: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var pending: Self { Self("Pending") }
  public static var running: Self { Self("Running") }
  public static var terminated: Self { Self("Terminated") }
}

public struct VolumeMode: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var block: Self { Self("Block") }
  public static var filesystem: Self { Self("Filesystem") }
}

public struct PersistentVolumeClaimPhase: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var bound: Self { Self("Bound") }
  public static var lost: Self { Self("Lost") }
  public static var pending: Self { Self("Pending") }
}

public struct ReclaimPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var delete: Self { Self("Delete") }
  public static var recycle: Self { Self("Recycle") }
  public static var retain: Self { Self("Retain") }
}

public struct PersistentVolumePhase: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var available: Self { Self("Available") }
  public static var bound: Self { Self("Bound") }
  public static var failed: Self { Self("Failed") }
  public static var pending: Self { Self("Pending") }
  public static var released: Self { Self("Released") }
}

public struct PodSecurityContextFsGroupChangePolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var always: Self { Self("Always") }
  public static var onRootMismatch: Self { Self("OnRootMismatch") }
}

public struct PodSecurityContextSupplementalGroupsPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var merge: Self { Self("Merge") }
  public static var strict: Self { Self("Strict") }
}

public struct PodDnsPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var clusterFirst: Self { Self("ClusterFirst") }
  public static var clusterFirstWithHostNet: Self { Self("ClusterFirstWithHostNet") }
  public static var `default`: Self { Self("Default") }
  public static var noneValue: Self { Self("None") }
}

public struct PodPreemptionPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var never: Self { Self("Never") }
  public static var preemptLowerPriority: Self { Self("PreemptLowerPriority") }
}

public struct PodRestartPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var always: Self { Self("Always") }
  public static var never: Self { Self("Never") }
  public static var onFailure: Self { Self("OnFailure") }
}

public struct PodPhase: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var failed: Self { Self("Failed") }
  public static var pending: Self { Self("Pending") }
  public static var running: Self { Self("Running") }
  public static var succeeded: Self { Self("Succeeded") }
  public static var unknown: Self { Self("Unknown") }
}

public struct PodQosClass: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var bestEffort: Self { Self("BestEffort") }
  public static var burstable: Self { Self("Burstable") }
  public static var guaranteed: Self { Self("Guaranteed") }
}

public struct ScopedResourceSelectorRequirementOperator: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var doesNotExist: Self { Self("DoesNotExist") }
  public static var exists: Self { Self("Exists") }
  public static var `in`: Self { Self("In") }
  public static var notIn: Self { Self("NotIn") }
}

public struct ScopedResourceSelectorRequirementScopeName: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var bestEffort: Self { Self("BestEffort") }
  public static var crossNamespacePodAffinity: Self { Self("CrossNamespacePodAffinity") }
  public static var notBestEffort: Self { Self("NotBestEffort") }
  public static var notTerminating: Self { Self("NotTerminating") }
  public static var priorityClass: Self { Self("PriorityClass") }
  public static var terminating: Self { Self("Terminating") }
  public static var volumeAttributesClass: Self { Self("VolumeAttributesClass") }
}

public struct SecurityContextProcMount: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var `default`: Self { Self("Default") }
  public static var unmasked: Self { Self("Unmasked") }
}

public struct TrafficPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var cluster: Self { Self("Cluster") }
  public static var local: Self { Self("Local") }
}

public struct ServiceIpFamilyPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var preferDualStack: Self { Self("PreferDualStack") }
  public static var requireDualStack: Self { Self("RequireDualStack") }
  public static var singleStack: Self { Self("SingleStack") }
}

public struct ServiceSessionAffinity: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var clientIP: Self { Self("ClientIP") }
  public static var noneValue: Self { Self("None") }
}

public struct ServiceType: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var clusterIP: Self { Self("ClusterIP") }
  public static var externalName: Self { Self("ExternalName") }
  public static var loadBalancer: Self { Self("LoadBalancer") }
  public static var nodePort: Self { Self("NodePort") }
}

public struct TaintEffect: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var noExecute: Self { Self("NoExecute") }
  public static var noSchedule: Self { Self("NoSchedule") }
  public static var preferNoSchedule: Self { Self("PreferNoSchedule") }
}

public struct TolerationOperator: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var equal: Self { Self("Equal") }
  public static var exists: Self { Self("Exists") }
  public static var gt: Self { Self("Gt") }
  public static var lt: Self { Self("Lt") }
}

public struct NodeInclusionPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var honor: Self { Self("Honor") }
  public static var ignore: Self { Self("Ignore") }
}

public struct TopologySpreadConstraintWhenUnsatisfiable: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var doNotSchedule: Self { Self("DoNotSchedule") }
  public static var scheduleAnyway: Self { Self("ScheduleAnyway") }
}

public struct VolumeMountMountPropagation: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var bidirectional: Self { Self("Bidirectional") }
  public static var hostToContainer: Self { Self("HostToContainer") }
  public static var noneValue: Self { Self("None") }
}

public struct MatchPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var equivalent: Self { Self("Equivalent") }
  public static var exact: Self { Self("Exact") }
}

public struct FailurePolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var fail: Self { Self("Fail") }
  public static var ignore: Self { Self("Ignore") }
}

public struct ReinvocationPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var ifNeeded: Self { Self("IfNeeded") }
  public static var never: Self { Self("Never") }
}

public struct SideEffectClass: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var noneValue: Self { Self("None") }
  public static var noneOnDryRun: Self { Self("NoneOnDryRun") }
  public static var some: Self { Self("Some") }
  public static var unknown: Self { Self("Unknown") }
}

public struct MutationPatchType: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var applyConfiguration: Self { Self("ApplyConfiguration") }
  public static var jsonPatch: Self { Self("JSONPatch") }
}

public struct RuleScope: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var all: Self { Self("*") }
  public static var cluster: Self { Self("Cluster") }
  public static var namespaced: Self { Self("Namespaced") }
}

public struct ValidationRuleReason: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var fieldValueDuplicate: Self { Self("FieldValueDuplicate") }
  public static var fieldValueForbidden: Self { Self("FieldValueForbidden") }
  public static var fieldValueInvalid: Self { Self("FieldValueInvalid") }
  public static var fieldValueRequired: Self { Self("FieldValueRequired") }
}

public struct UpdateStrategyType: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var onDelete: Self { Self("OnDelete") }
  public static var rollingUpdate: Self { Self("RollingUpdate") }
}

public struct DeploymentStrategyType: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var recreate: Self { Self("Recreate") }
  public static var rollingUpdate: Self { Self("RollingUpdate") }
}

public struct StatefulSetPodManagementPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var orderedReady: Self { Self("OrderedReady") }
  public static var parallel: Self { Self("Parallel") }
}

public struct CronJobConcurrencyPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var allow: Self { Self("Allow") }
  public static var forbid: Self { Self("Forbid") }
  public static var replace: Self { Self("Replace") }
}

public struct JobCompletionMode: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var indexed: Self { Self("Indexed") }
  public static var nonIndexed: Self { Self("NonIndexed") }
}

public struct JobPodReplacementPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var failed: Self { Self("Failed") }
  public static var terminatingOrFailed: Self { Self("TerminatingOrFailed") }
}

public struct PodFailurePolicyOnExitCodesRequirementOperator: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var `in`: Self { Self("In") }
  public static var notIn: Self { Self("NotIn") }
}

public struct PodFailurePolicyRuleAction: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var count: Self { Self("Count") }
  public static var failIndex: Self { Self("FailIndex") }
  public static var failJob: Self { Self("FailJob") }
  public static var ignore: Self { Self("Ignore") }
}

public struct EndpointSliceAddressType: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var fqdn: Self { Self("FQDN") }
  public static var ipv4: Self { Self("IPv4") }
  public static var ipv6: Self { Self("IPv6") }
}

public struct HTTPIngressPathPathType: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var exact: Self { Self("Exact") }
  public static var implementationSpecific: Self { Self("ImplementationSpecific") }
  public static var prefix: Self { Self("Prefix") }
}

public struct PodDisruptionBudgetUnhealthyPodEvictionPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var alwaysAllow: Self { Self("AlwaysAllow") }
  public static var ifHealthyBudget: Self { Self("IfHealthyBudget") }
}

public struct DeviceAllocationConfigurationSource: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var fromClaim: Self { Self("FromClaim") }
  public static var fromClass: Self { Self("FromClass") }
}

public struct DeviceAllocationMode: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var all: Self { Self("All") }
  public static var exactCount: Self { Self("ExactCount") }
}

public struct DeviceTaintEffect: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var noExecute: Self { Self("NoExecute") }
  public static var noSchedule: Self { Self("NoSchedule") }
  public static var noneValue: Self { Self("None") }
}

public struct DeviceTolerationOperator: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var equal: Self { Self("Equal") }
  public static var exists: Self { Self("Exists") }
}

public struct StorageClassVolumeBindingMode: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  public static var immediate: Self { Self("Immediate") }
  public static var waitForFirstConsumer: Self { Self("WaitForFirstConsumer") }
}
