internal import APIMachinery
internal import Documents
internal import Primitives

struct ResourceClaimTemplateStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["resource.k8s.io/ResourceClaimTemplate"] }
  var returnsDeletedObject: Bool { true }
  var immutableFields: [ImmutableField<Value>] { [.init("spec")] }

  func validateEmptyLists(in request: Value) -> [FieldError] {
    ["finalizers", "managedFields", "ownerReferences"].filter {
      request[path: "spec", "metadata", $0] == .array([])
    }.map {
      .forbidden("spec.metadata.\($0)", "cannot be set")
    }
  }

  var typeChecks: TypeChecks {
    [
      "resource.v1.ResourceClaimTemplateSpec": { checker, template in
        checker.ifSet("metadata", of: template) { $0.checkClaimTemplateMetadata($1) }
        checker.ifSet("spec", of: template) { $0.checkResourceClaim($1) }
      }
    ]
  }
}

extension RuleChecker {
  fileprivate mutating func checkClaimTemplateMetadata(_ metadata: Value) {
    for member in metadata.object?.members ?? [] {
      switch member.name {
      case "labels": checkLabels(member.value, at: "labels")
      case "annotations": checkAnnotations(member.value, at: "annotations")
      // kube-apiserver derives the path from the name of the Go field.
      case "uid": forbidden("uID", "cannot be set")
      default: if !member.value.isNull { forbidden(member.name, "cannot be set") }
      }
    }
  }
}
