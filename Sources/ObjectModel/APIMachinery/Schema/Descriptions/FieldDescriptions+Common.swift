internal import KeelsonPrimitives

extension FieldDescriptions {
  /// Kubernetes' conformance tests match the first words for `apiVersion`, `metadata` and `creationTimestamp`.
  static let common = """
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
     finalizers Names of cleanup work that must finish before the object is removed. Each controller removes its own entry.
     generateName The beginning of the name. The server adds the rest, if there is no name.
     generation Counts the changes of the spec.
     labels Names and values by which objects are selected.
     managedFields Which program has set which fields. Server-side apply needs it.
     name The name, which no other object of the kind has in the namespace. It cannot be changed.
     namespace The namespace of the object. It cannot be changed.
     ownerReferences Objects that this one belongs to. When all are gone, it is deleted, too.
     resourceVersion Changes with every write. An update that names an older one is refused.
     selfLink No longer used.
     uid Identifies the object uniquely, also among earlier objects of the same name.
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
    core.v1.LocalObjectReference An object in the same namespace.
     name The name of the object.
    core.v1.ConfigMap Configuration that is not secret, as names with their values.
     binaryData Binary values, in base64.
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
     spec The finalizers of the namespace.
     status Whether the namespace is Active or Terminating.
    core.v1.ServiceAccount The identity with which pods use the API.
     automountServiceAccountToken Whether pods get a token of the account.
     imagePullSecrets Secrets with registry credentials, for all pods of the account.
     metadata The name, labels and annotations of the account.
     secrets Secrets that pods of the account may use.
    meta.v1.ManagedFieldsEntry
     apiVersion The API version to which the field paths refer.
     fieldsType The format of the field set. Always FieldsV1.
     fieldsV1 The fields that the manager owns.
     manager The name of the client that owns the fields.
     operation How the manager wrote the fields: Apply or Update.
     subresource The subresource through which it wrote them. Empty for the object itself.
     time When the manager last changed a field.
    *Condition
     lastTransitionTime When the status last changed.
     message An explanation for people.
     reason The cause of the last transition, as one CamelCase word for programs.
     status Whether the condition holds: True, False or Unknown.
     type The name of the condition, which is unique in the list.
    meta.v1.Condition,core.v1.PodCondition
     observedGeneration The metadata.generation that the condition reflects.
    core.v1.PodCondition,core.v1.PersistentVolumeClaimCondition,batch.v1.JobCondition
     lastProbeTime When the condition was last checked.
    core.v1.NodeCondition
     lastHeartbeatTime When the kubelet last reported the condition.
    apps.v1.DeploymentCondition
     lastUpdateTime When the condition was last written.
    core.v1.NamespaceSpec
     finalizers What must finish before the namespace is removed. Only the subresource finalize changes the list.
    core.v1.NamespaceStatus
     conditions What blocks the deletion of the namespace.
     phase Active, or Terminating while its objects are deleted.
    core.v1.ObjectReference
     apiVersion The object's API group and version.
     fieldPath A part of the object, such as spec.containers{web}.
     kind The object's kind.
     name The object's name.
     namespace The object's namespace.
     resourceVersion The version of the object that is meant.
     uid The object's UID.
    """
}
