package import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonAdmission
package import KeelsonDocuments
internal import KeelsonKinds
package import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonRequests

/// The ValidatingAdmissionPolicy with which a kube-apiserver holds volumes (format 1).
///
/// A user creates the policy, which does nothing by itself. Only a leader that can release volumes
/// creates its binding, and keeps that under a lease. So the hold ends by itself without Keelson.
package enum VolumeHoldPolicy {
  package static let name: ByteString = "keelson-volume-hold"
  package static let apiVersion: ByteString = "admissionregistration.k8s.io/v1"
  package static let policyType = ResourceType.builtIn("validatingadmissionpolicies")
  package static let bindingType = ResourceType.builtIn("validatingadmissionpolicybindings")
  package static let policyKey = policyType.key(namespace: nil, name: name)
  package static let bindingKey = bindingType.key(namespace: nil, name: name)

  /// The volume whose creation the policy denies, so that a dry run shows whether it is in force.
  package static let probeName: ByteString = "keelson-volume-hold-probe"

  private static let periodAnnotation: ByteString = "keelson.dev/grace-period"

  /// The rule of `VolumeHoldPlugin`. Only the creation of the probe has no old object.
  private static let expression: ByteString = """
    oldObject != null && (object.?status.?phase.orValue('') != 'Released'
      || oldObject.?status.?phase.orValue('') in ['Released', 'Failed']
      || !(oldObject.spec.?persistentVolumeReclaimPolicy.orValue('') in ['Delete', 'Recycle'])
      || oldObject.spec.?claimRef.?uid.orValue('')
        in ['', oldObject.metadata.?annotations[?'\(ErasableVolume.annotation)'].orValue('')])
    """

  private static let message: ByteString =
    "Keelson holds the volume for a grace period, so that its claim can be brought back."
    + " 'keelsonctl kube release-volume' erases it now. If the store is no longer Keelson, delete"
    + " this policy."

  package static func policy(graceSeconds: Int64) -> Value {
    func rule(_ operation: ByteString, _ resource: ByteString) -> NamedRuleWithOperations {
      NamedRuleWithOperations {
        $0.apiGroups = [""]
        $0.apiVersions = ["v1"]
        $0.operations = [operation]
        $0.resources = [resource]
      }
    }
    let probe = rule("CREATE", "persistentvolumes").changed { $0.resourceNames = [probeName] }
    let validation = Validation {
      $0.expression = expression
      $0.message = message
      $0.reason = "Forbidden"
    }
    let spec = ValidatingAdmissionPolicySpec {
      $0.failurePolicy = .fail
      $0.matchConstraints = MatchResources {
        $0.resourceRules = [rule("UPDATE", "persistentvolumes/status"), probe]
      }
      $0.validations = [validation]
    }
    return object(policyType, spec.raw).changingMetadata {
      $0[\.annotations] = .object([periodAnnotation: .string("\(graceSeconds)s")])
    }
  }

  /// Returns the grace period of a stored policy, or nil if it has no valid one.
  package static func graceSeconds(of policy: Value) -> Int64? {
    let text = policy.metadata[\.annotations]?[periodAnnotation]?.string
    let seconds = text.flatMap { GoDuration.nanoseconds(withDays: $0) }.map { $0 / 1_000_000_000 }
    return seconds.flatMap { $0 > 0 ? $0 : nil }
  }

  /// Returns the stored form of a new binding.
  package static func binding(at stamp: RequestStamp) throws(APIError) -> Bytes {
    let spec = ValidatingAdmissionPolicyBindingSpec {
      $0.policyName = name
      $0.validationActions = ["Deny"]
    }
    let request = try WriteRequest(
      .create, type: bindingType, version: "v1", namespace: nil, name: "",
      body: object(bindingType, spec.raw), options: .volumeHold, kinds: .kubernetes, at: stamp)
    guard case .write(let bytes) = try request.plan(nil).change else {
      throw .internalError("the binding \(name) has no stored form")
    }
    return bytes
  }

  private static func object(_ type: ResourceType, _ spec: Value) -> Value {
    .object([
      "apiVersion": .string(apiVersion), "kind": .string(type.kind),
      "metadata": .object(["name": .string(name)]), "spec": spec,
    ])
  }
}
