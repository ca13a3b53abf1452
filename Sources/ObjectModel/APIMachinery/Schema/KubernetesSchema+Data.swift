// Written by scripts/generate/schema: do not edit.

internal import KeelsonPrimitives

extension KubernetesSchema {
  /// Kubernetes' types and resources; the form is told in docs/adr/0006-schema.md.
  static let data = """
    schema 1 kubernetes 1.37.0
    package io.k8s.api.admissionregistration.v1 admissionregistration.k8s.io/v1
    ApplyConfiguration expression=1:s
    AuditAnnotation key=1:s!#"" valueExpression=2:s!#""
    ExpressionWarning fieldRef=2:s!#"" warning=3:s!#""
    JSONPatch expression=1:s
    MatchCondition name=1:s!#"" expression=2:s!#""
    MatchResources namespaceSelector=1:28.LabelSelector%a objectSelector=2:28.LabelSelector%a resourceRules=3:[NamedRuleWithOperations@a%a excludeResourceRules=4:[NamedRuleWithOperations@a%a matchPolicy=7:s*%a|Equivalent|Exact
    MutatingAdmissionPolicy! metadata=1:28.ObjectMeta#{} spec=2:MutatingAdmissionPolicySpec#{}
    MutatingAdmissionPolicyBinding! metadata=1:28.ObjectMeta#{} spec=2:MutatingAdmissionPolicyBindingSpec#{}
    MutatingAdmissionPolicyBindingList! metadata=1:28.ListMeta#{} items=2:[MutatingAdmissionPolicyBinding!
    MutatingAdmissionPolicyBindingSpec policyName=1:s paramRef=2:ParamRef matchResources=3:MatchResources
    MutatingAdmissionPolicyList! metadata=1:28.ListMeta#{} items=2:[MutatingAdmissionPolicy!
    MutatingAdmissionPolicySpec paramKind=1:ParamKind matchConstraints=2:MatchResources variables=3:[Variable@a mutations=4:[Mutation@a failurePolicy=5:s*|Fail|Ignore matchConditions=6:[MatchCondition@mname+mname reinvocationPolicy=7:s|IfNeeded|Never
    MutatingWebhook name=1:s!#"" clientConfig=2:WebhookClientConfig!#{} rules=3:[RuleWithOperations@a failurePolicy=4:s*|Fail|Ignore matchPolicy=9:s*|Equivalent|Exact namespaceSelector=5:28.LabelSelector objectSelector=11:28.LabelSelector sideEffects=6:s!*|None|NoneOnDryRun|Some|Unknown timeoutSeconds=7:i* admissionReviewVersions=8:[s!@a reinvocationPolicy=10:s*|IfNeeded|Never matchConditions=12:[MatchCondition@mname+mname
    MutatingWebhookConfiguration! metadata=1:28.ObjectMeta#{} webhooks=2:[MutatingWebhook@mname+mname
    MutatingWebhookConfigurationList! metadata=1:28.ListMeta#{} items=2:[MutatingWebhookConfiguration!
    Mutation patchType=2:s!#""|ApplyConfiguration|JSONPatch applyConfiguration=3:ApplyConfiguration jsonPatch=4:JSONPatch
    NamedRuleWithOperations resourceNames=1:[s@a%a operations=2/1:[s@a%a apiGroups=2/2/1:[s@a%a apiVersions=2/2/2:[s@a%a resources=2/2/3:[s@a%a scope=2/2/4:s*%a|*|Cluster|Namespaced
    ParamKind apiVersion=1:s%a kind=2:s%a
    ParamRef name=1:s%a namespace=2:s%a selector=3:28.LabelSelector%a parameterNotFoundAction=4:s*%a
    RuleWithOperations operations=1:[s@a apiGroups=2/1:[s@a apiVersions=2/2:[s@a resources=2/3:[s@a scope=2/4:s*|*|Cluster|Namespaced
    ServiceReference namespace=1:s!#"" name=2:s!#"" path=3:s* port=4:i*
    TypeChecking expressionWarnings=1:[ExpressionWarning@a
    ValidatingAdmissionPolicy! metadata=1:28.ObjectMeta#{} spec=2:ValidatingAdmissionPolicySpec#{} status=3:ValidatingAdmissionPolicyStatus#{}
    ValidatingAdmissionPolicyBinding! metadata=1:28.ObjectMeta#{} spec=2:ValidatingAdmissionPolicyBindingSpec!#{}
    ValidatingAdmissionPolicyBindingList! metadata=1:28.ListMeta#{} items=2:[ValidatingAdmissionPolicyBinding!
    ValidatingAdmissionPolicyBindingSpec policyName=1:s! paramRef=2:ParamRef matchResources=3:MatchResources validationActions=4:[s!@s
    ValidatingAdmissionPolicyList! metadata=1:28.ListMeta#{} items=2:[ValidatingAdmissionPolicy!
    ValidatingAdmissionPolicySpec paramKind=1:ParamKind matchConstraints=2:MatchResources validations=3:[Validation@a failurePolicy=4:s*|Fail|Ignore auditAnnotations=5:[AuditAnnotation@a matchConditions=6:[MatchCondition@mname+mname variables=7:[Variable@mname+mname
    ValidatingAdmissionPolicyStatus observedGeneration=1:l typeChecking=2:TypeChecking conditions=3:[28.Condition@mtype
    ValidatingWebhook name=1:s!#"" clientConfig=2:WebhookClientConfig!#{} rules=3:[RuleWithOperations@a failurePolicy=4:s*|Fail|Ignore matchPolicy=9:s*|Equivalent|Exact namespaceSelector=5:28.LabelSelector objectSelector=10:28.LabelSelector sideEffects=6:s!*|None|NoneOnDryRun|Some|Unknown timeoutSeconds=7:i* admissionReviewVersions=8:[s!@a matchConditions=11:[MatchCondition@mname+mname
    ValidatingWebhookConfiguration! metadata=1:28.ObjectMeta#{} webhooks=2:[ValidatingWebhook@mname+mname
    ValidatingWebhookConfigurationList! metadata=1:28.ListMeta#{} items=2:[ValidatingWebhookConfiguration!
    Validation expression=1:s!#"" message=2:s reason=3:s* messageExpression=4:s
    Variable name=1:s!%a#"" expression=2:s!%a#""
    WebhookClientConfig url=3:s* service=1:ServiceReference caBundle=2:y
    package io.k8s.api.admissionregistration.v1beta1 admissionregistration.k8s.io/v1beta1
    MutatingAdmissionPolicy! metadata=1:28.ObjectMeta#{} spec=2:0.MutatingAdmissionPolicySpec#{}
    MutatingAdmissionPolicyBinding! metadata=1:28.ObjectMeta#{} spec=2:0.MutatingAdmissionPolicyBindingSpec#{}
    MutatingAdmissionPolicyBindingList! metadata=1:28.ListMeta#{} items=2:[MutatingAdmissionPolicyBinding!
    MutatingAdmissionPolicyList! metadata=1:28.ListMeta#{} items=2:[MutatingAdmissionPolicy!
    package io.k8s.api.apps.v1 apps/v1
    ControllerRevision! metadata=1:28.ObjectMeta#{} data=2:*! revision=3:l#0
    ControllerRevisionList! metadata=1:28.ListMeta#{} items=2:[ControllerRevision!
    DaemonSet! metadata=1:28.ObjectMeta#{} spec=2:DaemonSetSpec!#{} status=3:DaemonSetStatus#{}
    DaemonSetCondition type=1:s#"" status=2:s#"" lastTransitionTime=3:t reason=4:s message=5:s
    DaemonSetList! metadata=1:28.ListMeta#{} items=2:[DaemonSet!
    DaemonSetSpec selector=1:28.LabelSelector! template=2:11.PodTemplateSpec!#{} updateStrategy=3:DaemonSetUpdateStrategy#{} minReadySeconds=4:i revisionHistoryLimit=6:i*
    DaemonSetStatus currentNumberScheduled=1:i!#0 numberMisscheduled=2:i!#0 desiredNumberScheduled=3:i!#0 numberReady=4:i!#0 observedGeneration=5:l updatedNumberScheduled=6:i numberAvailable=7:i numberUnavailable=8:i collisionCount=9:i* conditions=10:[DaemonSetCondition@mtype+mtype
    DaemonSetUpdateStrategy type=1:s|OnDelete|RollingUpdate rollingUpdate=2:RollingUpdateDaemonSet
    Deployment! metadata=1:28.ObjectMeta#{} spec=2:DeploymentSpec!#{} status=3:DeploymentStatus#{}
    DeploymentCondition type=1:s#"" status=2:s#"" lastUpdateTime=6:t lastTransitionTime=7:t reason=4:s message=5:s
    DeploymentList! metadata=1:28.ListMeta#{} items=2:[Deployment!
    DeploymentSpec replicas=1:i* selector=2:28.LabelSelector! template=3:11.PodTemplateSpec!#{} strategy=4:DeploymentStrategy+r#{} minReadySeconds=5:i revisionHistoryLimit=6:i* paused=7:b progressDeadlineSeconds=9:i*
    DeploymentStatus observedGeneration=1:l replicas=2:i updatedReplicas=3:i readyReplicas=7:i availableReplicas=4:i unavailableReplicas=5:i terminatingReplicas=9:i* conditions=6:[DeploymentCondition@mtype+mtype collisionCount=8:i*
    DeploymentStrategy type=1:s|Recreate|RollingUpdate rollingUpdate=2:RollingUpdateDeployment
    ReplicaSet! metadata=1:28.ObjectMeta#{} spec=2:ReplicaSetSpec!#{} status=3:ReplicaSetStatus#{}
    ReplicaSetCondition type=1:s#"" status=2:s#"" lastTransitionTime=3:t reason=4:s message=5:s
    ReplicaSetList! metadata=1:28.ListMeta#{} items=2:[ReplicaSet!
    ReplicaSetSpec replicas=1:i* minReadySeconds=4:i selector=2:28.LabelSelector! template=3:11.PodTemplateSpec#{}
    ReplicaSetStatus replicas=1:i!#0 fullyLabeledReplicas=2:i readyReplicas=4:i availableReplicas=5:i terminatingReplicas=7:i* observedGeneration=3:l conditions=6:[ReplicaSetCondition@mtype+mtype
    RollingUpdateDaemonSet maxUnavailable=1:x maxSurge=2:x
    RollingUpdateDeployment maxUnavailable=1:x maxSurge=2:x
    RollingUpdateStatefulSetStrategy partition=1:i* maxUnavailable=2:x
    StatefulSet! metadata=1:28.ObjectMeta#{} spec=2:StatefulSetSpec!#{} status=3:StatefulSetStatus#{}
    StatefulSetCondition type=1:s#"" status=2:s#"" lastTransitionTime=3:t reason=4:s message=5:s
    StatefulSetList! metadata=1:28.ListMeta#{} items=2:[StatefulSet!
    StatefulSetOrdinals start=1:i#0
    StatefulSetPersistentVolumeClaimRetentionPolicy whenDeleted=1:s whenScaled=2:s
    StatefulSetSpec replicas=1:i* selector=2:28.LabelSelector! template=3:11.PodTemplateSpec!#{} volumeClaimTemplates=4:[11.PersistentVolumeClaim@a serviceName=5:s#"" podManagementPolicy=6:s|OrderedReady|Parallel updateStrategy=7:StatefulSetUpdateStrategy#{} revisionHistoryLimit=8:i* minReadySeconds=9:i persistentVolumeClaimRetentionPolicy=10:StatefulSetPersistentVolumeClaimRetentionPolicy ordinals=11:StatefulSetOrdinals
    StatefulSetStatus observedGeneration=1:l replicas=2:i!#0 readyReplicas=3:i currentReplicas=4:i updatedReplicas=5:i currentRevision=6:s updateRevision=7:s collisionCount=9:i* conditions=10:[StatefulSetCondition@mtype+mtype availableReplicas=11:i#0
    StatefulSetUpdateStrategy type=1:s|OnDelete|Recreate|RollingUpdate rollingUpdate=2:RollingUpdateStatefulSetStrategy
    package io.k8s.api.authentication.v1 authentication.k8s.io/v1
    BoundObjectReference kind=1:s apiVersion=2:s name=3:s uid=4:s
    SelfSubjectReview! metadata=1:28.ObjectMeta#{} status=2:SelfSubjectReviewStatus#{}
    SelfSubjectReviewStatus userInfo=1:UserInfo#{}
    TokenRequest! metadata=1:28.ObjectMeta#{} spec=2:TokenRequestSpec#{} status=3:TokenRequestStatus#{}
    TokenRequestSpec audiences=1:[s@a expirationSeconds=4:l* boundObjectRef=3:BoundObjectReference attestations=5:{[s
    TokenRequestStatus token=1:s#"" expirationTimestamp=2:t
    TokenReview! metadata=1:28.ObjectMeta#{} spec=2:TokenReviewSpec!#{} status=3:TokenReviewStatus#{}
    TokenReviewSpec token=1:s! audiences=2:[s@a
    TokenReviewStatus authenticated=1:b user=2:UserInfo#{} audiences=4:[s@a error=3:s
    UserInfo username=1:s uid=2:s groups=3:[s@a extra=4:{[s
    package io.k8s.api.authorization.v1 authorization.k8s.io/v1
    FieldSelectorAttributes rawSelector=1:s requirements=2:[28.FieldSelectorRequirement@a
    LabelSelectorAttributes rawSelector=1:s requirements=2:[28.LabelSelectorRequirement@a
    LocalSubjectAccessReview! metadata=1:28.ObjectMeta#{} spec=2:SubjectAccessReviewSpec!#{} status=3:SubjectAccessReviewStatus#{}
    NonResourceAttributes path=1:s verb=2:s
    NonResourceRule verbs=1:[s!@a nonResourceURLs=2:[s@a
    ResourceAttributes namespace=1:s verb=2:s group=3:s version=4:s resource=5:s subresource=6:s name=7:s fieldSelector=8:FieldSelectorAttributes labelSelector=9:LabelSelectorAttributes
    ResourceRule verbs=1:[s!@a apiGroups=2:[s@a resources=3:[s@a resourceNames=4:[s@a
    SelfSubjectAccessReview! metadata=1:28.ObjectMeta#{} spec=2:SelfSubjectAccessReviewSpec!#{} status=3:SubjectAccessReviewStatus#{}
    SelfSubjectAccessReviewSpec resourceAttributes=1:ResourceAttributes nonResourceAttributes=2:NonResourceAttributes
    SelfSubjectRulesReview! metadata=1:28.ObjectMeta#{} spec=2:SelfSubjectRulesReviewSpec!#{} status=3:SubjectRulesReviewStatus#{}
    SelfSubjectRulesReviewSpec namespace=1:s
    SubjectAccessReview! metadata=1:28.ObjectMeta#{} spec=2:SubjectAccessReviewSpec!#{} status=3:SubjectAccessReviewStatus#{}
    SubjectAccessReviewSpec resourceAttributes=1:ResourceAttributes nonResourceAttributes=2:NonResourceAttributes user=3:s groups=4:[s@a extra=5:{[s uid=6:s
    SubjectAccessReviewStatus allowed=1:b!#false denied=4:b reason=2:s evaluationError=3:s
    SubjectRulesReviewStatus resourceRules=1:[ResourceRule!@a nonResourceRules=2:[NonResourceRule!@a incomplete=3:b!#false evaluationError=4:s
    package io.k8s.api.autoscaling.v1 autoscaling/v1
    CrossVersionObjectReference kind=1:s!%a#"" name=2:s!%a#"" apiVersion=3:s%a
    HorizontalPodAutoscaler! metadata=1:28.ObjectMeta#{} spec=2:HorizontalPodAutoscalerSpec!#{} status=3:HorizontalPodAutoscalerStatus#{}
    HorizontalPodAutoscalerList! metadata=1:28.ListMeta#{} items=2:[HorizontalPodAutoscaler!
    HorizontalPodAutoscalerSpec scaleTargetRef=1:CrossVersionObjectReference!#{} minReplicas=2:i* maxReplicas=3:i!#0 targetCPUUtilizationPercentage=4:i*
    HorizontalPodAutoscalerStatus observedGeneration=1:l* lastScaleTime=2:t currentReplicas=3:i!#0 desiredReplicas=4:i!#0 currentCPUUtilizationPercentage=5:i*
    Scale! metadata=1:28.ObjectMeta#{} spec=2:ScaleSpec#{} status=3:ScaleStatus#{}
    ScaleSpec replicas=1:i#0
    ScaleStatus replicas=1:i!#0 selector=2:s
    package io.k8s.api.autoscaling.v2 autoscaling/v2
    ContainerResourceMetricSource name=1:s!#"" target=2:MetricTarget!#{} container=3:s!#""
    ContainerResourceMetricStatus name=1:s!#"" current=2:MetricValueStatus!#{} container=3:s!#""
    CrossVersionObjectReference kind=1:s!#"" name=2:s!#"" apiVersion=3:s
    ExternalMetricSource metric=1:MetricIdentifier!#{} target=2:MetricTarget!#{}
    ExternalMetricStatus metric=1:MetricIdentifier!#{} current=2:MetricValueStatus!#{}
    HPAScalingPolicy type=1:s!#"" value=2:i!#0 periodSeconds=3:i!#0
    HPAScalingRules stabilizationWindowSeconds=3:i* selectPolicy=1:s* policies=2:[HPAScalingPolicy@a tolerance=4:q
    HorizontalPodAutoscaler! metadata=1:28.ObjectMeta#{} spec=2:HorizontalPodAutoscalerSpec!#{} status=3:HorizontalPodAutoscalerStatus#{}
    HorizontalPodAutoscalerBehavior scaleUp=1:HPAScalingRules scaleDown=2:HPAScalingRules
    HorizontalPodAutoscalerCondition type=1:s!#"" status=2:s!#"" lastTransitionTime=3:t reason=4:s message=5:s observedGeneration=6:l*
    HorizontalPodAutoscalerList! metadata=1:28.ListMeta#{} items=2:[HorizontalPodAutoscaler!
    HorizontalPodAutoscalerSpec scaleTargetRef=1:CrossVersionObjectReference!#{} minReplicas=2:i* maxReplicas=3:i!#0 metrics=4:[MetricSpec@a behavior=5:HorizontalPodAutoscalerBehavior
    HorizontalPodAutoscalerStatus observedGeneration=1:l* lastScaleTime=2:t currentReplicas=3:i desiredReplicas=4:i!#0 currentMetrics=5:[MetricStatus@a conditions=6:[HorizontalPodAutoscalerCondition@mtype+mtype
    MetricIdentifier name=1:s!#"" selector=2:28.LabelSelector
    MetricSpec type=1:s!#"" object=2:ObjectMetricSource pods=3:PodsMetricSource resource=4:ResourceMetricSource containerResource=7:ContainerResourceMetricSource external=5:ExternalMetricSource
    MetricStatus type=1:s!#"" object=2:ObjectMetricStatus pods=3:PodsMetricStatus resource=4:ResourceMetricStatus containerResource=7:ContainerResourceMetricStatus external=5:ExternalMetricStatus
    MetricTarget type=1:s!#"" value=2:q averageValue=3:q averageUtilization=4:i*
    MetricValueStatus value=1:q averageValue=2:q averageUtilization=3:i*
    ObjectMetricSource describedObject=1:CrossVersionObjectReference!#{} target=2:MetricTarget!#{} metric=3:MetricIdentifier!#{}
    ObjectMetricStatus metric=1:MetricIdentifier!#{} current=2:MetricValueStatus!#{} describedObject=3:CrossVersionObjectReference!#{}
    PodsMetricSource metric=1:MetricIdentifier!#{} target=2:MetricTarget!#{}
    PodsMetricStatus metric=1:MetricIdentifier!#{} current=2:MetricValueStatus!#{}
    ResourceMetricSource name=1:s!#"" target=2:MetricTarget!#{}
    ResourceMetricStatus name=1:s!#"" current=2:MetricValueStatus!#{}
    package io.k8s.api.batch.v1 batch/v1
    CronJob! metadata=1:28.ObjectMeta#{} spec=2:CronJobSpec!#{} status=3:CronJobStatus#{}
    CronJobList! metadata=1:28.ListMeta#{} items=2:[CronJob!
    CronJobSpec schedule=1:s!#"" timeZone=8:s* startingDeadlineSeconds=2:l* concurrencyPolicy=3:s|Allow|Forbid|Replace suspend=4:b* jobTemplate=5:JobTemplateSpec!#{} successfulJobsHistoryLimit=6:i* failedJobsHistoryLimit=7:i*
    CronJobStatus active=1:[11.ObjectReference@a lastScheduleTime=4:t lastSuccessfulTime=5:t
    Job! metadata=1:28.ObjectMeta#{} spec=2:JobSpec#{} status=3:JobStatus#{}
    JobCondition type=1:s!#"" status=2:s!#"" lastProbeTime=3:t lastTransitionTime=4:t reason=5:s message=6:s
    JobList! metadata=1:28.ListMeta#{} items=2:[Job!
    JobSchedulingConfiguration schedulingPolicy=1:23.WorkloadPodGroupSchedulingPolicy schedulingConstraints=2:23.WorkloadPodGroupSchedulingConstraints disruptionMode=3:23.WorkloadPodGroupDisruptionMode resourceClaims=4:[23.WorkloadPodGroupResourceClaim@mname+mname
    JobSpec parallelism=1:i* completions=2:i* activeDeadlineSeconds=3:l* podFailurePolicy=11:PodFailurePolicy successPolicy=16:SuccessPolicy backoffLimit=7:i* backoffLimitPerIndex=12:i* maxFailedIndexes=13:i* selector=4:28.LabelSelector manualSelector=5:b* template=6:11.PodTemplateSpec!#{} ttlSecondsAfterFinished=8:i* completionMode=9:s*|Indexed|NonIndexed suspend=10:b* podReplacementPolicy=14:s*|Failed|TerminatingOrFailed managedBy=15:s* scheduling=17:JobSchedulingConfiguration
    JobStatus conditions=1:[JobCondition@a+mtype startTime=2:t completionTime=3:t active=4:i succeeded=5:i failed=6:i terminating=11:i* completedIndexes=7:s failedIndexes=10:s* uncountedTerminatedPods=8:UncountedTerminatedPods ready=9:i*
    JobTemplateSpec metadata=1:28.ObjectMeta#{} spec=2:JobSpec#{}
    PodFailurePolicy rules=1:[PodFailurePolicyRule!@a
    PodFailurePolicyOnExitCodesRequirement containerName=1:s* operator=2:s!#""|In|NotIn values=3:[i!@s
    PodFailurePolicyOnPodConditionsPattern type=1:s!#"" status=2:s#""
    PodFailurePolicyRule action=1:s!#""|Count|FailIndex|FailJob|Ignore onExitCodes=2:PodFailurePolicyOnExitCodesRequirement onPodConditions=3:[PodFailurePolicyOnPodConditionsPattern@a
    SuccessPolicy rules=1:[SuccessPolicyRule!@a
    SuccessPolicyRule succeededIndexes=1:s* succeededCount=2:i*
    UncountedTerminatedPods succeeded=1:[s@s failed=2:[s@s
    package io.k8s.api.certificates.v1 certificates.k8s.io/v1
    CertificateSigningRequest! metadata=1:28.ObjectMeta#{} spec=2:CertificateSigningRequestSpec!#{} status=3:CertificateSigningRequestStatus#{}
    CertificateSigningRequestCondition type=1:s!#"" status=6:s!#"" reason=2:s message=3:s lastUpdateTime=4:t lastTransitionTime=5:t
    CertificateSigningRequestList! metadata=1:28.ListMeta#{} items=2:[CertificateSigningRequest!
    CertificateSigningRequestSpec request=1:y! signerName=7:s!#"" expirationSeconds=8:i* usages=5:[s@a username=2:s uid=3:s groups=4:[s@a extra=6:{[s
    CertificateSigningRequestStatus conditions=1:[CertificateSigningRequestCondition@mtype certificate=2:y
    ClusterTrustBundle! metadata=1:28.ObjectMeta#{} spec=2:ClusterTrustBundleSpec!#{}
    ClusterTrustBundleList! metadata=1:28.ListMeta#{} items=2:[ClusterTrustBundle!
    ClusterTrustBundleSpec signerName=1:s trustBundle=2:s!#""
    PodCertificateRequest! metadata=1:28.ObjectMeta#{} spec=2:PodCertificateRequestSpec!#{} status=3:PodCertificateRequestStatus#{}
    PodCertificateRequestList! metadata=1:28.ListMeta#{} items=2:[PodCertificateRequest!
    PodCertificateRequestSpec signerName=1:s!#"" podName=2:s!#"" podUID=3:s!#"" serviceAccountName=4:s!#"" serviceAccountUID=5:s!#"" nodeName=6:s!#"" nodeUID=7:s!#"" maxExpirationSeconds=8:i*#86400 stubPKCS10Request=12:y! unverifiedUserAnnotations=11:{s
    PodCertificateRequestStatus conditions=1:[28.Condition@mtype+mtype certificateChain=2:s notBefore=4:t beginRefreshAt=5:t notAfter=6:t
    package io.k8s.api.certificates.v1beta1 certificates.k8s.io/v1beta1
    ClusterTrustBundle! metadata=1:28.ObjectMeta#{} spec=2:8.ClusterTrustBundleSpec!#{}
    ClusterTrustBundleList! metadata=1:28.ListMeta#{} items=2:[ClusterTrustBundle!
    PodCertificateRequest! metadata=1:28.ObjectMeta#{} spec=2:8.PodCertificateRequestSpec!#{} status=3:8.PodCertificateRequestStatus#{}
    PodCertificateRequestList! metadata=1:28.ListMeta#{} items=2:[PodCertificateRequest!
    package io.k8s.api.coordination.v1 coordination.k8s.io/v1
    Lease! metadata=1:28.ObjectMeta#{} spec=2:LeaseSpec#{}
    LeaseList! metadata=1:28.ListMeta#{} items=2:[Lease!
    LeaseSpec holderIdentity=1:s* leaseDurationSeconds=2:i* acquireTime=3:u renewTime=4:u leaseTransitions=5:i* strategy=6:s* preferredHolder=7:s*
    package io.k8s.api.core.v1 v1
    AWSElasticBlockStoreVolumeSource volumeID=1:s!#"" fsType=2:s partition=3:i readOnly=4:b
    Affinity nodeAffinity=1:NodeAffinity podAffinity=2:PodAffinity podAntiAffinity=3:PodAntiAffinity
    AppArmorProfile type=1:s!#""|Localhost|RuntimeDefault|Unconfined localhostProfile=2:s*
    AttachedVolume name=1:s!#"" devicePath=2:s!#""
    AzureDiskVolumeSource diskName=1:s!#"" diskURI=2:s!#"" cachingMode=3:s*#"ReadWrite"|None|ReadOnly|ReadWrite fsType=4:s*#"ext4" readOnly=5:b*#false kind=6:s*#"Shared"|Dedicated|Managed|Shared
    AzureFilePersistentVolumeSource secretName=1:s!#"" shareName=2:s!#"" readOnly=3:b secretNamespace=4:s*
    AzureFileVolumeSource secretName=1:s!#"" shareName=2:s!#"" readOnly=3:b
    Binding! metadata=1:28.ObjectMeta#{} target=2:ObjectReference!#{}
    CSIPersistentVolumeSource driver=1:s!#"" volumeHandle=2:s!#"" readOnly=3:b fsType=4:s volumeAttributes=5:{s controllerPublishSecretRef=6:SecretReference nodeStageSecretRef=7:SecretReference nodePublishSecretRef=8:SecretReference controllerExpandSecretRef=9:SecretReference nodeExpandSecretRef=10:SecretReference
    CSIVolumeSource driver=1:s!#"" readOnly=2:b* fsType=3:s* volumeAttributes=4:{s nodePublishSecretRef=5:LocalObjectReference
    Capabilities add=1:[s@a drop=2:[s@a
    CephFSPersistentVolumeSource monitors=1:[s!@a path=2:s user=3:s secretFile=4:s secretRef=5:SecretReference readOnly=6:b
    CephFSVolumeSource monitors=1:[s!@a path=2:s user=3:s secretFile=4:s secretRef=5:LocalObjectReference readOnly=6:b
    CinderPersistentVolumeSource volumeID=1:s!#"" fsType=2:s readOnly=3:b secretRef=4:SecretReference
    CinderVolumeSource volumeID=1:s!#"" fsType=2:s readOnly=3:b secretRef=4:LocalObjectReference
    ClientIPConfig timeoutSeconds=1:i*
    ClusterTrustBundleProjection name=1:s* signerName=2:s* labelSelector=3:28.LabelSelector optional=5:b* path=4:s!#"" user=6:l*
    ComponentCondition type=1:s!#"" status=2:s!#"" message=3:s error=4:s
    ComponentStatus! metadata=1:28.ObjectMeta#{} conditions=2:[ComponentCondition@mtype+mtype
    ComponentStatusList! metadata=1:28.ListMeta#{} items=2:[ComponentStatus!
    ConfigMap! metadata=1:28.ObjectMeta#{} immutable=4:b* data=2:{s binaryData=3:{y
    ConfigMapEnvSource name=1/1:s#"" optional=2:b*
    ConfigMapKeySelector name=1/1:s%a#"" key=2:s!%a#"" optional=3:b*%a
    ConfigMapList! metadata=1:28.ListMeta#{} items=2:[ConfigMap!
    ConfigMapNodeConfigSource namespace=1:s!#"" name=2:s!#"" uid=3:s resourceVersion=4:s kubeletConfigKey=5:s!#""
    ConfigMapProjection name=1/1:s#"" items=2:[KeyToPath@a optional=4:b*
    ConfigMapVolumeSource name=1/1:s#"" items=2:[KeyToPath@a defaultMode=3:i* optional=4:b* defaultUser=5:l*
    Container name=1:s!#"" image=2:s command=3:[s@a args=4:[s@a workingDir=5:s ports=6:[ContainerPort@mcontainerPort,protocol+mcontainerPort envFrom=19:[EnvFromSource@a env=7:[EnvVar@mname+mname resources=8:ResourceRequirements#{} resizePolicy=23:[ContainerResizePolicy@a restartPolicy=24:s* restartPolicyRules=25:[ContainerRestartRule@a volumeMounts=9:[VolumeMount@mmountPath+mmountPath volumeDevices=21:[VolumeDevice@mdevicePath+mdevicePath livenessProbe=10:Probe readinessProbe=11:Probe startupProbe=22:Probe lifecycle=12:Lifecycle terminationMessagePath=13:s terminationMessagePolicy=20:s|FallbackToLogsOnError|File imagePullPolicy=14:s|Always|IfNotPresent|Never securityContext=15:SecurityContext stdin=16:b stdinOnce=17:b tty=18:b
    ContainerExtendedResourceRequest containerName=1:s!#"" resourceName=2:s!#"" requestName=3:s!#""
    ContainerImage names=1:[s@a sizeBytes=2:l
    ContainerPort name=1:s hostPort=2:i containerPort=3:i!#0 protocol=4:s#"TCP"|SCTP|TCP|UDP hostIP=5:s
    ContainerResizePolicy resourceName=1:s!#"" restartPolicy=2:s!#""
    ContainerRestartRule action=1:s! exitCodes=2:ContainerRestartRuleOnExitCodes
    ContainerRestartRuleOnExitCodes operator=1:s! values=2:[i@s
    ContainerState waiting=1:ContainerStateWaiting running=2:ContainerStateRunning terminated=3:ContainerStateTerminated
    ContainerStateRunning startedAt=1:t
    ContainerStateTerminated exitCode=1:i!#0 signal=2:i reason=3:s message=4:s startedAt=5:t finishedAt=6:t containerID=7:s
    ContainerStateWaiting reason=1:s message=2:s
    ContainerStatus name=1:s!#"" state=2:ContainerState#{} lastState=3:ContainerState#{} ready=4:b!#false restartCount=5:i!#0 image=6:s!#"" imageID=7:s!#"" containerID=8:s started=9:b* allocatedResources=10:{q resources=11:ResourceRequirements volumeMounts=12:[VolumeMountStatus@mmountPath+mmountPath user=13:ContainerUser allocatedResourcesStatus=14:[ResourceStatus@mname+mname stopSignal=15:s*|SIGABRT|SIGALRM|SIGBUS|SIGCHLD|SIGCLD|SIGCONT|SIGFPE|SIGHUP|SIGILL|SIGINT|SIGIO|SIGIOT|SIGKILL|SIGPIPE|SIGPOLL|SIGPROF|SIGPWR|SIGQUIT|SIGRTMAX|SIGRTMAX-1|SIGRTMAX-10|SIGRTMAX-11|SIGRTMAX-12|SIGRTMAX-13|SIGRTMAX-14|SIGRTMAX-2|SIGRTMAX-3|SIGRTMAX-4|SIGRTMAX-5|SIGRTMAX-6|SIGRTMAX-7|SIGRTMAX-8|SIGRTMAX-9|SIGRTMIN|SIGRTMIN+1|SIGRTMIN+10|SIGRTMIN+11|SIGRTMIN+12|SIGRTMIN+13|SIGRTMIN+14|SIGRTMIN+15|SIGRTMIN+2|SIGRTMIN+3|SIGRTMIN+4|SIGRTMIN+5|SIGRTMIN+6|SIGRTMIN+7|SIGRTMIN+8|SIGRTMIN+9|SIGSEGV|SIGSTKFLT|SIGSTOP|SIGSYS|SIGTERM|SIGTRAP|SIGTSTP|SIGTTIN|SIGTTOU|SIGURG|SIGUSR1|SIGUSR2|SIGVTALRM|SIGWINCH|SIGXCPU|SIGXFSZ
    ContainerUser linux=1:LinuxContainerUser
    DaemonEndpoint Port=1:i!#0
    DownwardAPIProjection items=1:[DownwardAPIVolumeFile@a
    DownwardAPIVolumeFile path=1:s!#"" fieldRef=2:ObjectFieldSelector resourceFieldRef=3:ResourceFieldSelector mode=4:i* user=5:l*
    DownwardAPIVolumeSource items=1:[DownwardAPIVolumeFile@a defaultMode=2:i* defaultUser=3:l*
    EmptyDirVolumeSource medium=1:s sizeLimit=2:q mode=3:i*
    EndpointAddress ip=1:s!%a#"" hostname=3:s%a nodeName=4:s*%a targetRef=2:ObjectReference%a
    EndpointPort name=1:s%a port=2:i!%a#0 protocol=3:s%a|SCTP|TCP|UDP appProtocol=4:s*%a
    EndpointSubset addresses=1:[EndpointAddress@a notReadyAddresses=2:[EndpointAddress@a ports=3:[EndpointPort@a
    Endpoints! metadata=1:28.ObjectMeta#{} subsets=2:[EndpointSubset@a
    EndpointsList! metadata=1:28.ListMeta#{} items=2:[Endpoints!
    EnvFromSource prefix=1:s configMapRef=2:ConfigMapEnvSource secretRef=3:SecretEnvSource
    EnvVar name=1:s!#"" value=2:s valueFrom=3:EnvVarSource
    EnvVarSource fieldRef=1:ObjectFieldSelector resourceFieldRef=2:ResourceFieldSelector configMapKeyRef=3:ConfigMapKeySelector secretKeyRef=4:SecretKeySelector fileKeyRef=5:FileKeySelector
    EphemeralContainer name=1/1:s!#"" image=1/2:s command=1/3:[s@a args=1/4:[s@a workingDir=1/5:s ports=1/6:[ContainerPort@mcontainerPort,protocol+mcontainerPort envFrom=1/19:[EnvFromSource@a env=1/7:[EnvVar@mname+mname resources=1/8:ResourceRequirements#{} resizePolicy=1/23:[ContainerResizePolicy@a restartPolicy=1/24:s* restartPolicyRules=1/25:[ContainerRestartRule@a volumeMounts=1/9:[VolumeMount@mmountPath+mmountPath volumeDevices=1/21:[VolumeDevice@mdevicePath+mdevicePath livenessProbe=1/10:Probe readinessProbe=1/11:Probe startupProbe=1/22:Probe lifecycle=1/12:Lifecycle terminationMessagePath=1/13:s terminationMessagePolicy=1/20:s|FallbackToLogsOnError|File imagePullPolicy=1/14:s|Always|IfNotPresent|Never securityContext=1/15:SecurityContext stdin=1/16:b stdinOnce=1/17:b tty=1/18:b targetContainerName=2:s
    EphemeralVolumeSource volumeClaimTemplate=1:PersistentVolumeClaimTemplate
    Event! metadata=1:28.ObjectMeta!#{} involvedObject=2:ObjectReference!#{} reason=3:s message=4:s source=5:EventSource#{} firstTimestamp=6:t lastTimestamp=7:t count=8:i type=9:s eventTime=10:u series=11:EventSeries action=12:s related=13:ObjectReference reportingComponent=14:s#"" reportingInstance=15:s#""
    EventList! metadata=1:28.ListMeta#{} items=2:[Event!
    EventSeries count=1:i lastObservedTime=2:u
    EventSource component=1:s host=2:s
    EvictionResponder name=1:s!%a#"" priority=2:i!*%a
    ExecAction command=1:[s@a
    FCVolumeSource targetWWNs=1:[s@a lun=2:i* fsType=3:s readOnly=4:b wwids=5:[s@a
    FileKeySelector volumeName=1:s!%a#"" path=2:s!%a#"" key=3:s!%a#"" optional=4:b*%a#false
    FlexPersistentVolumeSource driver=1:s!#"" fsType=2:s secretRef=3:SecretReference readOnly=4:b options=5:{s
    FlexVolumeSource driver=1:s!#"" fsType=2:s secretRef=3:LocalObjectReference readOnly=4:b options=5:{s
    FlockerVolumeSource datasetName=1:s datasetUUID=2:s
    GCEPersistentDiskVolumeSource pdName=1:s!#"" fsType=2:s partition=3:i readOnly=4:b
    GRPCAction port=1:i!#0 service=2:s*#"" mode=3:s*|Plaintext|TLS
    GitRepoVolumeSource repository=1:s!#"" revision=2:s directory=3:s
    GlusterfsPersistentVolumeSource endpoints=1:s!#"" path=2:s!#"" readOnly=3:b endpointsNamespace=4:s*
    GlusterfsVolumeSource endpoints=1:s!#"" path=2:s!#"" readOnly=3:b
    HTTPGetAction path=1:s port=2:x! host=3:s scheme=4:s|HTTP|HTTPS httpHeaders=5:[HTTPHeader@a protocol=6:s*|HTTP1|HTTP2
    HTTPHeader name=1:s!#"" value=2:s!#""
    HostAlias ip=1:s!#"" hostnames=2:[s@a
    HostIP ip=1:s!#""
    HostPathVolumeSource path=1:s!#"" type=2:s*||BlockDevice|CharDevice|Directory|DirectoryOrCreate|File|FileOrCreate|Socket
    ISCSIPersistentVolumeSource targetPortal=1:s!#"" iqn=2:s!#"" lun=3:i!#0 iscsiInterface=4:s#"default" fsType=5:s readOnly=6:b portals=7:[s@a chapAuthDiscovery=8:b chapAuthSession=11:b secretRef=10:SecretReference initiatorName=12:s*
    ISCSIVolumeSource targetPortal=1:s!#"" iqn=2:s!#"" lun=3:i!#0 iscsiInterface=4:s#"default" fsType=5:s readOnly=6:b portals=7:[s@a chapAuthDiscovery=8:b chapAuthSession=11:b secretRef=10:LocalObjectReference initiatorName=12:s*
    ImageVolumeSource reference=1:s pullPolicy=2:s|Always|IfNotPresent|Never
    ImageVolumeStatus imageRef=1:s!
    KeyToPath key=1:s!#"" path=2:s!#"" mode=3:i* user=4:l*
    Lifecycle postStart=1:LifecycleHandler preStop=2:LifecycleHandler stopSignal=3:s*|SIGABRT|SIGALRM|SIGBUS|SIGCHLD|SIGCLD|SIGCONT|SIGFPE|SIGHUP|SIGILL|SIGINT|SIGIO|SIGIOT|SIGKILL|SIGPIPE|SIGPOLL|SIGPROF|SIGPWR|SIGQUIT|SIGRTMAX|SIGRTMAX-1|SIGRTMAX-10|SIGRTMAX-11|SIGRTMAX-12|SIGRTMAX-13|SIGRTMAX-14|SIGRTMAX-2|SIGRTMAX-3|SIGRTMAX-4|SIGRTMAX-5|SIGRTMAX-6|SIGRTMAX-7|SIGRTMAX-8|SIGRTMAX-9|SIGRTMIN|SIGRTMIN+1|SIGRTMIN+10|SIGRTMIN+11|SIGRTMIN+12|SIGRTMIN+13|SIGRTMIN+14|SIGRTMIN+15|SIGRTMIN+2|SIGRTMIN+3|SIGRTMIN+4|SIGRTMIN+5|SIGRTMIN+6|SIGRTMIN+7|SIGRTMIN+8|SIGRTMIN+9|SIGSEGV|SIGSTKFLT|SIGSTOP|SIGSYS|SIGTERM|SIGTRAP|SIGTSTP|SIGTTIN|SIGTTOU|SIGURG|SIGUSR1|SIGUSR2|SIGVTALRM|SIGWINCH|SIGXCPU|SIGXFSZ
    LifecycleHandler exec=1:ExecAction httpGet=2:HTTPGetAction tcpSocket=3:TCPSocketAction sleep=4:SleepAction
    LimitRange! metadata=1:28.ObjectMeta#{} spec=2:LimitRangeSpec#{}
    LimitRangeItem type=1:s!#"" max=2:{q min=3:{q default=4:{q defaultRequest=5:{q maxLimitRequestRatio=6:{q
    LimitRangeList! metadata=1:28.ListMeta#{} items=2:[LimitRange!
    LimitRangeSpec limits=1:[LimitRangeItem!@a
    LinuxContainerUser uid=1:l!#0 gid=2:l!#0 supplementalGroups=3:[l@a
    LoadBalancerIngress ip=1:s hostname=2:s ipMode=3:s* ports=4:[PortStatus@a
    LoadBalancerStatus ingress=1:[LoadBalancerIngress@a
    LocalObjectReference name=1:s%a#""
    LocalVolumeSource path=1:s!#"" fsType=2:s*
    ModifyVolumeStatus targetVolumeAttributesClassName=1:s status=2:s!#""|InProgress|Infeasible|Pending
    NFSVolumeSource server=1:s!#"" path=2:s!#"" readOnly=3:b
    Namespace! metadata=1:28.ObjectMeta#{} spec=2:NamespaceSpec#{} status=3:NamespaceStatus#{}
    NamespaceCondition type=1:s!#"" status=2:s!#"" lastTransitionTime=4:t reason=5:s message=6:s
    NamespaceList! metadata=1:28.ListMeta#{} items=2:[Namespace!
    NamespaceSpec finalizers=1:[s@a
    NamespaceStatus phase=1:s|Active|Terminating conditions=2:[NamespaceCondition@mtype+mtype
    Node! metadata=1:28.ObjectMeta#{} spec=2:NodeSpec#{} status=3:NodeStatus#{}
    NodeAddress type=1:s!#"" address=2:s!#""
    NodeAffinity requiredDuringSchedulingIgnoredDuringExecution=1:NodeSelector preferredDuringSchedulingIgnoredDuringExecution=2:[PreferredSchedulingTerm@a
    NodeAllocatableMappedResources name=1:s!#"" quantity=2:q!
    NodeAllocatableOverheadResources name=1:s!#"" perPod=2:q perContainer=3:q
    NodeAllocatableResourceClaimStatus resourceClaimName=1:s!#"" containers=2:[s@s mapping=4:[NodeAllocatableMappedResources@mname+mname overhead=5:[NodeAllocatableOverheadResources@mname+mname
    NodeCondition type=1:s!#"" status=2:s!#"" lastHeartbeatTime=3:t lastTransitionTime=4:t reason=5:s message=6:s
    NodeConfigSource configMap=2:ConfigMapNodeConfigSource
    NodeConfigStatus assigned=1:NodeConfigSource active=2:NodeConfigSource lastKnownGood=3:NodeConfigSource error=4:s
    NodeDaemonEndpoints kubeletEndpoint=1:DaemonEndpoint#{}
    NodeFeatures supplementalGroupsPolicy=1:b*
    NodeList! metadata=1:28.ListMeta#{} items=2:[Node!
    NodePodPreemptionPolicy disableResizePreemption=1:[s@s
    NodeRuntimeHandler name=1:s#"" features=2:NodeRuntimeHandlerFeatures
    NodeRuntimeHandlerFeatures recursiveReadOnlyMounts=1:b* userNamespaces=2:b*
    NodeSelector nodeSelectorTerms=1:[NodeSelectorTerm!@a%a
    NodeSelectorRequirement key=1:s!#"" operator=2:s!#""|DoesNotExist|Exists|Gt|In|Lt|NotIn values=3:[s@a
    NodeSelectorTerm matchExpressions=1:[NodeSelectorRequirement@a%a matchFields=2:[NodeSelectorRequirement@a%a
    NodeSpec podCIDR=1:s podCIDRs=7:[s@s+m providerID=3:s unschedulable=4:b taints=5:[Taint@a configSource=6:NodeConfigSource externalID=2:s podPreemptionPolicy=8:NodePodPreemptionPolicy
    NodeStatus capacity=1:{q allocatable=2:{q phase=3:s|Pending|Running|Terminated conditions=4:[NodeCondition@mtype+mtype addresses=5:[NodeAddress@mtype+mtype daemonEndpoints=6:NodeDaemonEndpoints#{} nodeInfo=7:NodeSystemInfo#{} images=8:[ContainerImage@a volumesInUse=9:[s@a volumesAttached=10:[AttachedVolume@a config=11:NodeConfigStatus runtimeHandlers=12:[NodeRuntimeHandler@a features=13:NodeFeatures declaredFeatures=14:[s@a
    NodeSwapStatus capacity=1:l*
    NodeSystemInfo machineID=1:s!#"" systemUUID=2:s!#"" bootID=3:s!#"" kernelVersion=4:s!#"" osImage=5:s!#"" containerRuntimeVersion=6:s!#"" kubeletVersion=7:s!#"" kubeProxyVersion=8:s!#"" operatingSystem=9:s!#"" architecture=10:s!#"" swap=11:NodeSwapStatus runningInUserNamespace=12:b*
    ObjectFieldSelector apiVersion=1:s%a fieldPath=2:s!%a#""
    ObjectReference kind=1:s%a namespace=2:s%a name=3:s%a uid=4:s%a apiVersion=5:s%a resourceVersion=6:s%a fieldPath=7:s%a
    PersistentVolume! metadata=1:28.ObjectMeta#{} spec=2:PersistentVolumeSpec#{} status=3:PersistentVolumeStatus#{}
    PersistentVolumeClaim! metadata=1:28.ObjectMeta#{} spec=2:PersistentVolumeClaimSpec#{} status=3:PersistentVolumeClaimStatus#{}
    PersistentVolumeClaimCondition type=1:s!#"" status=2:s!#"" lastProbeTime=3:t lastTransitionTime=4:t reason=5:s message=6:s
    PersistentVolumeClaimList! metadata=1:28.ListMeta#{} items=2:[PersistentVolumeClaim!
    PersistentVolumeClaimSpec accessModes=1:[s@a selector=4:28.LabelSelector resources=2:VolumeResourceRequirements#{} volumeName=3:s storageClassName=5:s* volumeMode=6:s*|Block|Filesystem dataSource=7:TypedLocalObjectReference dataSourceRef=8:TypedObjectReference volumeAttributesClassName=9:s*
    PersistentVolumeClaimStatus phase=1:s|Bound|Lost|Pending accessModes=2:[s@a capacity=3:{q conditions=4:[PersistentVolumeClaimCondition@mtype+mtype allocatedResources=5:{q allocatedResourceStatuses=7:{s%g currentVolumeAttributesClassName=8:s* modifyVolumeStatus=9:ModifyVolumeStatus healthStatus=10:VolumeHealthStatus
    PersistentVolumeClaimTemplate metadata=1:28.ObjectMeta#{} spec=2:PersistentVolumeClaimSpec!#{}
    PersistentVolumeClaimVolumeSource claimName=1:s!#"" readOnly=2:b
    PersistentVolumeList! metadata=1:28.ListMeta#{} items=2:[PersistentVolume!
    PersistentVolumeSpec capacity=1:{q gcePersistentDisk=2/1:GCEPersistentDiskVolumeSource awsElasticBlockStore=2/2:AWSElasticBlockStoreVolumeSource hostPath=2/3:HostPathVolumeSource glusterfs=2/4:GlusterfsPersistentVolumeSource nfs=2/5:NFSVolumeSource rbd=2/6:RBDPersistentVolumeSource iscsi=2/7:ISCSIPersistentVolumeSource cinder=2/8:CinderPersistentVolumeSource cephfs=2/9:CephFSPersistentVolumeSource fc=2/10:FCVolumeSource flocker=2/11:FlockerVolumeSource flexVolume=2/12:FlexPersistentVolumeSource azureFile=2/13:AzureFilePersistentVolumeSource vsphereVolume=2/14:VsphereVirtualDiskVolumeSource quobyte=2/15:QuobyteVolumeSource azureDisk=2/16:AzureDiskVolumeSource photonPersistentDisk=2/17:PhotonPersistentDiskVolumeSource portworxVolume=2/18:PortworxVolumeSource scaleIO=2/19:ScaleIOPersistentVolumeSource local=2/20:LocalVolumeSource storageos=2/21:StorageOSPersistentVolumeSource csi=2/22:CSIPersistentVolumeSource accessModes=3:[s@a claimRef=4:ObjectReference%g persistentVolumeReclaimPolicy=5:s|Delete|Recycle|Retain storageClassName=6:s mountOptions=7:[s@a volumeMode=8:s*|Block|Filesystem nodeAffinity=9:VolumeNodeAffinity volumeAttributesClassName=10:s*
    PersistentVolumeStatus phase=1:s|Available|Bound|Failed|Pending|Released message=2:s reason=3:s lastPhaseTransitionTime=4:t
    PhotonPersistentDiskVolumeSource pdID=1:s!#"" fsType=2:s
    Pod! metadata=1:28.ObjectMeta#{} spec=2:PodSpec#{} status=3:PodStatus#{}
    PodAffinity requiredDuringSchedulingIgnoredDuringExecution=1:[PodAffinityTerm@a preferredDuringSchedulingIgnoredDuringExecution=2:[WeightedPodAffinityTerm@a
    PodAffinityTerm labelSelector=1:28.LabelSelector namespaces=2:[s@a topologyKey=3:s!#"" namespaceSelector=4:28.LabelSelector matchLabelKeys=5:[s@a mismatchLabelKeys=6:[s@a
    PodAntiAffinity requiredDuringSchedulingIgnoredDuringExecution=1:[PodAffinityTerm@a preferredDuringSchedulingIgnoredDuringExecution=2:[WeightedPodAffinityTerm@a
    PodCertificateProjection signerName=1:s! keyType=2:s! maxExpirationSeconds=3:i* credentialBundlePath=4:s keyPath=5:s certificateChainPath=6:s userAnnotations=7:{s user=8:l*
    PodCondition type=1:s!#"" observedGeneration=7:l status=2:s!#"" lastProbeTime=3:t lastTransitionTime=4:t reason=5:s message=6:s
    PodDNSConfig nameservers=1:[s@a searches=2:[s@a options=3:[PodDNSConfigOption@a
    PodDNSConfigOption name=1:s value=2:s*
    PodExtendedResourceClaimStatus requestMappings=1:[ContainerExtendedResourceRequest!@a resourceClaimName=2:s!#""
    PodIP ip=1:s!#""
    PodList! metadata=1:28.ListMeta#{} items=2:[Pod!
    PodOS name=1:s!#""
    PodReadinessGate conditionType=1:s!#""
    PodResourceClaim name=1:s!#"" resourceClaimName=3:s* resourceClaimTemplateName=4:s*
    PodResourceClaimStatus name=1:s!#"" resourceClaimName=2:s*
    PodSchedulingGate name=1:s!#""
    PodSchedulingGroup podGroupName=1:s*
    PodSecurityContext seLinuxOptions=1:SELinuxOptions windowsOptions=8:WindowsSecurityContextOptions runAsUser=2:l* runAsGroup=6:l* runAsNonRoot=3:b* supplementalGroups=4:[l@a supplementalGroupsPolicy=12:s*|Merge|Strict fsGroup=5:l* sysctls=7:[Sysctl@a fsGroupChangePolicy=9:s*|Always|OnRootMismatch seccompProfile=10:SeccompProfile appArmorProfile=11:AppArmorProfile seLinuxChangePolicy=13:s*
    PodSpec volumes=1:[Volume@mname+kname initContainers=20:[Container@mname+mname containers=2:[Container!@mname+mname ephemeralContainers=34:[EphemeralContainer@mname+mname restartPolicy=3:s|Always|Never|OnFailure terminationGracePeriodSeconds=4:l* activeDeadlineSeconds=5:l* dnsPolicy=6:s|ClusterFirst|ClusterFirstWithHostNet|Default|None nodeSelector=7:{s%a serviceAccountName=8:s serviceAccount=9:s automountServiceAccountToken=21:b* nodeName=10:s hostNetwork=11:b hostPID=12:b hostIPC=13:b shareProcessNamespace=27:b* securityContext=14:PodSecurityContext imagePullSecrets=15:[LocalObjectReference@mname+mname hostname=16:s subdomain=17:s affinity=18:Affinity schedulerName=19:s tolerations=22:[Toleration@a hostAliases=23:[HostAlias@mip+mip priorityClassName=24:s priority=25:i* dnsConfig=26:PodDNSConfig readinessGates=28:[PodReadinessGate@a runtimeClassName=29:s* enableServiceLinks=30:b* preemptionPolicy=31:s*|Never|PreemptLowerPriority overhead=32:{q topologySpreadConstraints=33:[TopologySpreadConstraint@mtopologyKey,whenUnsatisfiable+mtopologyKey setHostnameAsFQDN=35:b* os=36:PodOS hostUsers=37:b* schedulingGates=38:[PodSchedulingGate@mname+mname resourceClaims=39:[PodResourceClaim@mname+kname resources=40:ResourceRequirements hostnameOverride=41:s* schedulingGroup=43:PodSchedulingGroup evictionResponders=44:[EvictionResponder@mname+mname
    PodStatus observedGeneration=17:l phase=1:s|Failed|Pending|Running|Succeeded|Unknown conditions=2:[PodCondition@mtype+mtype message=3:s reason=4:s nominatedNodeName=11:s hostIP=5:s hostIPs=16:[HostIP@a+mip podIP=6:s podIPs=12:[PodIP@mip+mip startTime=7:t initContainerStatuses=10:[ContainerStatus@a containerStatuses=8:[ContainerStatus@a qosClass=9:s|BestEffort|Burstable|Guaranteed ephemeralContainerStatuses=13:[ContainerStatus@a resize=14:s resourceClaimStatuses=15:[PodResourceClaimStatus@mname+kname extendedResourceClaimStatus=18:PodExtendedResourceClaimStatus allocatedResources=19:{q resources=20:ResourceRequirements nodeAllocatableResourceClaimStatuses=21:[NodeAllocatableResourceClaimStatus@mresourceClaimName+mresourceClaimName volumeHealth=22:[PodVolumeHealth@mname
    PodTemplate! metadata=1:28.ObjectMeta#{} template=2:PodTemplateSpec#{}
    PodTemplateList! metadata=1:28.ListMeta#{} items=2:[PodTemplate!
    PodTemplateSpec metadata=1:28.ObjectMeta#{} spec=2:PodSpec#{}
    PodVolumeHealth name=1:s!#"" healthConditions=2:[VolumeHealthCondition@mstatus,reason+mstatus lastTransitionTime=3:t
    PortStatus port=1:i!#0 protocol=2:s!#""|SCTP|TCP|UDP error=3:s*
    PortworxVolumeSource volumeID=1:s!#"" fsType=2:s readOnly=3:b
    PreferredSchedulingTerm weight=1:i!#0 preference=2:NodeSelectorTerm!#{}
    Probe exec=1/1:ExecAction httpGet=1/2:HTTPGetAction tcpSocket=1/3:TCPSocketAction grpc=1/4:GRPCAction initialDelaySeconds=2:i timeoutSeconds=3:i periodSeconds=4:i successThreshold=5:i failureThreshold=6:i terminationGracePeriodSeconds=7:l*
    ProjectedVolumeSource sources=1:[VolumeProjection@a defaultMode=2:i* defaultUser=3:l*
    QuobyteVolumeSource registry=1:s!#"" volume=2:s!#"" readOnly=3:b user=4:s group=5:s tenant=6:s
    RBDPersistentVolumeSource monitors=1:[s!@a image=2:s!#"" fsType=3:s pool=4:s#"rbd" user=5:s#"admin" keyring=6:s#"/etc/ceph/keyring" secretRef=7:SecretReference readOnly=8:b
    RBDVolumeSource monitors=1:[s!@a image=2:s!#"" fsType=3:s pool=4:s#"rbd" user=5:s#"admin" keyring=6:s#"/etc/ceph/keyring" secretRef=7:LocalObjectReference readOnly=8:b
    RangeAllocation! metadata=1:28.ObjectMeta#{} range=2:s data=3:y
    ReplicationController! metadata=1:28.ObjectMeta#{} spec=2:ReplicationControllerSpec#{} status=3:ReplicationControllerStatus#{}
    ReplicationControllerCondition type=1:s!#"" status=2:s!#"" lastTransitionTime=3:t reason=4:s message=5:s
    ReplicationControllerList! metadata=1:28.ListMeta#{} items=2:[ReplicationController!
    ReplicationControllerSpec replicas=1:i*#1 minReadySeconds=4:i#0 selector=2:{s%a template=3:PodTemplateSpec
    ReplicationControllerStatus replicas=1:i!#0 fullyLabeledReplicas=2:i readyReplicas=4:i availableReplicas=5:i observedGeneration=3:l conditions=6:[ReplicationControllerCondition@mtype+mtype
    ResourceClaim name=1:s!#"" request=2:s
    ResourceFieldSelector containerName=1:s%a resource=2:s!%a#"" divisor=3:q%a
    ResourceHealth resourceID=1:s!#"" health=2:s message=6:s*
    ResourceQuota! metadata=1:28.ObjectMeta#{} spec=2:ResourceQuotaSpec#{} status=3:ResourceQuotaStatus#{}
    ResourceQuotaList! metadata=1:28.ListMeta#{} items=2:[ResourceQuota!
    ResourceQuotaSpec hard=1:{q scopes=2:[s@a scopeSelector=3:ScopeSelector
    ResourceQuotaStatus hard=1:{q used=2:{q
    ResourceRequirements limits=1:{q requests=2:{q claims=3:[ResourceClaim@mname
    ResourceStatus name=1:s!#"" resources=2:[ResourceHealth@mresourceID
    SELinuxOptions user=1:s role=2:s type=3:s level=4:s
    ScaleIOPersistentVolumeSource gateway=1:s!#"" system=2:s!#"" secretRef=3:SecretReference! sslEnabled=4:b protectionDomain=5:s storagePool=6:s storageMode=7:s#"ThinProvisioned" volumeName=8:s fsType=9:s#"xfs" readOnly=10:b
    ScaleIOVolumeSource gateway=1:s!#"" system=2:s!#"" secretRef=3:LocalObjectReference! sslEnabled=4:b protectionDomain=5:s storagePool=6:s storageMode=7:s#"ThinProvisioned" volumeName=8:s fsType=9:s#"xfs" readOnly=10:b
    ScopeSelector matchExpressions=1:[ScopedResourceSelectorRequirement@a%a
    ScopedResourceSelectorRequirement scopeName=1:s!#""|BestEffort|CrossNamespacePodAffinity|NotBestEffort|NotTerminating|PriorityClass|Terminating|VolumeAttributesClass operator=2:s!#""|DoesNotExist|Exists|In|NotIn values=3:[s@a
    SeccompProfile type=1:s!#""|Localhost|RuntimeDefault|Unconfined localhostProfile=2:s*
    Secret! metadata=1:28.ObjectMeta#{} immutable=5:b* data=2:{y stringData=4:{s type=3:s
    SecretEnvSource name=1/1:s#"" optional=2:b*
    SecretKeySelector name=1/1:s%a#"" key=2:s!%a#"" optional=3:b*%a
    SecretList! metadata=1:28.ListMeta#{} items=2:[Secret!
    SecretProjection name=1/1:s#"" items=2:[KeyToPath@a optional=4:b*
    SecretReference name=1:s%a namespace=2:s%a
    SecretVolumeSource secretName=1:s items=2:[KeyToPath@a defaultMode=3:i* optional=4:b* defaultUser=5:l*
    SecurityContext capabilities=1:Capabilities privileged=2:b* seLinuxOptions=3:SELinuxOptions windowsOptions=10:WindowsSecurityContextOptions runAsUser=4:l* runAsGroup=8:l* runAsNonRoot=5:b* readOnlyRootFilesystem=6:b* allowPrivilegeEscalation=7:b* procMount=9:s*|Default|Unmasked seccompProfile=11:SeccompProfile appArmorProfile=12:AppArmorProfile
    Service! metadata=1:28.ObjectMeta#{} spec=2:ServiceSpec#{} status=3:ServiceStatus#{}
    ServiceAccount! metadata=1:28.ObjectMeta#{} secrets=2:[ObjectReference@mname+mname imagePullSecrets=3:[LocalObjectReference@a automountServiceAccountToken=4:b*
    ServiceAccountList! metadata=1:28.ListMeta#{} items=2:[ServiceAccount!
    ServiceAccountTokenProjection audience=1:s expirationSeconds=2:l* path=3:s!#"" user=4:l*
    ServiceList! metadata=1:28.ListMeta#{} items=2:[Service!
    ServicePort name=1:s protocol=2:s#"TCP"|SCTP|TCP|UDP appProtocol=6:s* port=3:i!#0 targetPort=4:x nodePort=5:i
    ServiceSpec ports=1:[ServicePort@mport,protocol+mport selector=2:{s%a clusterIP=3:s clusterIPs=18:[s@a type=4:s|ClusterIP|ExternalName|LoadBalancer|NodePort externalIPs=5:[s@a sessionAffinity=7:s|ClientIP|None loadBalancerIP=8:s loadBalancerSourceRanges=9:[s@a externalName=10:s externalTrafficPolicy=11:s|Cluster|Local healthCheckNodePort=12:i publishNotReadyAddresses=13:b sessionAffinityConfig=14:SessionAffinityConfig ipFamilies=19:[s@a ipFamilyPolicy=17:s*|PreferDualStack|RequireDualStack|SingleStack allocateLoadBalancerNodePorts=20:b* loadBalancerClass=21:s* internalTrafficPolicy=22:s*|Cluster|Local trafficDistribution=23:s*
    ServiceStatus loadBalancer=1:LoadBalancerStatus#{} conditions=2:[28.Condition@mtype+mtype
    SessionAffinityConfig clientIP=1:ClientIPConfig
    SleepAction seconds=1:l!#0
    StorageOSPersistentVolumeSource volumeName=1:s volumeNamespace=2:s fsType=3:s readOnly=4:b secretRef=5:ObjectReference
    StorageOSVolumeSource volumeName=1:s volumeNamespace=2:s fsType=3:s readOnly=4:b secretRef=5:LocalObjectReference
    Sysctl name=1:s!#"" value=2:s!#""
    TCPSocketAction port=1:x! host=2:s
    Taint key=1:s!#"" value=2:s effect=3:s!#""|NoExecute|NoSchedule|PreferNoSchedule timeAdded=4:t
    Toleration key=1:s operator=2:s|Equal|Exists|Gt|Lt value=3:s effect=4:s|NoExecute|NoSchedule|PreferNoSchedule tolerationSeconds=5:l*
    TopologySelectorLabelRequirement key=1:s!#"" values=2:[s!@a
    TopologySelectorTerm matchLabelExpressions=1:[TopologySelectorLabelRequirement@a%a
    TopologySpreadConstraint maxSkew=1:i!#0 topologyKey=2:s!#"" whenUnsatisfiable=3:s!#""|DoNotSchedule|ScheduleAnyway labelSelector=4:28.LabelSelector minDomains=5:i* nodeAffinityPolicy=6:s*|Honor|Ignore nodeTaintsPolicy=7:s*|Honor|Ignore matchLabelKeys=8:[s@a
    TypedLocalObjectReference apiGroup=1:s*%a kind=2:s!%a#"" name=3:s!%a#""
    TypedObjectReference apiGroup=1:s* kind=2:s!#"" name=3:s!#"" namespace=4:s*
    Volume name=1:s!#"" hostPath=2/1:HostPathVolumeSource emptyDir=2/2:EmptyDirVolumeSource gcePersistentDisk=2/3:GCEPersistentDiskVolumeSource awsElasticBlockStore=2/4:AWSElasticBlockStoreVolumeSource gitRepo=2/5:GitRepoVolumeSource secret=2/6:SecretVolumeSource nfs=2/7:NFSVolumeSource iscsi=2/8:ISCSIVolumeSource glusterfs=2/9:GlusterfsVolumeSource persistentVolumeClaim=2/10:PersistentVolumeClaimVolumeSource rbd=2/11:RBDVolumeSource flexVolume=2/12:FlexVolumeSource cinder=2/13:CinderVolumeSource cephfs=2/14:CephFSVolumeSource flocker=2/15:FlockerVolumeSource downwardAPI=2/16:DownwardAPIVolumeSource fc=2/17:FCVolumeSource azureFile=2/18:AzureFileVolumeSource configMap=2/19:ConfigMapVolumeSource vsphereVolume=2/20:VsphereVirtualDiskVolumeSource quobyte=2/21:QuobyteVolumeSource azureDisk=2/22:AzureDiskVolumeSource photonPersistentDisk=2/23:PhotonPersistentDiskVolumeSource projected=2/26:ProjectedVolumeSource portworxVolume=2/24:PortworxVolumeSource scaleIO=2/25:ScaleIOVolumeSource storageos=2/27:StorageOSVolumeSource csi=2/28:CSIVolumeSource ephemeral=2/29:EphemeralVolumeSource image=2/30:ImageVolumeSource
    VolumeDevice name=1:s!#"" devicePath=2:s!#""
    VolumeHealthCondition status=1:s!#""|DataLoss|Degraded|Inaccessible reason=2:s!#"" message=3:s
    VolumeHealthStatus healthConditions=1:[VolumeHealthCondition@mstatus,reason+mstatus lastTransitionTime=2:t
    VolumeMount name=1:s!#"" readOnly=2:b recursiveReadOnly=7:s* mountPath=3:s!#"" subPath=4:s mountPropagation=5:s*|Bidirectional|HostToContainer|None subPathExpr=6:s bindMountOptions=8:[s@s
    VolumeMountStatus name=1:s!#"" mountPath=2:s!#"" readOnly=3:b recursiveReadOnly=4:s* volumeStatus=5:VolumeStatus
    VolumeNodeAffinity required=1:NodeSelector
    VolumeProjection secret=1:SecretProjection downwardAPI=2:DownwardAPIProjection configMap=3:ConfigMapProjection serviceAccountToken=4:ServiceAccountTokenProjection clusterTrustBundle=5:ClusterTrustBundleProjection podCertificate=6:PodCertificateProjection
    VolumeResourceRequirements limits=1:{q requests=2:{q
    VolumeStatus image=1:ImageVolumeStatus
    VsphereVirtualDiskVolumeSource volumePath=1:s!#"" fsType=2:s storagePolicyName=3:s storagePolicyID=4:s
    WeightedPodAffinityTerm weight=1:i!#0 podAffinityTerm=2:PodAffinityTerm!#{}
    WindowsSecurityContextOptions gmsaCredentialSpecName=1:s* gmsaCredentialSpec=2:s* runAsUserName=3:s* hostProcess=4:b*
    package io.k8s.api.discovery.v1 discovery.k8s.io/v1
    Endpoint addresses=1:[s!@s conditions=2:EndpointConditions#{} hostname=3:s* targetRef=4:11.ObjectReference deprecatedTopology=5:{s nodeName=6:s* zone=7:s* hints=8:EndpointHints
    EndpointConditions ready=1:b* serving=2:b* terminating=3:b*
    EndpointHints forZones=1:[ForZone@a forNodes=2:[ForNode@a
    EndpointPort name=1:s*%a protocol=2:s*%a|SCTP|TCP|UDP port=3:i*%a appProtocol=4:s*%a
    EndpointSlice! metadata=1:28.ObjectMeta#{} addressType=4:s!#""|FQDN|IPv4|IPv6 endpoints=2:[Endpoint@a ports=3:[EndpointPort@a
    EndpointSliceList! metadata=1:28.ListMeta#{} items=2:[EndpointSlice!
    ForNode name=1:s!#""
    ForZone name=1:s!#""
    package io.k8s.api.events.v1 events.k8s.io/v1
    Event! metadata=1:28.ObjectMeta#{} eventTime=2:u! series=3:EventSeries reportingController=4:s reportingInstance=5:s action=6:s reason=7:s regarding=8:11.ObjectReference#{} related=9:11.ObjectReference note=10:s type=11:s deprecatedSource=12:11.EventSource#{} deprecatedFirstTimestamp=13:t deprecatedLastTimestamp=14:t deprecatedCount=15:i
    EventList! metadata=1:28.ListMeta#{} items=2:[Event!
    EventSeries count=1:i!#0 lastObservedTime=2:u!
    package io.k8s.api.flowcontrol.v1 flowcontrol.apiserver.k8s.io/v1
    ExemptPriorityLevelConfiguration nominalConcurrencyShares=1:i* lendablePercent=2:i*
    FlowDistinguisherMethod type=1:s!#""
    FlowSchema! metadata=1:28.ObjectMeta#{} spec=2:FlowSchemaSpec!#{} status=3:FlowSchemaStatus#{}
    FlowSchemaCondition type=1:s! status=2:s lastTransitionTime=3:t reason=4:s message=5:s
    FlowSchemaList! metadata=1:28.ListMeta#{} items=2:[FlowSchema!
    FlowSchemaSpec priorityLevelConfiguration=1:PriorityLevelConfigurationReference!#{} matchingPrecedence=2:i#0 distinguisherMethod=3:FlowDistinguisherMethod rules=4:[PolicyRulesWithSubjects@a
    FlowSchemaStatus conditions=1:[FlowSchemaCondition@mtype+mtype
    GroupSubject name=1:s!#""
    LimitResponse type=1:s!#"" queuing=2:QueuingConfiguration
    LimitedPriorityLevelConfiguration nominalConcurrencyShares=1:i* limitResponse=2:LimitResponse!#{} lendablePercent=3:i* borrowingLimitPercent=4:i*
    NonResourcePolicyRule verbs=1:[s!@s nonResourceURLs=6:[s!@s
    PolicyRulesWithSubjects subjects=1:[Subject!@a resourceRules=2:[ResourcePolicyRule@a nonResourceRules=3:[NonResourcePolicyRule@a
    PriorityLevelConfiguration! metadata=1:28.ObjectMeta#{} spec=2:PriorityLevelConfigurationSpec!#{} status=3:PriorityLevelConfigurationStatus#{}
    PriorityLevelConfigurationCondition type=1:s! status=2:s lastTransitionTime=3:t reason=4:s message=5:s
    PriorityLevelConfigurationList! metadata=1:28.ListMeta#{} items=2:[PriorityLevelConfiguration!
    PriorityLevelConfigurationReference name=1:s!#""
    PriorityLevelConfigurationSpec type=1:s!#"" limited=2:LimitedPriorityLevelConfiguration exempt=3:ExemptPriorityLevelConfiguration
    PriorityLevelConfigurationStatus conditions=1:[PriorityLevelConfigurationCondition@mtype+mtype
    QueuingConfiguration queues=1:i#0 handSize=2:i#0 queueLengthLimit=3:i#0
    ResourcePolicyRule verbs=1:[s!@s apiGroups=2:[s!@s resources=3:[s!@s clusterScope=4:b namespaces=5:[s@s
    ServiceAccountSubject namespace=1:s!#"" name=2:s!#""
    Subject kind=1:s!#"" user=2:UserSubject group=3:GroupSubject serviceAccount=4:ServiceAccountSubject
    UserSubject name=1:s!#""
    package io.k8s.api.networking.v1 networking.k8s.io/v1
    HTTPIngressPath path=1:s pathType=3:s!*|Exact|ImplementationSpecific|Prefix backend=2:IngressBackend!#{}
    HTTPIngressRuleValue paths=1:[HTTPIngressPath!@a
    IPAddress! metadata=1:28.ObjectMeta#{} spec=2:IPAddressSpec!#{}
    IPAddressList! metadata=1:28.ListMeta#{} items=2:[IPAddress!
    IPAddressSpec parentRef=1:ParentReference!
    IPBlock cidr=1:s!#"" except=2:[s@a
    Ingress! metadata=1:28.ObjectMeta#{} spec=2:IngressSpec#{} status=3:IngressStatus#{}
    IngressBackend service=4:IngressServiceBackend resource=3:11.TypedLocalObjectReference
    IngressClass! metadata=1:28.ObjectMeta#{} spec=2:IngressClassSpec#{}
    IngressClassList! metadata=1:28.ListMeta#{} items=2:[IngressClass!
    IngressClassParametersReference apiGroup=1:s* kind=2:s!#"" name=3:s!#"" scope=4:s* namespace=5:s*
    IngressClassSpec controller=1:s parameters=2:IngressClassParametersReference
    IngressList! metadata=1:28.ListMeta#{} items=2:[Ingress!
    IngressLoadBalancerIngress ip=1:s hostname=2:s ports=4:[IngressPortStatus@a
    IngressLoadBalancerStatus ingress=1:[IngressLoadBalancerIngress@a
    IngressPortStatus port=1:i!#0 protocol=2:s!#""|SCTP|TCP|UDP error=3:s*
    IngressRule host=1:s http=2/1:HTTPIngressRuleValue
    IngressServiceBackend name=1:s!#"" port=2:ServiceBackendPort#{}
    IngressSpec ingressClassName=4:s* defaultBackend=1:IngressBackend tls=2:[IngressTLS@a rules=3:[IngressRule@a
    IngressStatus loadBalancer=1:IngressLoadBalancerStatus#{}
    IngressTLS hosts=1:[s@a secretName=2:s
    NetworkPolicy! metadata=1:28.ObjectMeta#{} spec=2:NetworkPolicySpec#{}
    NetworkPolicyEgressRule ports=1:[NetworkPolicyPort@a to=2:[NetworkPolicyPeer@a
    NetworkPolicyIngressRule ports=1:[NetworkPolicyPort@a from=2:[NetworkPolicyPeer@a
    NetworkPolicyList! metadata=1:28.ListMeta#{} items=2:[NetworkPolicy!
    NetworkPolicyPeer podSelector=1:28.LabelSelector namespaceSelector=2:28.LabelSelector ipBlock=3:IPBlock
    NetworkPolicyPort protocol=1:s*|SCTP|TCP|UDP port=2:x endPort=3:i*
    NetworkPolicySpec podSelector=1:28.LabelSelector#{} ingress=2:[NetworkPolicyIngressRule@a egress=3:[NetworkPolicyEgressRule@a policyTypes=4:[s@a
    ParentReference group=1:s resource=2:s! namespace=3:s name=4:s!
    ServiceBackendPort name=1:s%a number=2:i%a
    ServiceCIDR! metadata=1:28.ObjectMeta#{} spec=2:ServiceCIDRSpec#{} status=3:ServiceCIDRStatus#{}
    ServiceCIDRList! metadata=1:28.ListMeta#{} items=2:[ServiceCIDR!
    ServiceCIDRSpec cidrs=1:[s@a
    ServiceCIDRStatus conditions=1:[28.Condition@mtype+mtype
    package io.k8s.api.node.v1 node.k8s.io/v1
    Overhead podFixed=1:{q
    RuntimeClass! metadata=1:28.ObjectMeta#{} handler=2:s!#"" overhead=3:Overhead scheduling=4:Scheduling
    RuntimeClassList! metadata=1:28.ListMeta#{} items=2:[RuntimeClass!
    Scheduling nodeSelector=1:{s%a tolerations=2:[11.Toleration@a
    package io.k8s.api.policy.v1 policy/v1
    Eviction! metadata=1:28.ObjectMeta#{} deleteOptions=2:28.DeleteOptions
    PodDisruptionBudget! metadata=1:28.ObjectMeta#{} spec=2:PodDisruptionBudgetSpec#{} status=3:PodDisruptionBudgetStatus#{}
    PodDisruptionBudgetList! metadata=1:28.ListMeta#{} items=2:[PodDisruptionBudget!
    PodDisruptionBudgetSpec minAvailable=1:x selector=2:28.LabelSelector+p maxUnavailable=3:x unhealthyPodEvictionPolicy=4:s*|AlwaysAllow|IfHealthyBudget
    PodDisruptionBudgetStatus observedGeneration=1:l disruptedPods=2:{t disruptionsAllowed=3:i#0 currentHealthy=4:i#0 desiredHealthy=5:i#0 expectedPods=6:i#0 conditions=7:[28.Condition@mtype+mtype
    package io.k8s.api.rbac.v1 rbac.authorization.k8s.io/v1
    AggregationRule clusterRoleSelectors=1:[28.LabelSelector@a
    ClusterRole! metadata=1:28.ObjectMeta#{} rules=2:[PolicyRule@a aggregationRule=3:AggregationRule
    ClusterRoleBinding! metadata=1:28.ObjectMeta#{} subjects=2:[Subject@a roleRef=3:RoleRef!#{}
    ClusterRoleBindingList! metadata=1:28.ListMeta#{} items=2:[ClusterRoleBinding!
    ClusterRoleList! metadata=1:28.ListMeta#{} items=2:[ClusterRole!
    PolicyRule verbs=1:[s!@a apiGroups=2:[s@a resources=3:[s@a resourceNames=4:[s@a nonResourceURLs=5:[s@a
    Role! metadata=1:28.ObjectMeta#{} rules=2:[PolicyRule@a
    RoleBinding! metadata=1:28.ObjectMeta#{} subjects=2:[Subject@a roleRef=3:RoleRef!#{}
    RoleBindingList! metadata=1:28.ListMeta#{} items=2:[RoleBinding!
    RoleList! metadata=1:28.ListMeta#{} items=2:[Role!
    RoleRef apiGroup=1:s%a#"" kind=2:s!%a#"" name=3:s!%a#""
    Subject kind=1:s!%a#"" apiGroup=2:s%a name=3:s!%a#"" namespace=4:s%a
    package io.k8s.api.resource.v1 resource.k8s.io/v1
    AllocatedDeviceStatus driver=1:s!#"" pool=2:s!#"" device=3:s!#"" shareID=7:s* conditions=4:[28.Condition@mtype data=5:* networkData=6:NetworkDeviceData
    AllocationResult devices=1:DeviceAllocationResult#{} nodeSelector=3:11.NodeSelector allocationTimestamp=5:t
    CELDeviceSelector expression=1:s!#""
    CapacityRequestPolicy default=1:q validValues=3:[q@a validRange=4:CapacityRequestPolicyRange
    CapacityRequestPolicyRange min=1:q! max=2:q step=3:q
    CapacityRequirements requests=1:{q
    Counter value=1:q!
    CounterSet name=1:s!#"" counters=2:{Counter!
    Device name=1:s!#"" attributes=2:{DeviceAttribute capacity=3:{DeviceCapacity consumesCounters=4:[DeviceCounterConsumption@a nodeName=5:s* nodeSelector=6:11.NodeSelector allNodes=7:b* taints=8:[DeviceTaint@a bindsToNode=9:b* bindingConditions=10:[s@a bindingFailureConditions=11:[s@a allowMultipleAllocations=12:b* nodeAllocatableResources=14:{NodeAllocatableResource
    DeviceAllocationConfiguration source=1:s!#""|FromClaim|FromClass requests=2:[s@a opaque=3/1:OpaqueDeviceConfiguration
    DeviceAllocationResult results=1:[DeviceRequestAllocationResult@a config=2:[DeviceAllocationConfiguration@a
    DeviceAttribute int=2:l* bool=3:b* string=4:s* version=5:s* ints=6:[l@a bools=7:[b@a strings=8:[s@a versions=9:[s@a
    DeviceCapacity value=1:q! requestPolicy=2:CapacityRequestPolicy
    DeviceClaim requests=1:[DeviceRequest@a constraints=2:[DeviceConstraint@a config=3:[DeviceClaimConfiguration@a
    DeviceClaimConfiguration requests=1:[s@a opaque=2/1:OpaqueDeviceConfiguration
    DeviceClass! metadata=1:28.ObjectMeta#{} spec=2:DeviceClassSpec#{}
    DeviceClassConfiguration opaque=1/1:OpaqueDeviceConfiguration
    DeviceClassList! metadata=1:28.ListMeta#{} items=2:[DeviceClass!
    DeviceClassSpec selectors=1:[DeviceSelector@a config=2:[DeviceClassConfiguration@a extendedResourceName=4:s*
    DeviceConstraint requests=1:[s@a matchAttribute=2:s* distinctAttribute=3:s*
    DeviceCounterConsumption counterSet=1:s!#"" counters=2:{Counter! compatibilityGroups=3:[s@a
    DeviceDerivedAttribute name=1:s!#"" expression=2:s!#""
    DeviceRequest name=1:s!#"" exactly=2:ExactDeviceRequest firstAvailable=3:[DeviceSubRequest@a
    DeviceRequestAllocationResult request=1:s!#"" driver=2:s!#"" pool=3:s!#"" device=4:s!#"" adminAccess=5:b* tolerations=6:[DeviceToleration@a bindingConditions=7:[s@a bindingFailureConditions=8:[s@a shareID=9:s* consumedCapacity=10:{q skipNodeOperations=11:[s@s
    DeviceSelector cel=1:CELDeviceSelector
    DeviceSubRequest name=1:s!#"" deviceClassName=2:s!#"" selectors=3:[DeviceSelector@a allocationMode=4:s|All|ExactCount count=5:l tolerations=6:[DeviceToleration@a capacity=7:CapacityRequirements derivedAttributes=8:[DeviceDerivedAttribute@a
    DeviceTaint key=1:s!#"" value=2:s effect=3:s!#""|NoExecute|NoSchedule|None timeAdded=4:t
    DeviceTaintRule! metadata=1:28.ObjectMeta#{} spec=2:DeviceTaintRuleSpec!#{} status=3:DeviceTaintRuleStatus#{}
    DeviceTaintRuleList! metadata=1:28.ListMeta#{} items=2:[DeviceTaintRule!
    DeviceTaintRuleSpec deviceSelector=1:DeviceTaintSelector taint=2:DeviceTaint!#{}
    DeviceTaintRuleStatus conditions=1:[28.Condition@mtype+mtype
    DeviceTaintSelector driver=2:s* pool=3:s* device=4:s*
    DeviceToleration key=1:s operator=2:s#"Equal"|Equal|Exists value=3:s effect=4:s|NoExecute|NoSchedule|None tolerationSeconds=5:l*
    ExactDeviceRequest deviceClassName=1:s!#"" selectors=2:[DeviceSelector@a allocationMode=3:s|All|ExactCount count=4:l adminAccess=5:b* tolerations=6:[DeviceToleration@a capacity=7:CapacityRequirements derivedAttributes=8:[DeviceDerivedAttribute@a
    NetworkDeviceData interfaceName=1:s ips=2:[s@a hardwareAddress=3:s
    NodeAllocatableMapping capacityKey=1:s* capacityMultiplier=2:q deviceMultiplier=3:q
    NodeAllocatableOverhead perPod=1:q perContainer=2:q
    NodeAllocatableResource mapping=3:NodeAllocatableMapping overhead=4:NodeAllocatableOverhead
    OpaqueDeviceConfiguration driver=1:s!#"" parameters=2:*!
    ResourceClaim! metadata=1:28.ObjectMeta#{} spec=2:ResourceClaimSpec#{} status=3:ResourceClaimStatus#{}
    ResourceClaimConsumerReference apiGroup=1:s resource=3:s!#"" name=4:s!#"" uid=5:s!#""
    ResourceClaimList! metadata=1:28.ListMeta#{} items=2:[ResourceClaim!
    ResourceClaimSpec devices=1:DeviceClaim#{}
    ResourceClaimStatus allocation=1:AllocationResult reservedFor=2:[ResourceClaimConsumerReference@muid+muid devices=4:[AllocatedDeviceStatus@mdriver,device,pool,shareID
    ResourceClaimTemplate! metadata=1:28.ObjectMeta#{} spec=2:ResourceClaimTemplateSpec#{}
    ResourceClaimTemplateList! metadata=1:28.ListMeta#{} items=2:[ResourceClaimTemplate!
    ResourceClaimTemplateSpec metadata=1:28.ObjectMeta#{} spec=2:ResourceClaimSpec#{}
    ResourcePool name=1:s!#"" generation=2:l!#0 resourceSliceCount=3:l!#0
    ResourceSlice! metadata=1:28.ObjectMeta#{} spec=2:ResourceSliceSpec!#{}
    ResourceSliceList! metadata=1:28.ListMeta#{} items=2:[ResourceSlice!
    ResourceSliceSpec driver=1:s!#"" pool=2:ResourcePool!#{} nodeName=3:s* nodeSelector=4:11.NodeSelector allNodes=5:b* devices=6:[Device@a perDeviceNodeSelection=7:b* sharedCounters=8:[CounterSet@a partitionTypeAttribute=9:s* skipNodeOperations=10:[s@s
    package io.k8s.api.resource.v1alpha3 resource.k8s.io/v1alpha3
    DeviceTaintRule! metadata=1:28.ObjectMeta#{} spec=2:19.DeviceTaintRuleSpec!#{} status=3:19.DeviceTaintRuleStatus#{}
    DeviceTaintRuleList! metadata=1:28.ListMeta#{} items=2:[DeviceTaintRule!
    package io.k8s.api.resource.v1beta2 resource.k8s.io/v1beta2
    DeviceTaintRule! metadata=1:28.ObjectMeta#{} spec=2:19.DeviceTaintRuleSpec!#{} status=3:19.DeviceTaintRuleStatus#{}
    DeviceTaintRuleList! metadata=1:28.ListMeta#{} items=2:[DeviceTaintRule!
    package io.k8s.api.scheduling.v1 scheduling.k8s.io/v1
    PriorityClass! metadata=1:28.ObjectMeta#{} value=2:i#0 globalDefault=3:b description=4:s preemptionPolicy=5:s*|Never|PreemptLowerPriority
    PriorityClassList! metadata=1:28.ListMeta#{} items=2:[PriorityClass!
    package io.k8s.api.scheduling.v1alpha3
    TopologyConstraint key=1:s!#""
    WorkloadPodGroupAllDisruptionMode
    WorkloadPodGroupBasicSchedulingPolicy
    WorkloadPodGroupDisruptionMode single=1:WorkloadPodGroupSingleDisruptionMode all=2:WorkloadPodGroupAllDisruptionMode
    WorkloadPodGroupGangSchedulingPolicy minCount=1:i*
    WorkloadPodGroupResourceClaim name=1:s!#"" resourceClaimName=2:s* resourceClaimTemplateName=3:s*
    WorkloadPodGroupSchedulingConstraints topology=1:[TopologyConstraint@a
    WorkloadPodGroupSchedulingPolicy basic=1:WorkloadPodGroupBasicSchedulingPolicy gang=2:WorkloadPodGroupGangSchedulingPolicy
    WorkloadPodGroupSingleDisruptionMode
    package io.k8s.api.storage.v1 storage.k8s.io/v1
    CSIDriver! metadata=1:28.ObjectMeta#{} spec=2:CSIDriverSpec!#{}
    CSIDriverList! metadata=1:28.ListMeta#{} items=2:[CSIDriver!
    CSIDriverSpec attachRequired=1:b* podInfoOnMount=2:b* volumeLifecycleModes=3:[s@s storageCapacity=4:b* fsGroupPolicy=5:s* tokenRequests=6:[TokenRequest@a requiresRepublish=7:b* seLinuxMount=8:b* nodeAllocatableUpdatePeriodSeconds=9:l* serviceAccountTokenInSecrets=10:b* preventPodSchedulingIfMissing=11:b*
    CSINode! metadata=1:28.ObjectMeta#{} spec=2:CSINodeSpec!#{} status=3:CSINodeStatus#{}
    CSINodeDriver name=1:s!#"" nodeID=2:s!#"" topologyKeys=3:[s@a allocatable=4:VolumeNodeResources
    CSINodeList! metadata=1:28.ListMeta#{} items=2:[CSINode!
    CSINodeSpec drivers=1:[CSINodeDriver!@mname+mname
    CSINodeStatus storageHealth=1:[StorageHealth@mname+mname
    CSIStorageCapacity! metadata=1:28.ObjectMeta#{} nodeTopology=2:28.LabelSelector storageClassName=3:s!#"" capacity=4:q maximumVolumeSize=5:q
    CSIStorageCapacityList! metadata=1:28.ListMeta#{} items=2:[CSIStorageCapacity!
    StorageClass! metadata=1:28.ObjectMeta#{} provisioner=2:s!#"" parameters=3:{s reclaimPolicy=4:s*|Delete|Recycle|Retain mountOptions=5:[s@a allowVolumeExpansion=6:b* volumeBindingMode=7:s*|Immediate|WaitForFirstConsumer allowedTopologies=8:[11.TopologySelectorTerm@a
    StorageClassList! metadata=1:28.ListMeta#{} items=2:[StorageClass!
    StorageHealth name=1:s!#"" healthConditions=2:[StorageHealthCondition@a
    StorageHealthCondition status=1:s!#""|StorageDegraded|StorageUnreachable reason=2:s!#"" message=3:s accessMode=4:s*|ReadOnlyMany|ReadWriteMany|ReadWriteOnce|ReadWriteOncePod volumeMode=5:s*|Block|Filesystem lastTransitionTime=6:t
    TokenRequest audience=1:s!#"" expirationSeconds=2:l*
    VolumeAttachment! metadata=1:28.ObjectMeta#{} spec=2:VolumeAttachmentSpec!#{} status=3:VolumeAttachmentStatus#{}
    VolumeAttachmentList! metadata=1:28.ListMeta#{} items=2:[VolumeAttachment!
    VolumeAttachmentSource persistentVolumeName=1:s* inlineVolumeSpec=2:11.PersistentVolumeSpec
    VolumeAttachmentSpec attacher=1:s!#"" source=2:VolumeAttachmentSource!#{} nodeName=3:s!#""
    VolumeAttachmentStatus attached=1:b!#false attachmentMetadata=2:{s attachError=3:VolumeError detachError=4:VolumeError
    VolumeAttributesClass! metadata=1:28.ObjectMeta#{} driverName=2:s!#"" parameters=3:{s
    VolumeAttributesClassList! metadata=1:28.ListMeta#{} items=2:[VolumeAttributesClass!
    VolumeError time=1:t message=2:s errorCode=3:i*
    VolumeNodeResources count=1:i*
    package io.k8s.api.storagemigration.v1 storagemigration.k8s.io/v1
    StorageVersionMigration! metadata=1:28.ObjectMeta#{} spec=2:StorageVersionMigrationSpec#{} status=3:StorageVersionMigrationStatus#{}
    StorageVersionMigrationList! metadata=1:28.ListMeta#{} items=2:[StorageVersionMigration!
    StorageVersionMigrationSpec resource=1:28.GroupResource!#{}
    StorageVersionMigrationStatus conditions=1:[28.Condition@mtype+mtype resourceVersion=2:s
    package io.k8s.api.storagemigration.v1beta1 storagemigration.k8s.io/v1beta1
    StorageVersionMigration! metadata=1:28.ObjectMeta#{} spec=2:25.StorageVersionMigrationSpec#{} status=3:25.StorageVersionMigrationStatus#{}
    StorageVersionMigrationList! metadata=1:28.ListMeta#{} items=2:[StorageVersionMigration!
    package io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1 apiextensions.k8s.io/v1
    CustomResourceColumnDefinition name=1:s!#"" type=2:s!#"" format=3:s description=4:s priority=5:i jsonPath=6:s!#""
    CustomResourceConversion strategy=1:s!#"" webhook=2:WebhookConversion
    CustomResourceDefinition! metadata=1:28.ObjectMeta#{} spec=2:CustomResourceDefinitionSpec!#{} status=3:CustomResourceDefinitionStatus#{}
    CustomResourceDefinitionCondition type=1:s!#"" status=2:s!#"" lastTransitionTime=3:t reason=4:s message=5:s observedGeneration=6:l
    CustomResourceDefinitionList! metadata=1:28.ListMeta#{} items=2:[CustomResourceDefinition!
    CustomResourceDefinitionNames plural=1:s!#"" singular=2:s shortNames=3:[s@a kind=4:s!#"" listKind=5:s categories=6:[s@a
    CustomResourceDefinitionSpec group=1:s!#"" names=3:CustomResourceDefinitionNames!#{} scope=4:s!#"" versions=7:[CustomResourceDefinitionVersion!@a conversion=9:CustomResourceConversion preserveUnknownFields=10:b
    CustomResourceDefinitionStatus conditions=1:[CustomResourceDefinitionCondition@mtype acceptedNames=2:CustomResourceDefinitionNames#{} storedVersions=3:[s@a observedGeneration=4:l
    CustomResourceDefinitionVersion name=1:s!#"" served=2:b!#false storage=3:b!#false deprecated=7:b deprecationWarning=8:s* schema=4:CustomResourceValidation subresources=5:CustomResourceSubresources additionalPrinterColumns=6:[CustomResourceColumnDefinition@a selectableFields=9:[SelectableField@a
    CustomResourceSubresourceScale specReplicasPath=1:s!#"" statusReplicasPath=2:s!#"" labelSelectorPath=3:s*
    CustomResourceSubresourceStatus
    CustomResourceSubresources status=1:CustomResourceSubresourceStatus scale=2:CustomResourceSubresourceScale
    CustomResourceValidation openAPIV3Schema=1:JSONSchemaProps
    ExternalDocumentation description=1:s url=2:s
    JSONSchemaProps id=1:s $schema=2:s $ref=3:s* description=4:s type=5:s format=6:s title=7:s default=8:* maximum=9:d* exclusiveMaximum=10:b minimum=11:d* exclusiveMinimum=12:b maxLength=13:l* minLength=14:l* pattern=15:s maxItems=16:l* minItems=17:l* uniqueItems=18:b multipleOf=19:d* enum=20:[*@a maxProperties=21:l* minProperties=22:l* required=23:[s@a items=24:/JSONSchemaProps/[JSONSchemaProps allOf=25:[JSONSchemaProps@a oneOf=26:[JSONSchemaProps@a anyOf=27:[JSONSchemaProps@a not=28:JSONSchemaProps properties=29:{JSONSchemaProps additionalProperties=30:/JSONSchemaProps/b patternProperties=31:{JSONSchemaProps dependencies=32:{/JSONSchemaProps/[s additionalItems=33:/JSONSchemaProps/b definitions=34:{JSONSchemaProps externalDocs=35:ExternalDocumentation example=36:* nullable=37:b x-kubernetes-preserve-unknown-fields=38:b* x-kubernetes-embedded-resource=39:b x-kubernetes-int-or-string=40:b x-kubernetes-list-map-keys=41:[s@a x-kubernetes-list-type=42:s* x-kubernetes-map-type=43:s* x-kubernetes-validations=44:[ValidationRule@mrule+mrule
    SelectableField jsonPath=1:s!#""
    ServiceReference namespace=1:s!#"" name=2:s!#"" path=3:s* port=4:i*
    ValidationRule rule=1:s!#"" message=2:s messageExpression=3:s reason=4:s*|FieldValueDuplicate|FieldValueForbidden|FieldValueInvalid|FieldValueRequired fieldPath=5:s optionalOldSelf=6:b*
    WebhookClientConfig url=3:s* service=1:ServiceReference caBundle=2:y
    WebhookConversion clientConfig=2:WebhookClientConfig conversionReviewVersions=3:[s!@a
    package io.k8s.apimachinery.pkg.apis.meta.v1 v1
    APIGroup! name=1:s!#"" versions=2:[GroupVersionForDiscovery!@a preferredVersion=3:GroupVersionForDiscovery#{} serverAddressByClientCIDRs=4:[ServerAddressByClientCIDR@a
    APIGroupList! groups=1:[APIGroup!@a
    APIResource name=1:s!#"" singularName=6:s!#"" namespaced=2:b!#false group=8:s version=9:s kind=3:s!#"" verbs=4^:[s! shortNames=5:[s@a categories=7:[s@a storageVersionHash=10:s
    APIResourceList! groupVersion=1:s!#"" resources=2:[APIResource!@a
    APIVersions! versions=1:[s!@a serverAddressByClientCIDRs=2:[ServerAddressByClientCIDR!@a
    Condition type=1:s!#"" status=2:s!#"" observedGeneration=3:l lastTransitionTime=4:t! reason=5:s!#"" message=6:s!#""
    DeleteOptions! gracePeriodSeconds=1:l* preconditions=2:Preconditions orphanDependents=3:b* propagationPolicy=4:s* dryRun=5:[s@a ignoreStoreReadErrorWithClusterBreakingPotential=6:b*
    FieldSelectorRequirement key=1:s!#"" operator=2:s!#"" values=3:[s@a
    GroupResource group=1:s!#"" resource=2:s!#""
    GroupVersionForDiscovery groupVersion=1:s!#"" version=2:s!#""
    LabelSelector matchLabels=1:{s%a matchExpressions=2:[LabelSelectorRequirement@a%a
    LabelSelectorRequirement key=1:s!#"" operator=2:s!#"" values=3:[s@a
    ListMeta selfLink=1:s resourceVersion=2:s continue=3:s remainingItemCount=4:l* shardInfo=5:ShardInfo
    ManagedFieldsEntry manager=1:s operation=2:s apiVersion=3:s time=4:t fieldsType=6:s fieldsV1=7:* subresource=8:s
    ObjectMeta name=1:s generateName=2:s namespace=3:s selfLink=4:s uid=5:s resourceVersion=6:s generation=7:l creationTimestamp=8:t deletionTimestamp=9:t deletionGracePeriodSeconds=10:l* labels=11:{s annotations=12:{s ownerReferences=13:[OwnerReference@muid+muid finalizers=14:[s@s+m managedFields=17:[ManagedFieldsEntry@a
    OwnerReference apiVersion=5:s!%a#"" kind=1:s!%a#"" name=3:s!%a#"" uid=4:s!%a#"" controller=6:b*%a blockOwnerDeletion=7:b*%a
    Patch
    Preconditions uid=1:s* resourceVersion=2:s*
    ServerAddressByClientCIDR clientCIDR=1:s!#"" serverAddress=2:s!#""
    ShardInfo selector=1:s!#""
    Status! metadata=1:ListMeta#{} status=2:s message=3:s reason=4:s details=5:StatusDetails code=6:i
    StatusCause reason=1:s message=2:s field=3:s
    StatusDetails name=1:s group=2:s kind=3:s uid=6:s causes=4:[StatusCause@a retryAfterSeconds=5:i
    WatchEvent! type=1:s!#"" object=2:*!
    package io.k8s.apimachinery.pkg.version
    Info- buildDate:s!#"" compiler:s!#"" emulationMajor:s emulationMinor:s gitCommit:s!#"" gitTreeState:s!#"" gitVersion:s!#"" goVersion:s!#"" major:s!#"" minCompatibilityMajor:s minCompatibilityMinor:s minor:s!#"" platform:s!#""
    package io.k8s.kube-aggregator.pkg.apis.apiregistration.v1 apiregistration.k8s.io/v1
    APIService! metadata=1:28.ObjectMeta#{} spec=2:APIServiceSpec#{} status=3:APIServiceStatus#{}
    APIServiceCondition type=1:s!#"" status=2:s!#"" lastTransitionTime=3:t reason=4:s message=5:s
    APIServiceList! metadata=1:28.ListMeta#{} items=2:[APIService!
    APIServiceSpec service=1:ServiceReference group=2:s version=3:s insecureSkipTLSVerify=4:b caBundle=5:y@a groupPriorityMinimum=7:i!#0 versionPriority=8:i!#0
    APIServiceStatus conditions=1:[APIServiceCondition@mtype+mtype
    ServiceReference namespace=1:s name=2:s port=3:i*
    resource - v1 ConfigMap configmaps configmap namespaced configmaps v1 protobuf cm - - - Name:n|Data|Age
    resource - v1 Endpoints endpoints endpoints namespaced services/endpoints v1 protobuf ep - - - Name:n|Endpoints|Age
    resource - v1 Event events event namespaced events v1 protobuf ev - - - Last Seen|Type|Reason|Object|Subobject@1|Source@1|Message|First Seen@1|Count@1|Name:n@1
    resource - v1 LimitRange limitranges limitrange namespaced limitranges v1 protobuf limits - - - Name:n|Created At:d
    resource - v1 Namespace namespaces namespace cluster namespaces v1 protobuf ns finalize,status - create,delete,get,list,patch,update,watch Name:n|Status|Age
    resource - v1 Node nodes node cluster minions v1 protobuf no proxy,status - - Name:n|Status|Roles|Age|Version|Internal-IP@1|External-IP@1|OS-Image@1|Kernel-Version@1|Container-Runtime@1
    resource - v1 PersistentVolumeClaim persistentvolumeclaims persistentvolumeclaim namespaced persistentvolumeclaims v1 protobuf pvc status - - Name:n|Status|Volume|Capacity|Access Modes|StorageClass|VolumeAttributesClass|Age|VolumeMode@1
    resource - v1 PersistentVolume persistentvolumes persistentvolume cluster persistentvolumes v1 protobuf pv status - - Name:n|Capacity|Access Modes|Reclaim Policy|Status|Claim|StorageClass|VolumeAttributesClass|Reason|Age|VolumeMode@1
    resource - v1 Pod pods pod namespaced pods v1 protobuf po attach,binding,ephemeralcontainers,eviction,exec,log,portforward,proxy,resize,status all - Name:n|Ready|Status|Restarts|Age|IP@1|Node@1|Nominated Node@1|Readiness Gates@1
    resource - v1 PodTemplate podtemplates podtemplate namespaced podtemplates v1 protobuf - - - - Name:n|Containers|Images|Pod Labels
    resource - v1 ReplicationController replicationcontrollers replicationcontroller namespaced controllers v1 protobuf rc scale,status all - Name:n|Desired:i|Current:i|Ready:i|Age|Containers@1|Images@1|Selector@1
    resource - v1 ResourceQuota resourcequotas resourcequota namespaced resourcequotas v1 protobuf quota status - - Name:n|Request|Limit|Age
    resource - v1 Secret secrets secret namespaced secrets v1 protobuf - - - - Name:n|Type|Data|Age
    resource - v1 ServiceAccount serviceaccounts serviceaccount namespaced serviceaccounts v1 protobuf sa token - - Name:n|Age
    resource - v1 Service services service namespaced services/specs v1 protobuf svc proxy,status all - Name:n|Type|Cluster-IP|External-IP|Port(s)|Age|Selector@1
    resource admissionregistration.k8s.io v1 MutatingAdmissionPolicy mutatingadmissionpolicies mutatingadmissionpolicy cluster mutatingadmissionpolicies admissionregistration.k8s.io/v1beta1 json - - api-extensions - Name:n|Mutations:i|ParamKind|Age
    resource admissionregistration.k8s.io v1alpha1 MutatingAdmissionPolicy mutatingadmissionpolicies mutatingadmissionpolicy cluster mutatingadmissionpolicies admissionregistration.k8s.io/v1beta1 json - - - -
    resource admissionregistration.k8s.io v1beta1 MutatingAdmissionPolicy mutatingadmissionpolicies mutatingadmissionpolicy cluster mutatingadmissionpolicies admissionregistration.k8s.io/v1beta1 json - - - - Name:n|Mutations:i|ParamKind|Age
    resource admissionregistration.k8s.io v1 MutatingAdmissionPolicyBinding mutatingadmissionpolicybindings mutatingadmissionpolicybinding cluster mutatingadmissionpolicybindings admissionregistration.k8s.io/v1beta1 json - - api-extensions - Name:n|PolicyName|ParamRef|Age
    resource admissionregistration.k8s.io v1alpha1 MutatingAdmissionPolicyBinding mutatingadmissionpolicybindings mutatingadmissionpolicybinding cluster mutatingadmissionpolicybindings admissionregistration.k8s.io/v1beta1 json - - - -
    resource admissionregistration.k8s.io v1beta1 MutatingAdmissionPolicyBinding mutatingadmissionpolicybindings mutatingadmissionpolicybinding cluster mutatingadmissionpolicybindings admissionregistration.k8s.io/v1beta1 json - - - - Name:n|PolicyName|ParamRef|Age
    resource admissionregistration.k8s.io v1 MutatingWebhookConfiguration mutatingwebhookconfigurations mutatingwebhookconfiguration cluster mutatingwebhookconfigurations admissionregistration.k8s.io/v1 protobuf - - api-extensions - Name:n|Webhooks:i|Age
    resource admissionregistration.k8s.io v1 ValidatingAdmissionPolicy validatingadmissionpolicies validatingadmissionpolicy cluster validatingadmissionpolicies admissionregistration.k8s.io/v1 protobuf - status api-extensions - Name:n|Validations:i|ParamKind|Age
    resource admissionregistration.k8s.io v1 ValidatingAdmissionPolicyBinding validatingadmissionpolicybindings validatingadmissionpolicybinding cluster validatingadmissionpolicybindings admissionregistration.k8s.io/v1 protobuf - - api-extensions - Name:n|PolicyName|ParamRef|Age
    resource admissionregistration.k8s.io v1 ValidatingWebhookConfiguration validatingwebhookconfigurations validatingwebhookconfiguration cluster validatingwebhookconfigurations admissionregistration.k8s.io/v1 protobuf - - api-extensions - Name:n|Webhooks:i|Age
    resource apiextensions.k8s.io v1 CustomResourceDefinition customresourcedefinitions customresourcedefinition cluster apiextensions.k8s.io/customresourcedefinitions apiextensions.k8s.io/v1beta1 json crd,crds status api-extensions - Name:n|Created At:d
    resource apiregistration.k8s.io v1 APIService apiservices apiservice cluster apiregistration.k8s.io/apiservices apiregistration.k8s.io/v1 json - status api-extensions - Name:n|Service|Available|Age
    resource apps v1 ControllerRevision controllerrevisions controllerrevision namespaced controllerrevisions apps/v1 protobuf - - - - Name:n|Controller|Revision|Age
    resource apps v1 DaemonSet daemonsets daemonset namespaced daemonsets apps/v1 protobuf ds status all - Name:n|Desired:i|Current:i|Ready:i|Up-to-date:i|Available:i|Node Selector|Age|Containers@1|Images@1|Selector@1
    resource apps v1 Deployment deployments deployment namespaced deployments apps/v1 protobuf deploy scale,status all - Name:n|Ready|Up-to-date|Available|Age|Containers@1|Images@1|Selector@1
    resource apps v1 ReplicaSet replicasets replicaset namespaced replicasets apps/v1 protobuf rs scale,status all - Name:n|Desired:i|Current:i|Ready:i|Age|Containers@1|Images@1|Selector@1
    resource apps v1 StatefulSet statefulsets statefulset namespaced statefulsets apps/v1 protobuf sts scale,status all - Name:n|Ready|Age|Containers@1|Images@1
    resource autoscaling v1 HorizontalPodAutoscaler horizontalpodautoscalers horizontalpodautoscaler namespaced horizontalpodautoscalers autoscaling/v2 protobuf hpa status all - Name:n|Reference|Targets|MinPods|MaxPods|Replicas|Age
    resource autoscaling v2 HorizontalPodAutoscaler horizontalpodautoscalers horizontalpodautoscaler namespaced horizontalpodautoscalers autoscaling/v2 protobuf hpa status all - Name:n|Reference|Targets|MinPods|MaxPods|Replicas|Age
    resource batch v1 CronJob cronjobs cronjob namespaced cronjobs batch/v1 protobuf cj status all - Name:n|Schedule|Timezone|Suspend:b|Active:i|Last Schedule|Age|Containers@1|Images@1|Selector@1
    resource batch v1 Job jobs job namespaced jobs batch/v1 protobuf - status all - Name:n|Status|Completions|Duration|Age|Containers@1|Images@1|Selector@1
    resource certificates.k8s.io v1 CertificateSigningRequest certificatesigningrequests certificatesigningrequest cluster certificatesigningrequests certificates.k8s.io/v1 protobuf csr approval,status - - Name:n|Age|SignerName|Requestor|RequestedDuration|Condition
    resource certificates.k8s.io v1alpha1 ClusterTrustBundle clustertrustbundles clustertrustbundle cluster clustertrustbundles certificates.k8s.io/v1beta1 protobuf - - - -
    resource certificates.k8s.io v1beta1 ClusterTrustBundle clustertrustbundles clustertrustbundle cluster clustertrustbundles certificates.k8s.io/v1beta1 protobuf - - - - Name:n|SignerName
    resource certificates.k8s.io v1 ClusterTrustBundle clustertrustbundles clustertrustbundle cluster clustertrustbundles certificates.k8s.io/v1beta1 protobuf - - - - Name:n|SignerName
    resource certificates.k8s.io v1beta1 PodCertificateRequest podcertificaterequests podcertificaterequest namespaced podcertificaterequests certificates.k8s.io/v1beta1 protobuf - status - -
    resource certificates.k8s.io v1 PodCertificateRequest podcertificaterequests podcertificaterequest namespaced podcertificaterequests certificates.k8s.io/v1beta1 protobuf - status - - Name:n|PodName|ServiceAccountName|NodeName|SignerName|State|UnverifiedUserAnnotations@1
    resource coordination.k8s.io v1alpha2 LeaseCandidate leasecandidates leasecandidate namespaced leasecandidates coordination.k8s.io/v1beta1 json - - - -
    resource coordination.k8s.io v1beta1 LeaseCandidate leasecandidates leasecandidate namespaced leasecandidates coordination.k8s.io/v1beta1 json - - - -
    resource coordination.k8s.io v1 Lease leases lease namespaced leases coordination.k8s.io/v1 protobuf - - - - Name:n|Holder|Age
    resource discovery.k8s.io v1 EndpointSlice endpointslices endpointslice namespaced endpointslices discovery.k8s.io/v1 protobuf - - - - Name:n|AddressType|Ports|Endpoints|Age
    resource events.k8s.io v1 Event events event namespaced events v1 protobuf ev - - - Last Seen|Type|Reason|Object|Subobject@1|Source@1|Message|First Seen@1|Count@1|Name:n@1
    resource flowcontrol.apiserver.k8s.io v1 FlowSchema flowschemas flowschema cluster flowschemas flowcontrol.apiserver.k8s.io/v1 protobuf - status - - Name:n|PriorityLevel|MatchingPrecedence|DistinguisherMethod|Age|MissingPL
    resource flowcontrol.apiserver.k8s.io v1 PriorityLevelConfiguration prioritylevelconfigurations prioritylevelconfiguration cluster prioritylevelconfigurations flowcontrol.apiserver.k8s.io/v1 protobuf - status - - Name:n|Type|NominalConcurrencyShares|Queues|HandSize|QueueLengthLimit|Age
    resource internal.apiserver.k8s.io v1alpha1 StorageVersion storageversions storageversion cluster storageversions internal.apiserver.k8s.io/v1alpha1 json - status - -
    resource networking.k8s.io v1 IngressClass ingressclasses ingressclass cluster ingressclasses networking.k8s.io/v1 protobuf - - - - Name:n|Controller|Parameters|Age
    resource networking.k8s.io v1 Ingress ingresses ingress namespaced ingress networking.k8s.io/v1 protobuf ing status - - Name:n|Class|Hosts|Address|Ports|Age
    resource networking.k8s.io v1 IPAddress ipaddresses ipaddress cluster ipaddresses networking.k8s.io/v1 protobuf ip - - - Name:n|ParentRef
    resource networking.k8s.io v1beta1 IPAddress ipaddresses ipaddress cluster ipaddresses networking.k8s.io/v1 protobuf ip - - -
    resource networking.k8s.io v1 NetworkPolicy networkpolicies networkpolicy namespaced networkpolicies networking.k8s.io/v1 protobuf netpol - - - Name:n|Pod-Selector|Age
    resource networking.k8s.io v1 ServiceCIDR servicecidrs servicecidr cluster servicecidrs networking.k8s.io/v1 protobuf - status - - Name:n|CIDRs|Age
    resource networking.k8s.io v1beta1 ServiceCIDR servicecidrs servicecidr cluster servicecidrs networking.k8s.io/v1 protobuf - status - -
    resource node.k8s.io v1 RuntimeClass runtimeclasses runtimeclass cluster runtimeclasses node.k8s.io/v1 protobuf - - - - Name:n|Handler|Age
    resource policy v1 PodDisruptionBudget poddisruptionbudgets poddisruptionbudget namespaced poddisruptionbudgets policy/v1 protobuf pdb status - - Name:n|Min Available|Max Unavailable|Allowed Disruptions:i|Age
    resource rbac.authorization.k8s.io v1 ClusterRoleBinding clusterrolebindings clusterrolebinding cluster clusterrolebindings rbac.authorization.k8s.io/v1 protobuf - - - - Name:n|Role|Age|Users@1|Groups@1|ServiceAccounts@1
    resource rbac.authorization.k8s.io v1 ClusterRole clusterroles clusterrole cluster clusterroles rbac.authorization.k8s.io/v1 protobuf - - - - Name:n|Created At:d
    resource rbac.authorization.k8s.io v1 RoleBinding rolebindings rolebinding namespaced rolebindings rbac.authorization.k8s.io/v1 protobuf - - - - Name:n|Role|Age|Users@1|Groups@1|ServiceAccounts@1
    resource rbac.authorization.k8s.io v1 Role roles role namespaced roles rbac.authorization.k8s.io/v1 protobuf - - - - Name:n|Created At:d
    resource resource.k8s.io v1 DeviceClass deviceclasses deviceclass cluster deviceclasses resource.k8s.io/v1 protobuf - - - - Name:n|Age
    resource resource.k8s.io v1beta1 DeviceClass deviceclasses deviceclass cluster deviceclasses resource.k8s.io/v1 protobuf - - - -
    resource resource.k8s.io v1beta2 DeviceClass deviceclasses deviceclass cluster deviceclasses resource.k8s.io/v1 protobuf - - - -
    resource resource.k8s.io v1alpha3 DeviceTaintRule devicetaintrules devicetaintrule cluster devicetaintrules resource.k8s.io/v1alpha3 protobuf - status - - Name:n|Key|Value|Effect|TimeAdded|Age
    resource resource.k8s.io v1beta2 DeviceTaintRule devicetaintrules devicetaintrule cluster devicetaintrules resource.k8s.io/v1alpha3 protobuf - status - - Name:n|Key|Value|Effect|TimeAdded|Age
    resource resource.k8s.io v1 DeviceTaintRule devicetaintrules devicetaintrule cluster devicetaintrules resource.k8s.io/v1alpha3 protobuf - status - - Name:n|Key|Value|Effect|TimeAdded|Age
    resource resource.k8s.io v1 ResourceClaim resourceclaims resourceclaim namespaced resourceclaims resource.k8s.io/v1 protobuf - status - - Name:n|State|Age
    resource resource.k8s.io v1beta1 ResourceClaim resourceclaims resourceclaim namespaced resourceclaims resource.k8s.io/v1 protobuf - status - -
    resource resource.k8s.io v1beta2 ResourceClaim resourceclaims resourceclaim namespaced resourceclaims resource.k8s.io/v1 protobuf - status - -
    resource resource.k8s.io v1 ResourceClaimTemplate resourceclaimtemplates resourceclaimtemplate namespaced resourceclaimtemplates resource.k8s.io/v1 protobuf - - - - Name:n|Age
    resource resource.k8s.io v1beta1 ResourceClaimTemplate resourceclaimtemplates resourceclaimtemplate namespaced resourceclaimtemplates resource.k8s.io/v1 protobuf - - - -
    resource resource.k8s.io v1beta2 ResourceClaimTemplate resourceclaimtemplates resourceclaimtemplate namespaced resourceclaimtemplates resource.k8s.io/v1 protobuf - - - -
    resource resource.k8s.io v1alpha3 ResourcePoolStatusRequest resourcepoolstatusrequests resourcepoolstatusrequest cluster resourcepoolstatusrequests resource.k8s.io/v1alpha3 json - status - -
    resource resource.k8s.io v1 ResourceSlice resourceslices resourceslice cluster resourceslices resource.k8s.io/v1 protobuf - - - - Name:n|Node|Driver|Pool|Age
    resource resource.k8s.io v1beta1 ResourceSlice resourceslices resourceslice cluster resourceslices resource.k8s.io/v1 protobuf - - - -
    resource resource.k8s.io v1beta2 ResourceSlice resourceslices resourceslice cluster resourceslices resource.k8s.io/v1 protobuf - - - -
    resource scheduling.k8s.io v1alpha2 PodGroup podgroups podgroup namespaced podgroups scheduling.k8s.io/v1alpha2 json - status - -
    resource scheduling.k8s.io v1alpha3 PodGroup podgroups podgroup namespaced podgroups scheduling.k8s.io/v1alpha2 json - status - -
    resource scheduling.k8s.io v1beta1 PodGroup podgroups podgroup namespaced podgroups scheduling.k8s.io/v1alpha2 json - status - -
    resource scheduling.k8s.io v1 PriorityClass priorityclasses priorityclass cluster priorityclasses scheduling.k8s.io/v1 protobuf pc - - - Name:n|Value:i|Global-Default:b|Age|PreemptionPolicy
    resource scheduling.k8s.io v1alpha2 Workload workloads workload namespaced workloads scheduling.k8s.io/v1alpha2 json - - - -
    resource scheduling.k8s.io v1alpha3 Workload workloads workload namespaced workloads scheduling.k8s.io/v1alpha2 json - - - -
    resource scheduling.k8s.io v1beta1 Workload workloads workload namespaced workloads scheduling.k8s.io/v1alpha2 json - - - -
    resource storage.k8s.io v1 CSIDriver csidrivers csidriver cluster csidrivers storage.k8s.io/v1 protobuf - - - - Name:n|AttachRequired:b|PodInfoOnMount:b|StorageCapacity:b|TokenRequests|RequiresRepublish:b|Modes|Age
    resource storage.k8s.io v1 CSINode csinodes csinode cluster csinodes storage.k8s.io/v1 protobuf - - - - Name:n|Drivers:i|Age
    resource storage.k8s.io v1 CSIStorageCapacity csistoragecapacities csistoragecapacity namespaced csistoragecapacities storage.k8s.io/v1 protobuf - - - - Name:n|Created At:d
    resource storage.k8s.io v1 StorageClass storageclasses storageclass cluster storageclasses storage.k8s.io/v1 protobuf sc - - - Name:n|Provisioner|ReclaimPolicy|VolumeBindingMode|AllowVolumeExpansion|Age
    resource storage.k8s.io v1 VolumeAttachment volumeattachments volumeattachment cluster volumeattachments storage.k8s.io/v1 protobuf - status - - Name:n|Attacher:n|PV|Node|Attached:b|Age
    resource storage.k8s.io v1 VolumeAttributesClass volumeattributesclasses volumeattributesclass cluster volumeattributesclasses storage.k8s.io/v1 protobuf vac - - - Name:n|DriverName|Age
    resource storage.k8s.io v1beta1 VolumeAttributesClass volumeattributesclasses volumeattributesclass cluster volumeattributesclasses storage.k8s.io/v1 protobuf vac - - -
    resource storagemigration.k8s.io v1beta1 StorageVersionMigration storageversionmigrations storageversionmigration cluster storageversionmigrations storagemigration.k8s.io/v1beta1 protobuf - status - -
    resource storagemigration.k8s.io v1 StorageVersionMigration storageversionmigrations storageversionmigration cluster storageversionmigrations storagemigration.k8s.io/v1beta1 protobuf - status - - Name|Resource|Status
    """
}
