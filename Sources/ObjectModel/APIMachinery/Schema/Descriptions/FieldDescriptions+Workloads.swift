internal import KeelsonPrimitives

extension FieldDescriptions {
  static let workloads = """
    apps.v1.Deployment Keeps a number of identical pods running, and replaces them step by step.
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
    apps.v1.StatefulSet Runs pods that each have a stable name and their own storage.
    apps.v1.DaemonSet Runs one pod on each eligible node.
    apps.v1.ReplicaSet Keeps a number of identical pods running. Deployments create them.
    batch.v1.Job Runs pods until a number of them have succeeded.
    batch.v1.CronJob Creates Jobs on a schedule.
    apps.v1.StatefulSetSpec,apps.v1.DaemonSetSpec,apps.v1.ReplicaSetSpec
     minReadySeconds How long a pod must be ready before it counts as available. Default: 0.
     selector Selects the pods that belong to the workload. It must match the template's labels, and is immutable.
     template The template from which pods are created. Its restartPolicy must be Always.
    apps.v1.StatefulSetSpec,apps.v1.ReplicaSetSpec
     replicas The desired number of pods. Default: 1.
    apps.v1.StatefulSetSpec,apps.v1.DaemonSetSpec
     revisionHistoryLimit How many old revisions are kept for rollbacks. Default: 10.
     updateStrategy How pods are replaced when the template changes.
    apps.v1.StatefulSetSpec
     ordinals How the pods are numbered.
     persistentVolumeClaimRetentionPolicy Whether the claims from volumeClaimTemplates outlive their pods.
     podManagementPolicy Whether scaling handles one pod at a time: OrderedReady (default) or Parallel.
     serviceName The headless Service under which each pod gets a DNS name.
     volumeClaimTemplates Claims that are created for each pod, and mounted by their names.
    apps.v1.StatefulSetOrdinals
     start The number of the first pod. Default: 0.
    apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy
     whenDeleted What happens to the claims when the StatefulSet is deleted: Retain (default) or Delete.
     whenScaled What happens to the claims of pods that scaling removes: Retain (default) or Delete.
    apps.v1.StatefulSetUpdateStrategy,apps.v1.DaemonSetUpdateStrategy
     rollingUpdate The settings of the type RollingUpdate.
     type RollingUpdate (default), or OnDelete to replace a pod only when someone deletes it.
    apps.v1.RollingUpdateStatefulSetStrategy
     maxUnavailable How many pods may be unavailable during an update, as a number or a percentage. Default: 1.
     partition The lowest ordinal that is updated. Default: 0.
    apps.v1.RollingUpdateDaemonSet
     maxSurge How many nodes may run an old and a new pod at once, as a number or a percentage. Default: 0.
     maxUnavailable How many nodes may lack an available pod during an update, as a number or a percentage. Default: 1.
    apps.v1.StatefulSetStatus,apps.v1.DaemonSetStatus,apps.v1.ReplicaSetStatus
     conditions The controller's latest observations.
     observedGeneration The metadata.generation that this status reflects.
    apps.v1.StatefulSetStatus,apps.v1.DaemonSetStatus
     collisionCount A counter that the controller raises when the names of two revisions collide.
    apps.v1.StatefulSetStatus,apps.v1.ReplicaSetStatus
     availableReplicas How many pods have been ready for minReadySeconds.
     readyReplicas How many pods are ready.
     replicas How many pods exist.
    apps.v1.StatefulSetStatus
     currentReplicas How many pods have currentRevision.
     currentRevision The revision of the pods that are not yet updated.
     updateRevision The revision of the current template.
     updatedReplicas How many pods have updateRevision.
    apps.v1.DaemonSetStatus
     currentNumberScheduled How many eligible nodes run the pod.
     desiredNumberScheduled How many nodes are eligible to run the pod.
     numberAvailable How many eligible nodes have a pod that has been ready for minReadySeconds.
     numberMisscheduled How many nodes run the pod without being eligible.
     numberReady How many eligible nodes have a ready pod.
     numberUnavailable How many eligible nodes have no available pod.
     updatedNumberScheduled How many nodes run a pod from the current template.
    apps.v1.ReplicaSetStatus
     fullyLabeledReplicas How many pods have all labels of the template.
     terminatingReplicas How many pods are being deleted and have not finished.
    batch.v1.JobSpec
     activeDeadlineSeconds How long the Job may run before it fails. Resuming a suspended Job restarts the time.
     backoffLimit How many retries are allowed before the Job fails. Default: 6, or unlimited with backoffLimitPerIndex.
     backoffLimitPerIndex How many retries are allowed before an index of an Indexed Job fails.
     completionMode NonIndexed (default), or Indexed to require one successful pod for each index below completions.
     completions How many pods must succeed. If unset, the Job succeeds once a pod has succeeded and all have ended.
     managedBy The controller that runs the Job in place of the built-in one. Immutable.
     manualSelector Whether the author sets the selector. Normally the server generates it.
     maxFailedIndexes How many indexes may fail before the whole Job fails. It needs backoffLimitPerIndex.
     parallelism How many pods may run at once. Default: 1.
     podFailurePolicy Rules that decide from exit codes and conditions how a failed pod counts.
     podReplacementPolicy When a pod is replaced: TerminatingOrFailed, or Failed to wait until it has ended.
     selector Selects the Job's pods. The server generates it, unless manualSelector is set.
     successPolicy Lets an Indexed Job succeed before all its indexes have.
     suspend Whether the Job is paused. Suspending it deletes its running pods.
     template The template from which pods are created. Its restartPolicy must be Never or OnFailure.
     ttlSecondsAfterFinished How long after it has finished the Job is deleted. If unset, it stays.
    batch.v1.PodFailurePolicy,batch.v1.SuccessPolicy
     rules Up to 20 rules. The first match wins.
    batch.v1.PodFailurePolicyRule
     action What happens on a match: FailJob, FailIndex, Ignore or Count.
     onExitCodes Matches the exit codes of containers. Excludes onPodConditions.
     onPodConditions Matches if the pod has any of these conditions.
    batch.v1.PodFailurePolicyOnExitCodesRequirement
     containerName The container to check. Default: all.
     operator Whether a nonzero exit code must be among the values: In or NotIn.
     values Up to 255 exit codes in ascending order.
    batch.v1.PodFailurePolicyOnPodConditionsPattern
     status The status that the condition must have. Default: True.
     type The type of the condition, such as DisruptionTarget.
    batch.v1.SuccessPolicyRule
     succeededCount How many indexes must succeed, counted among succeededIndexes if that is set.
     succeededIndexes The indexes that must succeed, such as 0,2-4.
    batch.v1.JobStatus
     active How many pods are pending or running, and not being deleted.
     completedIndexes The indexes that have succeeded, such as 0,2-4.
     completionTime When the Job succeeded.
     conditions The Job's state, such as Complete, Failed or Suspended.
     failed How many pods have failed.
     failedIndexes The indexes that have used up backoffLimitPerIndex, such as 1,5-7.
     ready How many active pods are ready.
     startTime When the Job was started or last resumed.
     succeeded How many pods have succeeded.
     terminating How many pods are being deleted and have not finished.
     uncountedTerminatedPods Finished pods that the controller has yet to add to the counters.
    batch.v1.UncountedTerminatedPods
     failed The UIDs of the failed pods.
     succeeded The UIDs of the successful pods.
    batch.v1.CronJobSpec
     concurrencyPolicy What happens if the previous Job still runs: Allow (default), Forbid or Replace.
     failedJobsHistoryLimit How many failed Jobs are kept. Default: 1.
     jobTemplate The template from which Jobs are created.
     schedule When Jobs are created, in cron syntax, such as 0 3 * * *.
     startingDeadlineSeconds How late a Job may start. A run that misses the deadline is skipped.
     successfulJobsHistoryLimit How many successful Jobs are kept. Default: 3.
     suspend Whether no new Jobs are created. Running ones continue.
     timeZone The IANA time zone of the schedule, such as Europe/Berlin. Default: the controller's.
    batch.v1.JobTemplateSpec
     metadata The labels and annotations of the Jobs.
     spec The spec of the Jobs.
    batch.v1.CronJobStatus
     active The Jobs that are running.
     lastScheduleTime When a Job was last due and created.
     lastSuccessfulTime When a Job last succeeded.
    """
}
