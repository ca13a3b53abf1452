internal import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives

/// Defaults or validation for a schema type, wherever it occurs. `also` lists other types with the same fields.
@usableFromInline package struct TypeRule: Sendable {
  @usableFromInline package enum Content: Sendable {
    case defaults(Value.Object, isForPodsOnly: Bool)
    case computedDefaults(@Sendable (inout Value.Object, DefaultingRoot) -> Void, DefaultingInputs)
    case fields([ByteString: FieldRule], replacesSchema: Bool)
    case check(TypeCheck)
  }

  /// The names of the types in the schema.
  package var types: [ByteString]
  package let content: Content

  @usableFromInline package init(_ types: [any ObjectView.Type], _ content: Content) {
    self.types = types.map { ByteString($0.schemaName.description) }
    self.content = content
  }

  /// Constant defaults.
  /// - Parameter forPodsOnly: whether they apply only in a Pod, and not in a template of one.
  package static func defaults<View: ObjectView>(
    _ type: View.Type, also others: any ObjectView.Type..., forPodsOnly: Bool = false,
    values: KeyValuePairs<PartialKeyPath<View>, Value>
  ) -> TypeRule {
    let members = values.map { Value.Object.Member($0.fieldPath, $1) }
    return TypeRule(
      [type] + others, .defaults(Value.Object(keepingLast: members), isForPodsOnly: forPodsOnly))
  }

  /// Defaults that depend on other fields.
  /// - Parameter inputs: the fields that decide whether `body` changes anything; nil for all. A read of a
  ///   stored object decodes only these, so it pays to name them for a large type.
  /// - Parameter allIfSet: fields that make all fields inputs, if one of them is set.
  @inlinable package static func computedDefaults<View: ObjectView>(
    _ type: View.Type, also others: any ObjectView.Type...,
    inputs: [PartialKeyPath<View>]? = nil, allIfSet: [PartialKeyPath<View>] = [],
    body: @escaping @Sendable (inout View, DefaultingRoot) -> Void
  ) -> TypeRule {
    TypeRule(
      [type] + others,
      .computedDefaults(
        { object, root in object.change { body(&$0, root) } },
        DefaultingInputs(inputs, allIfSet: allIfSet)))
  }

  /// Validation of single fields. Required strings and enumerations need no entry: the schema has them.
  /// - Parameter replacesSchema: disables those for all of the type's fields.
  package static func fields<View: ObjectView>(
    _ type: View.Type, also others: any ObjectView.Type..., replacesSchema: Bool = false,
    rules: KeyValuePairs<PartialKeyPath<View>, FieldRule> = [:]
  ) -> TypeRule {
    let byName = Dictionary(uniqueKeysWithValues: rules.map { ($0.fieldPath, $1) })
    return TypeRule([type] + others, .fields(byName, replacesSchema: replacesSchema))
  }

  /// Validation that involves several fields.
  @inlinable package static func check<View: ObjectView>(
    _ type: View.Type, also others: any ObjectView.Type...,
    body: @escaping @Sendable (inout RuleChecker, View) -> Void
  ) -> TypeRule {
    TypeRule([type] + others, .check(TypeCheck { body(&$0, View($1)) }))
  }
}

/// Validates several fields of a type together. A bare closure would be reabstracted each time it passes through a
/// generic container.
@usableFromInline package struct TypeCheck: Sendable {
  package let body: @Sendable (inout RuleChecker, Value) -> Void

  @usableFromInline
  package init(body: @escaping @Sendable (inout RuleChecker, Value) -> Void) { self.body = body }
}

/// The fields on which computed defaults depend, as `TypeRule.computedDefaults` describes them.
@usableFromInline package struct DefaultingInputs: Sendable {
  package let paths: [[ByteString]]?
  package let allIfSet: [ByteString]

  @usableFromInline package init(_ paths: [AnyKeyPath]?, allIfSet: [AnyKeyPath]) {
    self.paths = paths?.map { $0.fieldNames }
    self.allIfSet = allIfSet.map { $0.fieldPath }
  }
}

/// The object that is being defaulted. Some defaults apply to a Pod or a Job, but not to a template of one.
public enum DefaultingRoot: Sendable {
  case pod, job, other
}

extension Value.Object {
  /// Changes the object through a view, without copying its members.
  @inlinable @inline(__always)
  package mutating func change<View: ObjectView>(_ body: (inout View) -> Void) {
    var view = View(.object(exchange(&self, with: Self())))
    body(&view)
    self = view.raw.object ?? Self()
  }
}
