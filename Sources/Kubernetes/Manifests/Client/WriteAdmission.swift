package import APIMachinery
package import Admission
package import Documents
package import Primitives
package import Registry
internal import Requests
package import Serialization

/// An object's identity, and the API version in which it is written.
package struct ObjectReference: Hashable, Sendable {
  package var type: ResourceType
  package var version: ByteString
  package var namespace: ByteString?
  /// Empty for the whole collection.
  package var name: ByteString

  init(_ type: ResourceType, version: ByteString? = nil, namespace: ByteString?, name: ByteString) {
    (self.type, self.version, self.name) = (type, version ?? type.versions[0], name)
    self.namespace = type.isNamespaced ? namespace : nil
  }

  package var key: Bytes { type.key(namespace: namespace, name: name) }
  package var title: ByteString { type.title(of: name) }

  /// The namespace whose RoleBindings apply. A Namespace counts as being in itself.
  package var authorizationScope: ByteString { type.isA(.namespaces) ? name : namespace ?? "" }
}

/// A write that is about to be admitted.
package struct ObjectWrite: Sendable {
  package var request: WriteRequest
  package var object: ObjectReference
  /// The manifest; nil for a deletion.
  package var body: Value?
  /// Decides, for every plan that would change a stored object, whether to go through with it.
  var confirm: (@Sendable (WritePlan, StoredRecord) throws(APIError) -> Bool)?

  /// Plans the write. See `WriteRequest.plan` for the parameters.
  func plan(
    _ current: StoredRecord?, _ others: [Bytes: StoredRecord], allocator: ServiceAllocator? = nil,
    by admission: any WriteAdmission
  ) async throws(APIError) -> WritePlan {
    var plan = try await admission.plan(self, current, others, allocator: allocator)
    if let confirm, let current, plan.change != .none, try !confirm(plan, current) {
      plan.change = .none
    }
    return plan
  }
}

/// What differs between a write by keelsonctl and one by an API server: the user, RBAC, webhooks
/// and quotas.
package protocol WriteAdmission: Sendable {
  var user: UserInfo { get }
  /// The policies and webhooks that apply; nil for those in the store.
  var policies: AdmissionPolicies? { get }
  /// The server's flags; nil if only the ranges in the store count.
  var serviceRanges: ServiceRanges.Flags? { get }

  /// Throws unless the user may use a verb.
  func authorize(_ verb: ByteString, _ object: ObjectReference) throws(APIError)

  /// Authorizes and admits a write, and returns a plan that waits for no webhook.
  func plan(
    _ write: ObjectWrite, _ current: StoredRecord?, _ others: [Bytes: StoredRecord],
    allocator: ServiceAllocator?
  ) async throws(APIError) -> WritePlan
}

/// The admission of a client that writes to the store itself, and so is an administrator.
package struct DirectAdmission: WriteAdmission {
  package let user = UserInfo.storeAdministrator
  package var policies: AdmissionPolicies?
  package let serviceRanges: ServiceRanges.Flags? = nil
  /// Where to look for the parameters of policies that the store lacks.
  var parameters: (any WritableObjectStore)?

  package init() {}

  package func authorize(_ verb: ByteString, _ object: ObjectReference) {}

  /// Treats every webhook call as failed, because only API servers call webhooks.
  package func plan(
    _ write: ObjectWrite, _ current: StoredRecord?, _ others: [Bytes: StoredRecord],
    allocator: ServiceAllocator?
  ) async throws(APIError) -> WritePlan {
    var (request, others) = (write.request, others)
    do throws(StoreFailure) {
      for record in try await parameters?.records(at: request.requiredKeys) ?? []
      where others[record.key] == nil { others[record.key] = record }
    } catch { throw .internalError(error.message) }

    while true {
      let plan = try request.plan(current, others, allocator: allocator)
      let response = WebhookResponse.none(
        "only members that serve the Kubernetes API call webhooks: use kubectl")
      if let conversion = plan.conversion {
        request.addReply(ConversionReply(response, to: conversion))
      } else if plan.calls.isEmpty {
        return plan
      } else {
        request.addReplies(plan.calls.map { WebhookReply(response, to: $0) })
      }
    }
  }
}
