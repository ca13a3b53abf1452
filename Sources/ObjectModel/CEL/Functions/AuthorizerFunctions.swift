internal import KeelsonPrimitives

/// The CEL functions for authorization checks.
///
/// Source: "Kubernetes authorizer library" in https://kubernetes.io/docs/reference/using-api/cel.
enum AuthorizerFunctions {
  /// The cost limit of an expression allows two checks.
  private static let checkCost = 350_000

  static let all: [Function] = [
    step(.authorizer, "path", to: .path) { $0.path = try required($1, "path") },
    step(.authorizer, "group", to: .group) { $0.group = $1 },
    step(.group, "resource", to: .resource) { $0.resource = try required($1, "resource") },
    step(.resource, "subresource") { $0.subresource = $1 },
    step(.resource, "namespace") { $0.namespace = $1 },
    step(.resource, "name") { $0.name = $1 },
    step(.resource, "fieldSelector") { $0.fieldSelector = $1 },
    step(.resource, "labelSelector") { $0.labelSelector = $1 },
    serviceAccount, check(.path), check(.resource),
    result("allowed", "bool") { .bool($0.decision.isAllowed) },
    result("reason", "string") { .string($0.decision.reason) },
    result("errored", "bool") { .bool(!$0.error.isEmpty) },
    result("error", "string") { .string($0.error) },
  ]

  private static var serviceAccount: Function {
    let type = AccessCheck.Stage.authorizer.rawValue
    return Function("(\(type)).serviceAccount(string, string) -> \(type)") { values, frame in
      let (namespace, name) = (try values.string(1), try values.string(2))
      try frame.traverse(namespace.utf8.count + name.utf8.count)
      for (part, text, format) in [
        ("name", name, "dns1123Subdomain"), ("namespace", namespace, "dns1123Label"),
      ]
      where NamedFormat(format)?.errorMessages(text).isEmpty != true {
        throw EvaluationError("Invalid service account \(part)")
      }
      var check = try receiver(values)
      check.serviceAccount = (namespace, name)
      return .extended(.access(check))
    }
  }

  private static func step(
    _ stage: AccessCheck.Stage, _ name: ByteString, to next: AccessCheck.Stage = .resource,
    _ body: @escaping @Sendable (inout AccessCheck, ByteString) throws -> Void
  ) -> Function {
    Function("(\(stage.rawValue)).\(name)(string) -> \(next.rawValue)") { values, frame in
      if next == .decision {
        try frame.charge(nominal: checkCost)
        try frame.work(10_000)
      }
      var check = try receiver(values)
      try body(&check, values.string(1))
      check.stage = next
      return .extended(.access(check))
    }
  }

  private static func check(_ stage: AccessCheck.Stage) -> Function {
    step(stage, "check", to: .decision) { check, verb in
      do { check.decision = try check.authorizer(check, verb) } catch { check.error = "\(error)" }
    }
  }

  private static func result(
    _ name: ByteString, _ type: ByteString,
    _ body: @escaping @Sendable (AccessCheck) -> ExpressionValue
  ) -> Function {
    Function("(\(AccessCheck.Stage.decision.rawValue)).\(name)() -> \(type)") { values, _ in
      body(try receiver(values))
    }
  }

  private static func required(_ text: ByteString, _ name: ByteString) throws -> ByteString {
    if text.allSatisfy(\.isWhitespace) { throw EvaluationError("\(name) must not be empty") }
    return text
  }

  private static func receiver(_ values: [ExpressionValue]) throws -> AccessCheck {
    if case .access(let check) = try values.extended(0) { return check }
    throw EvaluationError.noOverload
  }
}
