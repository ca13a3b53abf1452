internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
package import KeelsonPrimitives

/// The Kubernetes release that manifests are validated for. It decides which kinds and fields exist.
package struct TargetRelease: Hashable, Sendable, CustomStringConvertible {
  private let minor: Int

  package static let all = minors.map(TargetRelease.init)
  package static let oldest = TargetRelease(minor: minors.lowerBound)
  package static let newest = TargetRelease(minor: minors.upperBound)

  private init(minor: Int) { self.minor = minor }

  /// Accepts `1.33`, `v1.33.2` and the like. Fails for a release without a published schema here.
  package init?(version: ByteString) {
    let numbers = version.split { !$0.isASCIIDigit }.compactMap { Int($0) }
    guard numbers.count >= 2, numbers[0] == 1, Self.minors.contains(numbers[1]) else { return nil }
    minor = numbers[1]
  }

  package var description: String { "1.\(minor)" }

  /// The nearest release whose feature gates are known.
  var gates: KubernetesRelease {
    KubernetesRelease(rawValue: minor) ?? KubernetesRelease.allCases[0]
  }

  /// Returns nil if the release has a kind that the newest one has.
  func errorMessage(apiVersion: ByteString, kind: ByteString) -> ByteString? {
    guard let first = Self.addedKinds["\(apiVersion)/\(kind)"], first > minor else { return nil }
    return "there is no kind \(kind) in \(apiVersion)\(explanation(first: first))"
  }

  /// Removes the fields that only later releases have, and returns a diagnostic for each.
  func removeLaterFields(from node: inout SourceNode, _ type: FieldType) -> [Diagnostic] {
    if self == .newest || type.innermostStructure?.isCustom != false { return [] }
    var diagnostics: [Diagnostic] = []

    if var elements = node.elements, let inner = type.element {
      for index in elements.indices {
        diagnostics += removeLaterFields(from: &elements[index], inner)
      }
      node.content = .array(elements)
    } else if let members = node.members {
      var kept: [SourceNode.Member] = []
      for var member in members {
        if case .structure(let owner) = type, let diagnostic = diagnostic(about: member, of: owner)
        {
          diagnostics.append(diagnostic)
          continue
        }
        diagnostics += removeLaterFields(from: &member.node, type.member(member.name) ?? .any)
        kept.append(member)
      }
      node.content = .object(kept)
    }
    return diagnostics
  }

  private func diagnostic(about member: SourceNode.Member, of owner: SchemaType) -> Diagnostic? {
    guard let first = Self.addedFields["\(owner.name).\(member.name)"], first > minor else {
      return nil
    }
    let message = "\(owner.shortName) has no field \"\(member.name)\"\(explanation(first: first))"
    return Diagnostic(position: member.position, message: message, isStrictOnly: true)
  }

  private func explanation(first: Int) -> ByteString {
    " in Kubernetes 1.\(minor); the first release with it is 1.\(first)"
  }
}
