internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Guards dynamic resource allocation. kube-apiserver makes these checks during validation, so they fail with 422.
///
/// Administrative access to devices needs a label on the namespace. Allocating a ResourceClaim needs a permission on
/// `resourceclaims/binding`, and reporting a device one on `resourceclaims/driver` for the device's driver.
struct DeviceAccessPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { nil }
  var resources: [ResourceType]? { [.resourceClaims, .resourceClaimTemplates] }
  var updates: [ByteString] { ["status"] }

  private static let label = "resource.kubernetes.io/admin-access"

  func validate(_ object: Value, _ chain: AdmissionChain) throws(APIError) -> [ByteString] {
    let spec = ResourceClaimTemplate(object).spec[\.spec].map(ResourceClaimSpec.init(raw:))
    let access = (spec ?? ResourceClaim(object).spec).devices.requests.map {
      $0.exactly?.adminAccess
    }
    let errors = adminErrors(in: access, at: \.spec.devices.requests, chain)
    return try finish(errors, object, chain)
  }

  func requiredKeys(forUpdateOf target: WriteTarget, _ subresource: ByteString) -> [Bytes] {
    AdmissionChain.namespace(of: target)
  }

  func validate(
    _ object: Value, replacing old: Value, _ subresource: ByteString, _ chain: AdmissionChain
  ) throws(APIError) -> [ByteString] {
    let (status, before) = (ResourceClaim(object).status, ResourceClaim(old).status)
    var errors: [FieldError] = []
    if before.allocation?.devices.results.contains(where: { $0.adminAccess == true }) != true {
      errors = adminErrors(
        in: status.allocation?.devices.results.map(\.adminAccess) ?? [],
        at: \.status.allocation?.devices.results, chain)
    }
    guard let (authorizer, verb) = chain.authorization else {
      return try finish(errors, object, chain)
    }
    let user = chain.target.options.requester
    /// Returns why the first verb is denied, if all are.
    func denial(
      _ verbs: [ByteString], _ subresource: ByteString, name: ByteString = "",
      namespace: ByteString = ""
    )
      throws(APIError) -> ByteString?
    {
      let requests = verbs.map {
        AuthorizationAttributes(
          $0, "resourceclaims", subresource: subresource, apiGroup: chain.target.type.group,
          version: chain.target.version,
          name: name, namespace: namespace)
      }
      return try authorizer.allows(anyOf: requests, to: user)
        ? nil : requests[0].forbidden(for: user.name).message
    }
    if status[\.allocation] != before[\.allocation]
      || status.reservedFor != before.reservedFor,
      let reason = try denial([verb], "binding")
    {
      let rule =
        #"changing status.allocation or status.reservedFor requires resource="resourceclaims/binding", verb="\#(verb)""#
      errors.append(.forbidden(\ResourceClaim.status.allocation, "\(rule) permission: \(reason)"))
    }
    if let allocation = status[\.allocation] {
      let verbs =
        (Self.runs(user, onNodeOf: allocation) ? ["associated-node:" + verb] : []) + [
          "arbitrary-node:" + verb
        ]
      let changed = Set(status.devices).symmetricDifference(before.devices)
      for driver in Set(changed.map { $0.text(\.driver) }).sorted() {
        guard
          let reason = try denial(
            verbs, "driver", name: driver, namespace: chain.target.namespace ?? "")
        else { continue }
        let rule =
          #"changing status.devices requires resource="resourceclaims/driver", verb="[\#(verbs.joined(separator: " "))]""#
        errors.append(.forbidden(\ResourceClaim.status.devices, "\(rule) permission: \(reason)"))
      }
    }
    return try finish(errors, object, chain)
  }

  private func adminErrors(
    in access: [Bool?], at path: PartialKeyPath<ResourceClaim>, _ chain: AdmissionChain
  )
    -> [FieldError]
  {
    guard chain.namespaceLabels?[Self.label] != "true",
      let index = access.firstIndex(of: true)
    else { return [] }
    return [
      .forbidden(
        "\(path)[\(index)].\(\ExactDeviceRequest.adminAccess)",
        "admin access to devices requires the `\(Self.label): true` label on the containing namespace"
      )
    ]
  }

  private func finish(_ errors: [FieldError], _ object: Value, _ chain: AdmissionChain)
    throws(APIError) -> [ByteString]
  {
    if errors.isEmpty { return [] }
    throw chain.target.invalid(errors, object)
  }

  /// Whether the user is a service account whose token is bound to the one node that an allocation selects.
  private static func runs(_ user: UserInfo, onNodeOf allocation: Value) -> Bool {
    guard user.name.hasPrefix("system:serviceaccount:"),
      let nodes = user.extra.first(where: { $0.name == "authentication.kubernetes.io/node-name" })?
        .values, nodes.count == 1
    else { return false }
    let field = NodeSelectorRequirement {
      ($0.key, $0.operator, $0.values) = ("metadata.name", .in, [nodes[0]])
    }
    let term = NodeSelectorTerm { $0.matchFields = [field] }
    return AllocationResult(allocation).nodeSelector?.nodeSelectorTerms == [term]
  }
}
