internal import KeelsonAPIMachinery
internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// A compiled CEL expression of a policy or webhook.
///
/// Source: "Validation expression" in https://kubernetes.io/docs/reference/access-authn-authz/validating-admission-policy.
struct AdmissionExpression: Sendable {
  /// The declarations available to an expression, in addition to the objects and the request.
  struct Names: Sendable {
    var hasParameters = false
    /// Whether `authorizer` is declared, which it is not for messages.
    var hasAuthorizer = true
    var variables: [ObjectType.Field] = []
    /// Whether the `Object` and `JSONPatch` types are available.
    var allowsPatchTypes = false
  }

  let source: ByteString
  /// The compiled expression; nil if it cannot be evaluated.
  let code: Expression?
  let problem: ByteString?
  private let names: Names

  /// Compiles an expression. `results` lists the allowed result types, and allows any type if empty.
  init(_ source: ByteString, _ names: Names, results: [ExpressionType]) {
    self.source = source
    self.names = names
    let variables = WorkBudget.spend(steps: 30 * names.variables.count) ? Self.variables(names) : []
    do throws(ExpressionIssues) {
      let code = try Expression(
        source, variables: variables, allowsPatchTypes: names.allowsPatchTypes)
      problem = Self.errorMessage(about: code.type, results)
      // Another API server may have stored a `dyn` expression that evaluates to the right type.
      self.code = problem == nil || code.type == .dyn ? code : nil
    } catch {
      code = nil
      problem = "compilation failed: \(error.text)"
    }
  }

  private static func errorMessage(
    about type: ExpressionType, _ results: [ExpressionType]
  ) -> ByteString? {
    if results.isEmpty || results.contains(type) { return nil }
    let wanted = results.map(\.description)
    return wanted.count == 1
      ? "must evaluate to \(wanted[0]) but got \(type.description)"
      : "must evaluate to one of [\(wanted.joined(separator: " "))] but got \(type.description)"
  }

  /// Returns the errors of a new expression. A stored one is evaluated if it has `code`.
  func errors(at field: ByteString) -> [FieldError] {
    // The kind's own rules report a missing expression.
    guard !source.allSatisfy(\.isWhitespace), WorkBudget.spend(steps: 30 * names.variables.count)
    else { return [] }

    let problem =
      problem
      ?? Expression.restriction(
        of: source, variables: Self.variables(names), allowsPatchTypes: names.allowsPatchTypes)
    return problem.map { [.invalid(field, .string(source), $0)] } ?? []
  }

  /// Returns the variable declarations, in the order of `AdmissionScope`'s inputs.
  private static func variables(_ names: Names) -> [ExpressionVariable] {
    var variables = [
      ExpressionVariable("object"), ExpressionVariable("oldObject"),
      ExpressionVariable("request", .object(request)),
      ExpressionVariable("namespaceObject", .object(namespace)),
      ExpressionVariable(
        "variables", .object(ObjectType(name: "kubernetes.variables", fields: names.variables))),
    ]
    // No expression can refer to the empty name, which keeps the positions of the later variables.
    variables.append(ExpressionVariable(names.hasParameters ? "params" : ""))
    if names.hasAuthorizer {
      variables.append(ExpressionVariable("authorizer", AccessCheck.authorizerType))
      variables.append(
        ExpressionVariable("authorizer.requestResource", AccessCheck.resourceCheckType))
    }
    return variables
  }

  private static func object(
    _ name: ByteString, _ fields: KeyValuePairs<ByteString, ExpressionType>
  ) -> ObjectType {
    ObjectType(
      name: "kubernetes.\(name)",
      fields: fields.map { ObjectType.Field(name: $0.key, type: $0.value) })
  }

  private static let request: ObjectType = {
    let kind = ExpressionType.object(
      object("GroupVersionKind", ["group": .string, "version": .string, "kind": .string]))
    let resource = ExpressionType.object(
      object("GroupVersionResource", ["group": .string, "version": .string, "resource": .string]))
    let user = object(
      "UserInfo",
      [
        "username": .string, "uid": .string, "groups": .list(.string),
        "extra": .map(.string, .list(.string)),
      ])
    return object(
      "AdmissionRequest",
      [
        "kind": kind, "resource": resource, "subResource": .string, "requestKind": kind,
        "requestResource": resource, "requestSubResource": .string, "name": .string,
        "namespace": .string, "operation": .string, "userInfo": .object(user), "dryRun": .bool,
        "options": .dyn,
      ])
  }()

  private static let namespace: ObjectType = {
    let condition = object(
      "NamespaceCondition",
      [
        "status": .string, "type": .string, "lastTransitionTime": .timestamp, "message": .string,
        "reason": .string,
      ])
    let metadata = object(
      "NamespaceMetadata",
      [
        "name": .string, "generateName": .string, "namespace": .string,
        "labels": .map(.string, .string), "annotations": .map(.string, .string), "UID": .string,
        "creationTimestamp": .timestamp, "deletionGracePeriodSeconds": .int,
        "deletionTimestamp": .timestamp, "generation": .int, "resourceVersion": .string,
        "finalizers": .list(.string),
      ])
    let status = object(
      "NamespaceStatus", ["conditions": .list(.object(condition)), "phase": .string])
    return object(
      "Namespace",
      [
        "metadata": .object(metadata),
        "spec": .object(object("NamespaceSpec", ["finalizers": .list(.string)])),
        "status": .object(status),
      ])
  }()
}
