// Written by scripts/generate/views: do not edit.
// swift-format-ignore-file

public import KeelsonDocuments
public import KeelsonPrimitives

public struct ProfileType: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var localhost: Self { Self("Localhost") }
  @_alwaysEmitIntoClient public static var runtimeDefault: Self { Self("RuntimeDefault") }
  @_alwaysEmitIntoClient public static var unconfined: Self { Self("Unconfined") }
}

public struct AzureDiskVolumeSourceCachingMode: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var noneValue: Self { Self("None") }
  @_alwaysEmitIntoClient public static var readOnly: Self { Self("ReadOnly") }
  @_alwaysEmitIntoClient public static var readWrite: Self { Self("ReadWrite") }
}

public struct AzureDiskVolumeSourceKind: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var dedicated: Self { Self("Dedicated") }
  @_alwaysEmitIntoClient public static var managed: Self { Self("Managed") }
  @_alwaysEmitIntoClient public static var shared: Self { Self("Shared") }
}

public struct PullPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var always: Self { Self("Always") }
  @_alwaysEmitIntoClient public static var ifNotPresent: Self { Self("IfNotPresent") }
  @_alwaysEmitIntoClient public static var never: Self { Self("Never") }
}

public struct ContainerTerminationMessagePolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var fallbackToLogsOnError: Self { Self("FallbackToLogsOnError") }
  @_alwaysEmitIntoClient public static var file: Self { Self("File") }
}

public struct PortProtocol: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var sctp: Self { Self("SCTP") }
  @_alwaysEmitIntoClient public static var tcp: Self { Self("TCP") }
  @_alwaysEmitIntoClient public static var udp: Self { Self("UDP") }
}

public struct ContainerStopSignal: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var sigabrt: Self { Self("SIGABRT") }
  @_alwaysEmitIntoClient public static var sigalrm: Self { Self("SIGALRM") }
  @_alwaysEmitIntoClient public static var sigbus: Self { Self("SIGBUS") }
  @_alwaysEmitIntoClient public static var sigchld: Self { Self("SIGCHLD") }
  @_alwaysEmitIntoClient public static var sigcld: Self { Self("SIGCLD") }
  @_alwaysEmitIntoClient public static var sigcont: Self { Self("SIGCONT") }
  @_alwaysEmitIntoClient public static var sigfpe: Self { Self("SIGFPE") }
  @_alwaysEmitIntoClient public static var sighup: Self { Self("SIGHUP") }
  @_alwaysEmitIntoClient public static var sigill: Self { Self("SIGILL") }
  @_alwaysEmitIntoClient public static var sigint: Self { Self("SIGINT") }
  @_alwaysEmitIntoClient public static var sigio: Self { Self("SIGIO") }
  @_alwaysEmitIntoClient public static var sigiot: Self { Self("SIGIOT") }
  @_alwaysEmitIntoClient public static var sigkill: Self { Self("SIGKILL") }
  @_alwaysEmitIntoClient public static var sigpipe: Self { Self("SIGPIPE") }
  @_alwaysEmitIntoClient public static var sigpoll: Self { Self("SIGPOLL") }
  @_alwaysEmitIntoClient public static var sigprof: Self { Self("SIGPROF") }
  @_alwaysEmitIntoClient public static var sigpwr: Self { Self("SIGPWR") }
  @_alwaysEmitIntoClient public static var sigquit: Self { Self("SIGQUIT") }
  @_alwaysEmitIntoClient public static var sigrtmax: Self { Self("SIGRTMAX") }
  @_alwaysEmitIntoClient public static var sigrtmax1: Self { Self("SIGRTMAX-1") }
  @_alwaysEmitIntoClient public static var sigrtmax10: Self { Self("SIGRTMAX-10") }
  @_alwaysEmitIntoClient public static var sigrtmax11: Self { Self("SIGRTMAX-11") }
  @_alwaysEmitIntoClient public static var sigrtmax12: Self { Self("SIGRTMAX-12") }
  @_alwaysEmitIntoClient public static var sigrtmax13: Self { Self("SIGRTMAX-13") }
  @_alwaysEmitIntoClient public static var sigrtmax14: Self { Self("SIGRTMAX-14") }
  @_alwaysEmitIntoClient public static var sigrtmax2: Self { Self("SIGRTMAX-2") }
  @_alwaysEmitIntoClient public static var sigrtmax3: Self { Self("SIGRTMAX-3") }
  @_alwaysEmitIntoClient public static var sigrtmax4: Self { Self("SIGRTMAX-4") }
  @_alwaysEmitIntoClient public static var sigrtmax5: Self { Self("SIGRTMAX-5") }
  @_alwaysEmitIntoClient public static var sigrtmax6: Self { Self("SIGRTMAX-6") }
  @_alwaysEmitIntoClient public static var sigrtmax7: Self { Self("SIGRTMAX-7") }
  @_alwaysEmitIntoClient public static var sigrtmax8: Self { Self("SIGRTMAX-8") }
  @_alwaysEmitIntoClient public static var sigrtmax9: Self { Self("SIGRTMAX-9") }
  @_alwaysEmitIntoClient public static var sigrtmin: Self { Self("SIGRTMIN") }
  @_alwaysEmitIntoClient public static var sigrtmin1: Self { Self("SIGRTMIN+1") }
  @_alwaysEmitIntoClient public static var sigrtmin10: Self { Self("SIGRTMIN+10") }
  @_alwaysEmitIntoClient public static var sigrtmin11: Self { Self("SIGRTMIN+11") }
  @_alwaysEmitIntoClient public static var sigrtmin12: Self { Self("SIGRTMIN+12") }
  @_alwaysEmitIntoClient public static var sigrtmin13: Self { Self("SIGRTMIN+13") }
  @_alwaysEmitIntoClient public static var sigrtmin14: Self { Self("SIGRTMIN+14") }
  @_alwaysEmitIntoClient public static var sigrtmin15: Self { Self("SIGRTMIN+15") }
  @_alwaysEmitIntoClient public static var sigrtmin2: Self { Self("SIGRTMIN+2") }
  @_alwaysEmitIntoClient public static var sigrtmin3: Self { Self("SIGRTMIN+3") }
  @_alwaysEmitIntoClient public static var sigrtmin4: Self { Self("SIGRTMIN+4") }
  @_alwaysEmitIntoClient public static var sigrtmin5: Self { Self("SIGRTMIN+5") }
  @_alwaysEmitIntoClient public static var sigrtmin6: Self { Self("SIGRTMIN+6") }
  @_alwaysEmitIntoClient public static var sigrtmin7: Self { Self("SIGRTMIN+7") }
  @_alwaysEmitIntoClient public static var sigrtmin8: Self { Self("SIGRTMIN+8") }
  @_alwaysEmitIntoClient public static var sigrtmin9: Self { Self("SIGRTMIN+9") }
  @_alwaysEmitIntoClient public static var sigsegv: Self { Self("SIGSEGV") }
  @_alwaysEmitIntoClient public static var sigstkflt: Self { Self("SIGSTKFLT") }
  @_alwaysEmitIntoClient public static var sigstop: Self { Self("SIGSTOP") }
  @_alwaysEmitIntoClient public static var sigsys: Self { Self("SIGSYS") }
  @_alwaysEmitIntoClient public static var sigterm: Self { Self("SIGTERM") }
  @_alwaysEmitIntoClient public static var sigtrap: Self { Self("SIGTRAP") }
  @_alwaysEmitIntoClient public static var sigtstp: Self { Self("SIGTSTP") }
  @_alwaysEmitIntoClient public static var sigttin: Self { Self("SIGTTIN") }
  @_alwaysEmitIntoClient public static var sigttou: Self { Self("SIGTTOU") }
  @_alwaysEmitIntoClient public static var sigurg: Self { Self("SIGURG") }
  @_alwaysEmitIntoClient public static var sigusr1: Self { Self("SIGUSR1") }
  @_alwaysEmitIntoClient public static var sigusr2: Self { Self("SIGUSR2") }
  @_alwaysEmitIntoClient public static var sigvtalrm: Self { Self("SIGVTALRM") }
  @_alwaysEmitIntoClient public static var sigwinch: Self { Self("SIGWINCH") }
  @_alwaysEmitIntoClient public static var sigxcpu: Self { Self("SIGXCPU") }
  @_alwaysEmitIntoClient public static var sigxfsz: Self { Self("SIGXFSZ") }
}

public struct GRPCActionMode: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var plaintext: Self { Self("Plaintext") }
  @_alwaysEmitIntoClient public static var tls: Self { Self("TLS") }
}

public struct HTTPGetActionProtocol: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var http1: Self { Self("HTTP1") }
  @_alwaysEmitIntoClient public static var http2: Self { Self("HTTP2") }
}

public struct HTTPGetActionScheme: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var http: Self { Self("HTTP") }
  @_alwaysEmitIntoClient public static var https: Self { Self("HTTPS") }
}

public struct HostPathVolumeSourceType: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var unset: Self { Self("") }
  @_alwaysEmitIntoClient public static var blockDevice: Self { Self("BlockDevice") }
  @_alwaysEmitIntoClient public static var charDevice: Self { Self("CharDevice") }
  @_alwaysEmitIntoClient public static var directory: Self { Self("Directory") }
  @_alwaysEmitIntoClient public static var directoryOrCreate: Self { Self("DirectoryOrCreate") }
  @_alwaysEmitIntoClient public static var file: Self { Self("File") }
  @_alwaysEmitIntoClient public static var fileOrCreate: Self { Self("FileOrCreate") }
  @_alwaysEmitIntoClient public static var socket: Self { Self("Socket") }
}

public struct ModifyVolumeState: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var inProgress: Self { Self("InProgress") }
  @_alwaysEmitIntoClient public static var infeasible: Self { Self("Infeasible") }
  @_alwaysEmitIntoClient public static var pending: Self { Self("Pending") }
}

public struct NamespacePhase: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var active: Self { Self("Active") }
  @_alwaysEmitIntoClient public static var terminating: Self { Self("Terminating") }
}

public struct NodeSelectorRequirementOperator: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var doesNotExist: Self { Self("DoesNotExist") }
  @_alwaysEmitIntoClient public static var exists: Self { Self("Exists") }
  @_alwaysEmitIntoClient public static var gt: Self { Self("Gt") }
  @_alwaysEmitIntoClient public static var `in`: Self { Self("In") }
  @_alwaysEmitIntoClient public static var lt: Self { Self("Lt") }
  @_alwaysEmitIntoClient public static var notIn: Self { Self("NotIn") }
}

public struct NodePhase: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var pending: Self { Self("Pending") }
  @_alwaysEmitIntoClient public static var running: Self { Self("Running") }
  @_alwaysEmitIntoClient public static var terminated: Self { Self("Terminated") }
}

public struct VolumeMode: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var block: Self { Self("Block") }
  @_alwaysEmitIntoClient public static var filesystem: Self { Self("Filesystem") }
}

public struct PersistentVolumeClaimPhase: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var bound: Self { Self("Bound") }
  @_alwaysEmitIntoClient public static var lost: Self { Self("Lost") }
  @_alwaysEmitIntoClient public static var pending: Self { Self("Pending") }
}

public struct ReclaimPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var delete: Self { Self("Delete") }
  @_alwaysEmitIntoClient public static var recycle: Self { Self("Recycle") }
  @_alwaysEmitIntoClient public static var retain: Self { Self("Retain") }
}

public struct PersistentVolumePhase: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var available: Self { Self("Available") }
  @_alwaysEmitIntoClient public static var bound: Self { Self("Bound") }
  @_alwaysEmitIntoClient public static var failed: Self { Self("Failed") }
  @_alwaysEmitIntoClient public static var pending: Self { Self("Pending") }
  @_alwaysEmitIntoClient public static var released: Self { Self("Released") }
}

public struct PodSecurityContextFsGroupChangePolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var always: Self { Self("Always") }
  @_alwaysEmitIntoClient public static var onRootMismatch: Self { Self("OnRootMismatch") }
}

public struct PodSecurityContextSupplementalGroupsPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var merge: Self { Self("Merge") }
  @_alwaysEmitIntoClient public static var strict: Self { Self("Strict") }
}

public struct PodDnsPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var clusterFirst: Self { Self("ClusterFirst") }
  @_alwaysEmitIntoClient public static var clusterFirstWithHostNet: Self { Self("ClusterFirstWithHostNet") }
  @_alwaysEmitIntoClient public static var `default`: Self { Self("Default") }
  @_alwaysEmitIntoClient public static var noneValue: Self { Self("None") }
}

public struct PodPreemptionPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var never: Self { Self("Never") }
  @_alwaysEmitIntoClient public static var preemptLowerPriority: Self { Self("PreemptLowerPriority") }
}

public struct PodRestartPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var always: Self { Self("Always") }
  @_alwaysEmitIntoClient public static var never: Self { Self("Never") }
  @_alwaysEmitIntoClient public static var onFailure: Self { Self("OnFailure") }
}

public struct PodPhase: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var failed: Self { Self("Failed") }
  @_alwaysEmitIntoClient public static var pending: Self { Self("Pending") }
  @_alwaysEmitIntoClient public static var running: Self { Self("Running") }
  @_alwaysEmitIntoClient public static var succeeded: Self { Self("Succeeded") }
  @_alwaysEmitIntoClient public static var unknown: Self { Self("Unknown") }
}

public struct PodQosClass: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var bestEffort: Self { Self("BestEffort") }
  @_alwaysEmitIntoClient public static var burstable: Self { Self("Burstable") }
  @_alwaysEmitIntoClient public static var guaranteed: Self { Self("Guaranteed") }
}

public struct ScopedResourceSelectorRequirementOperator: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var doesNotExist: Self { Self("DoesNotExist") }
  @_alwaysEmitIntoClient public static var exists: Self { Self("Exists") }
  @_alwaysEmitIntoClient public static var `in`: Self { Self("In") }
  @_alwaysEmitIntoClient public static var notIn: Self { Self("NotIn") }
}

public struct ScopedResourceSelectorRequirementScopeName: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var bestEffort: Self { Self("BestEffort") }
  @_alwaysEmitIntoClient public static var crossNamespacePodAffinity: Self { Self("CrossNamespacePodAffinity") }
  @_alwaysEmitIntoClient public static var notBestEffort: Self { Self("NotBestEffort") }
  @_alwaysEmitIntoClient public static var notTerminating: Self { Self("NotTerminating") }
  @_alwaysEmitIntoClient public static var priorityClass: Self { Self("PriorityClass") }
  @_alwaysEmitIntoClient public static var terminating: Self { Self("Terminating") }
  @_alwaysEmitIntoClient public static var volumeAttributesClass: Self { Self("VolumeAttributesClass") }
}

public struct SecurityContextProcMount: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var `default`: Self { Self("Default") }
  @_alwaysEmitIntoClient public static var unmasked: Self { Self("Unmasked") }
}

public struct TrafficPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var cluster: Self { Self("Cluster") }
  @_alwaysEmitIntoClient public static var local: Self { Self("Local") }
}

public struct ServiceIpFamilyPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var preferDualStack: Self { Self("PreferDualStack") }
  @_alwaysEmitIntoClient public static var requireDualStack: Self { Self("RequireDualStack") }
  @_alwaysEmitIntoClient public static var singleStack: Self { Self("SingleStack") }
}

public struct ServiceSessionAffinity: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var clientIP: Self { Self("ClientIP") }
  @_alwaysEmitIntoClient public static var noneValue: Self { Self("None") }
}

public struct ServiceType: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var clusterIP: Self { Self("ClusterIP") }
  @_alwaysEmitIntoClient public static var externalName: Self { Self("ExternalName") }
  @_alwaysEmitIntoClient public static var loadBalancer: Self { Self("LoadBalancer") }
  @_alwaysEmitIntoClient public static var nodePort: Self { Self("NodePort") }
}

public struct TaintEffect: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var noExecute: Self { Self("NoExecute") }
  @_alwaysEmitIntoClient public static var noSchedule: Self { Self("NoSchedule") }
  @_alwaysEmitIntoClient public static var preferNoSchedule: Self { Self("PreferNoSchedule") }
}

public struct TolerationOperator: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var equal: Self { Self("Equal") }
  @_alwaysEmitIntoClient public static var exists: Self { Self("Exists") }
  @_alwaysEmitIntoClient public static var gt: Self { Self("Gt") }
  @_alwaysEmitIntoClient public static var lt: Self { Self("Lt") }
}

public struct NodeInclusionPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var honor: Self { Self("Honor") }
  @_alwaysEmitIntoClient public static var ignore: Self { Self("Ignore") }
}

public struct TopologySpreadConstraintWhenUnsatisfiable: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var doNotSchedule: Self { Self("DoNotSchedule") }
  @_alwaysEmitIntoClient public static var scheduleAnyway: Self { Self("ScheduleAnyway") }
}

public struct VolumeMountMountPropagation: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var bidirectional: Self { Self("Bidirectional") }
  @_alwaysEmitIntoClient public static var hostToContainer: Self { Self("HostToContainer") }
  @_alwaysEmitIntoClient public static var noneValue: Self { Self("None") }
}

public struct MatchPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var equivalent: Self { Self("Equivalent") }
  @_alwaysEmitIntoClient public static var exact: Self { Self("Exact") }
}

public struct FailurePolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var fail: Self { Self("Fail") }
  @_alwaysEmitIntoClient public static var ignore: Self { Self("Ignore") }
}

public struct ReinvocationPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var ifNeeded: Self { Self("IfNeeded") }
  @_alwaysEmitIntoClient public static var never: Self { Self("Never") }
}

public struct SideEffectClass: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var noneValue: Self { Self("None") }
  @_alwaysEmitIntoClient public static var noneOnDryRun: Self { Self("NoneOnDryRun") }
  @_alwaysEmitIntoClient public static var some: Self { Self("Some") }
  @_alwaysEmitIntoClient public static var unknown: Self { Self("Unknown") }
}

public struct MutationPatchType: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var applyConfiguration: Self { Self("ApplyConfiguration") }
  @_alwaysEmitIntoClient public static var jsonPatch: Self { Self("JSONPatch") }
}

public struct RuleScope: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var all: Self { Self("*") }
  @_alwaysEmitIntoClient public static var cluster: Self { Self("Cluster") }
  @_alwaysEmitIntoClient public static var namespaced: Self { Self("Namespaced") }
}

public struct ValidationRuleReason: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var fieldValueDuplicate: Self { Self("FieldValueDuplicate") }
  @_alwaysEmitIntoClient public static var fieldValueForbidden: Self { Self("FieldValueForbidden") }
  @_alwaysEmitIntoClient public static var fieldValueInvalid: Self { Self("FieldValueInvalid") }
  @_alwaysEmitIntoClient public static var fieldValueRequired: Self { Self("FieldValueRequired") }
}

public struct UpdateStrategyType: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var onDelete: Self { Self("OnDelete") }
  @_alwaysEmitIntoClient public static var rollingUpdate: Self { Self("RollingUpdate") }
}

public struct DeploymentStrategyType: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var recreate: Self { Self("Recreate") }
  @_alwaysEmitIntoClient public static var rollingUpdate: Self { Self("RollingUpdate") }
}

public struct StatefulSetPodManagementPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var orderedReady: Self { Self("OrderedReady") }
  @_alwaysEmitIntoClient public static var parallel: Self { Self("Parallel") }
}

public struct CronJobConcurrencyPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var allow: Self { Self("Allow") }
  @_alwaysEmitIntoClient public static var forbid: Self { Self("Forbid") }
  @_alwaysEmitIntoClient public static var replace: Self { Self("Replace") }
}

public struct JobCompletionMode: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var indexed: Self { Self("Indexed") }
  @_alwaysEmitIntoClient public static var nonIndexed: Self { Self("NonIndexed") }
}

public struct JobPodReplacementPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var failed: Self { Self("Failed") }
  @_alwaysEmitIntoClient public static var terminatingOrFailed: Self { Self("TerminatingOrFailed") }
}

public struct PodFailurePolicyOnExitCodesRequirementOperator: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var `in`: Self { Self("In") }
  @_alwaysEmitIntoClient public static var notIn: Self { Self("NotIn") }
}

public struct PodFailurePolicyRuleAction: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var count: Self { Self("Count") }
  @_alwaysEmitIntoClient public static var failIndex: Self { Self("FailIndex") }
  @_alwaysEmitIntoClient public static var failJob: Self { Self("FailJob") }
  @_alwaysEmitIntoClient public static var ignore: Self { Self("Ignore") }
}

public struct EndpointSliceAddressType: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var fqdn: Self { Self("FQDN") }
  @_alwaysEmitIntoClient public static var ipv4: Self { Self("IPv4") }
  @_alwaysEmitIntoClient public static var ipv6: Self { Self("IPv6") }
}

public struct HTTPIngressPathPathType: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var exact: Self { Self("Exact") }
  @_alwaysEmitIntoClient public static var implementationSpecific: Self { Self("ImplementationSpecific") }
  @_alwaysEmitIntoClient public static var prefix: Self { Self("Prefix") }
}

public struct PodDisruptionBudgetUnhealthyPodEvictionPolicy: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var alwaysAllow: Self { Self("AlwaysAllow") }
  @_alwaysEmitIntoClient public static var ifHealthyBudget: Self { Self("IfHealthyBudget") }
}

public struct DeviceAllocationConfigurationSource: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var fromClaim: Self { Self("FromClaim") }
  @_alwaysEmitIntoClient public static var fromClass: Self { Self("FromClass") }
}

public struct DeviceAllocationMode: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var all: Self { Self("All") }
  @_alwaysEmitIntoClient public static var exactCount: Self { Self("ExactCount") }
}

public struct DeviceTaintEffect: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var noExecute: Self { Self("NoExecute") }
  @_alwaysEmitIntoClient public static var noSchedule: Self { Self("NoSchedule") }
  @_alwaysEmitIntoClient public static var noneValue: Self { Self("None") }
}

public struct DeviceTolerationOperator: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var equal: Self { Self("Equal") }
  @_alwaysEmitIntoClient public static var exists: Self { Self("Exists") }
}

public struct StorageClassVolumeBindingMode: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var immediate: Self { Self("Immediate") }
  @_alwaysEmitIntoClient public static var waitForFirstConsumer: Self { Self("WaitForFirstConsumer") }
}

public struct VolumeHealthConditionStatus: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var dataLoss: Self { Self("DataLoss") }
  @_alwaysEmitIntoClient public static var degraded: Self { Self("Degraded") }
  @_alwaysEmitIntoClient public static var inaccessible: Self { Self("Inaccessible") }
}

public struct StorageHealthConditionAccessMode: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var readOnlyMany: Self { Self("ReadOnlyMany") }
  @_alwaysEmitIntoClient public static var readWriteMany: Self { Self("ReadWriteMany") }
  @_alwaysEmitIntoClient public static var readWriteOnce: Self { Self("ReadWriteOnce") }
  @_alwaysEmitIntoClient public static var readWriteOncePod: Self { Self("ReadWriteOncePod") }
}

public struct StorageHealthConditionStatus: OpenEnum {
  public let rawValue: ByteString
  @inlinable public init(_ rawValue: ByteString) { self.rawValue = rawValue }

  @_alwaysEmitIntoClient public static var storageDegraded: Self { Self("StorageDegraded") }
  @_alwaysEmitIntoClient public static var storageUnreachable: Self { Self("StorageUnreachable") }
}
