public import APIMachinery
internal import APITypes
public import Documents
public import Primitives

/// The field or label selector in the `resourceAttributes` of an access review.
public enum ReviewSelector {
  /// Validates a selector. Unknown operators are allowed, because a newer client may know more.
  public static func errors(in selector: Value, named name: ByteString) -> [FieldError] {
    let selector = LabelSelectorAttributes(selector)
    let path = "\(\SubjectAccessReview.spec.resourceAttributes).\(name)"
    var checker = RuleChecker(root: selector.raw)
    checker.path.push(.field(path))
    if selector.rawSelector.isEmpty {
      checker.require(
        \.requirements, of: selector,
        "when \(path) is specified, requirements or rawSelector is required")
    } else if !selector.requirements.isEmpty {
      checker.invalid(
        \.rawSelector, of: selector, "may not specified at the same time as requirements")
    }
    checker.each(\.requirements, of: selector) { checker, _, requirement in
      _ = checker.checkOperands(of: requirement)
      if name == (\ResourceAttributes.labelSelector).fieldPath {
        checker.checkLabelSyntax(of: requirement)
      } else {
        checker.require(\.key, of: requirement, "must be specified")
      }
    }
    return checker.errors
  }
}
