public import APIMachinery
public import Documents
public import Primitives

/// The field or label selector in the `resourceAttributes` of an access review.
public enum ReviewSelector {
  /// Validates a selector. Unknown operators are allowed, because a newer client may know more.
  public static func errors(in selector: Value, named name: ByteString) -> [FieldError] {
    let path = "spec.resourceAttributes.\(name)"
    return RuleChecker.collect(selector) { checker in
      checker.inside(.field(path)) { checker in
        let raw = selector.string("rawSelector")
        if !raw.isEmpty, !selector.list("requirements").isEmpty {
          checker.invalid(
            "rawSelector", .string(raw), "may not specified at the same time as requirements")
        } else if raw.isEmpty, selector.list("requirements").isEmpty {
          checker.required(
            "requirements", "when \(path) is specified, requirements or rawSelector is required")
        }
        checker.each("requirements", of: selector) { checker, _, requirement in
          _ = checker.checkOperands(of: requirement)
          if name == "labelSelector" {
            checker.checkLabelSyntax(of: requirement)
          } else if requirement.string("key").isEmpty {
            checker.required("key", "must be specified")
          }
        }
      }
    }
  }
}
