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
    return RuleChecker.collect(selector) { checker in
      checker.inside(.field(path)) { checker in
        let raw = selector.rawSelector
        if !raw.isEmpty, !selector.requirements.isEmpty {
          checker.invalid(
            \LabelSelectorAttributes.rawSelector, .string(raw),
            "may not specified at the same time as requirements")
        } else if raw.isEmpty, selector.requirements.isEmpty {
          checker.required(
            \LabelSelectorAttributes.requirements,
            "when \(path) is specified, requirements or rawSelector is required")
        }
        checker.each(\.requirements, of: selector) { checker, _, requirement in
          _ = checker.checkOperands(of: requirement)
          if name == (\ResourceAttributes.labelSelector).fieldPath {
            checker.checkLabelSyntax(of: requirement)
          } else if requirement.key.isEmpty {
            checker.required(\FieldSelectorRequirement.key, "must be specified")
          }
        }
      }
    }
  }
}
