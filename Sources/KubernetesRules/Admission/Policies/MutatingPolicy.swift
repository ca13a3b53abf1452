internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonPrimitives

/// A `MutatingAdmissionPolicy`, compiled once for all requests.
///
/// Source: https://kubernetes.io/docs/reference/access-authn-authz/mutating-admission-policy.
struct MutatingPolicy: Sendable {
  struct Mutation: Sendable {
    /// Evaluates to an apply configuration or a JSON patch.
    let expression: AdmissionExpression
    let isConfiguration: Bool
  }

  let base: PolicyBase
  let mutations: [Mutation]
  let allowsReinvocation: Bool

  init(_ policy: Value) {
    let spec = MutatingAdmissionPolicy(policy).spec
    base = PolicyBase(policy)
    var names = base.names
    names.allowsPatchTypes = true
    mutations = spec.mutations.map { [names] mutation in
      let isConfiguration = mutation.patchType != .jsonPatch
      return Mutation(
        expression: AdmissionExpression(
          mutation.text(Self.expressionField(isConfiguration)), names,
          results: [isConfiguration ? .extended("Object") : .list(.extended("JSONPatch"))]),
        isConfiguration: isConfiguration)
    }
    allowsReinvocation = spec.reinvocationPolicy == .ifNeeded
  }

  private static func expressionField(_ isConfiguration: Bool) -> KeelsonAPITypes.Mutation.Field {
    isConfiguration ? \.applyConfiguration?.expression : \.jsonPatch?.expression
  }

  var errors: [FieldError] {
    base.errors
      + mutations.enumerated().flatMap { index, mutation in
        let field =
          "\(\MutatingAdmissionPolicy.spec.mutations)[\(index)]."
          + Self.expressionField(mutation.isConfiguration).fieldPath
        return mutation.expression.source.isEmpty
          ? [.required(field)] : mutation.expression.errors(at: field)
      }
  }
}

extension MutatingPolicy.Mutation {
  /// Returns the mutated object. `type` is nil if the object's schema is unknown.
  func applied(
    to object: Value, _ type: SchemaType?, _ scope: AdmissionScope
  ) throws(PolicyError) -> Value {
    let result: Value
    do throws(EvaluationError) {
      result = try Value(evaluated: try scope.result(of: expression).get())
    } catch {
      throw PolicyError(error.message)
    }
    return isConfiguration
      ? try merged(result, into: object, ValueSchema(type)) : try patched(object, by: result)
  }

  private func patched(_ object: Value, by steps: Value) throws(PolicyError) -> Value {
    let patch: JSONPatch
    do throws(APIError) { patch = try JSONPatch(steps) } catch {
      throw PolicyError(error.message)
    }
    do throws(JSONPatch.OperationError) { return try patch.applied(checking: object) } catch {
      // A failed `test` operation skips the patch.
      if error.isTest { return object }
      throw PolicyError("JSON Patch: \(error.message)")
    }
  }

  private func merged(
    _ fields: Value, into object: Value, _ schema: ValueSchema
  ) throws(PolicyError) -> Value {
    var fields = fields
    for field in [\GenericObject.apiVersion, \.kind] {
      fields = fields.with(field.fieldPath, field.read(from: object))
    }
    func problem(_ message: ByteString) -> PolicyError {
      PolicyError("error applying patch: \(message)")
    }
    if let errorMessage = ConfigurationChecker.errorMessage(about: fields, schema) {
      throw problem("failed to convert patch object to typed object: \(errorMessage)")
    }
    let atomic = Self.atomicParts(of: fields, schema, at: "")
    if !atomic.isEmpty {
      throw problem(
        "invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: "
          + atomic.joined(separator: ", "))
    }
    return TypedValue.merged(fields, into: object, schema)
  }

  /// Returns the paths of atomic maps and lists, which a merge would replace entirely, dropping unspecified entries.
  private static func atomicParts(
    of value: Value, _ schema: ValueSchema, at path: ByteString
  ) -> [ByteString] {
    let children = value.elements?.count ?? value.object?.count ?? 0
    guard WorkBudget.spend(bytes: children * path.utf8.count) else { return [] }
    let own = schema.parts(of: value) == .none ? [path] : []
    switch value {
    case .object(let object):
      return own
        + object.members.flatMap { member in
          schema.member(member.name).map {
            atomicParts(of: member.value, $0.schema, at: "\(path).\(member.name)")
          } ?? []
        }
    case .array(let elements):
      return own
        + elements.enumerated().flatMap {
          atomicParts(of: $1, schema.element, at: "\(path)[\($0)]")
        }
    default: return []
    }
  }
}

extension Value {
  /// Converts a CEL result. Throws if it has no JSON representation.
  init(evaluated value: ExpressionValue) throws(EvaluationError) {
    // A CEL value can share its parts, and even contain itself through `variables`.
    guard WorkBudget.spend(steps: 100), WorkBudget.descend() else {
      throw EvaluationError("the result is too large")
    }
    defer { WorkBudget.ascend() }
    switch value {
    case .null: self = .null
    case .bool(let boolValue): self = .bool(boolValue)
    case .int(let number): self = .integer(number)
    case .uint(let number):
      self = Int64(exactly: number).map(Value.integer) ?? .number(Double(number))
    case .double(let number):
      guard let number = Value.canonical(number) else {
        throw EvaluationError("a non-finite number cannot be stored in an object")
      }
      self = number
    case .string(let text):
      WorkBudget.charge(bytes: text.utf8.count)
      self = .string(text)
    case .bytes(let bytes):
      WorkBudget.charge(bytes: bytes.count)
      self = .string(ByteString(Base64.encoded(bytes)))
    case .list(let list):
      self = .array(try list.elements().map(Value.init(evaluated:)))
    case .map(let map):
      var members: [Value.Object.Member] = []
      members.reserveCapacity(map.count)
      for entry in try map.entries() {
        guard case .string(let name) = entry.key else {
          throw EvaluationError("a \(entry.key.typeName) cannot be a field's name")
        }
        WorkBudget.charge(bytes: name.utf8.count)
        members.append(.init(name, try Value(evaluated: entry.value)))
      }
      guard let object = Value.Object(unordered: members) else {
        throw EvaluationError("a map has a duplicate key")
      }
      self = .object(object)
    default: throw EvaluationError("a \(value.typeName) cannot be stored in an object")
    }
  }
}
