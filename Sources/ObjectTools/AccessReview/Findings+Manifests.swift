internal import KeelsonAuthorization
internal import KeelsonDocuments
package import KeelsonManifests
package import KeelsonPrimitives

extension Finding {
  /// The part of a role or a binding that a user would change.
  enum Cause {
    case rule(PolicyRule, ofRole: ByteString)
    case role(of: RoleGrant)
    case subject(of: RoleGrant)

    fileprivate var objectTitle: ByteString {
      switch self {
      case .rule(_, let title): title
      case .role(let grant), .subject(let grant): grant.bindingTitle
      }
    }

    fileprivate func field(in object: Value) -> ByteString {
      switch self {
      case .rule(let rule, _):
        return "rules[\(PolicyRule.all(of: object).firstIndex(of: rule) ?? 0)]"
      case .role: return "roleRef"
      case .subject(let grant):
        let names = [grant.subject.name, grant.subject.account?.name]
        let index = object.list("subjects").firstIndex { names.contains($0.string("name")) }
        return "subjects[\(index ?? 0)]"
      }
    }
  }

  /// Whether a chart could create the role or the service account that is missing.
  fileprivate func mayBeExplained(by chart: UnrenderedChart) -> Bool {
    switch (check, cause) {
    case (.missingRole, .role(let grant)?):
      grant.isClusterRole || grant.namespace == chart.namespace
    case (.missingAccount, .subject(let grant)?):
      grant.subject.account?.namespace == chart.namespace
    default: false
    }
  }
}

extension Findings {
  /// Points each finding to the manifest that causes it.
  /// - Parameter namespace: that of the manifests which name none.
  /// - Parameter traced: points a position in one of the files to its source.
  package mutating func locate(
    in files: [any ManifestFile], namespace: ByteString, traced: (ManifestError) -> ManifestError
  ) {
    var manifests: [ByteString: (file: ByteString, node: SourceNode)] = [:]
    for file in files {
      file.forEachObject(mentioning: ["Role"]) { node in
        let kind = node["kind"]?.string ?? ""
        let metadata = node["metadata"]?.value ?? .null
        let place =
          kind.hasPrefix("Cluster") ? "" : metadata.string("namespace", or: namespace) + "/"
        manifests["\(kind) \(place)\(metadata.string("name"))"] = (file.name, node)
      }
    }

    for (index, finding) in open.enumerated() {
      guard let cause = finding.cause, let (file, node) = manifests[cause.objectTitle] else {
        continue
      }
      let position = node.position(of: cause.field(in: node.value))
      let source = traced(ManifestError(file: file, position: position, message: ""))
      open[index].location = (source.file, source.position ?? .start)
    }
  }

  /// Names the charts that could explain each finding about a missing role or service account.
  package mutating func consider(_ charts: [UnrenderedChart]) {
    for (index, finding) in open.enumerated() {
      open[index].charts = charts.filter(finding.mayBeExplained).map(\.title)
    }
  }
}
