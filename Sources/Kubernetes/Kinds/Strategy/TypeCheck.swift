internal import Documents

/// Validates several fields of a type together. A bare closure would be reabstracted each time it passes through a
/// generic container.
package struct TypeCheck: Sendable {
  typealias Body = @Sendable (inout RuleChecker, Value) -> Void

  let body: Body
}
