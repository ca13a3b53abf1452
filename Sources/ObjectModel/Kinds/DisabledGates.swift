public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
public import KeelsonPrimitives

/// The feature gates that are off in a release, and where objects can use them.
///
/// As in kube-apiserver, a write loses the fields of such a gate, unless the stored object uses it.
public final class DisabledGates: Sendable {
  /// What dropping has found besides fields that the release knows.
  package struct Findings {
    /// The values that need a gate.
    package var errors: [FieldError] = []
    /// The paths of the dropped fields that only later releases have.
    package var unknownFields: [ByteString] = []
  }

  /// A set of gates: one bit for each index in `gates`.
  private typealias GateSet = UInt64

  /// A field that needs a gate, or that leads to one that does.
  private struct Route {
    /// A member with the field's name, whose key is computed only once.
    let field: Value.Object.Member
    /// The index of the field's own gate.
    let gate: Int?
    let gatedValue: Value?
    /// The type of the field, or of its elements, if that has routes.
    let innerType: Int?
    let isMap: Bool

    var name: ByteString { field.name }

    func isUsed(by value: Value) -> Bool { gatedValue.map { $0 == value } ?? true }
  }

  private let release: KubernetesRelease
  private let gates: [FeatureGate]
  /// The routes of each schema type, by `SchemaType.builtInIndex`. Most types have none.
  private let routes: [[Route]]

  private static let newest = DisabledGates(.newest)
  private static let older = KubernetesRelease.allCases.dropLast().map(DisabledGates.init)
  /// kube-apiserver removes a `lifecycle` that only had a gated field.
  private static let lifecycle = (\Container.lifecycle).fieldPath

  public static func of(_ release: KubernetesRelease) -> DisabledGates {
    release == .newest ? newest : older[release.rawValue - older[0].release.rawValue]
  }

  private init(_ release: KubernetesRelease) {
    let gates = FeatureGate.all.filter { !$0.isEnabled(in: release) }
    invariant(gates.count <= GateSet.bitWidth, "\(gates.count) gates do not fit into a set")

    var gated: [ByteString: [ByteString: (gate: Int, value: Value?)]] = [:]
    for (index, gate) in gates.enumerated() {
      for field in gate.fields {
        gated[field.owner, default: [:]][field.name] = (index, field.value)
      }
    }
    let types = KubernetesSchema.shared.types
    let hasRoutes = KubernetesSchema.containing(types.map { gated[$0.name] != nil }) { _ in true }

    (self.release, self.gates) = (release, gates)
    routes = zip(types, hasRoutes).map { type, isNeeded in
      (isNeeded ? type.fields : []).compactMap { field in
        let own = gated[type.name]?[field.name]
        let inner = field.type.innermostStructure?.builtInIndex.flatMap { hasRoutes[$0] ? $0 : nil }
        if own == nil, inner == nil { return nil }
        let isMap = if case .map = field.type { true } else { false }
        return Route(
          field: .init(field.name, .null), gate: own?.gate, gatedValue: own?.value,
          innerType: inner, isMap: isMap)
      }
    }
  }

  /// Returns the gate that a built-in kind needs, if it is off.
  package func gate(of type: ResourceType) -> FeatureGate? {
    release == .newest || type.isCustom ? nil : gates.first { $0.kinds.contains(type.kind) }
  }

  /// Returns the names of the gates that an object uses.
  public func names(usedBy object: Value, _ type: SchemaType) -> [ByteString] {
    let used = type.builtInIndex.map { gatesUsed(by: object, $0) } ?? 0
    return Set(gates.indices.filter { used & 1 << $0 != 0 }.map { gates[$0].name }).sorted()
  }

  /// Drops the fields of the gates that `object` uses and `old` does not. Returns nil if there are none.
  package func drop(from object: inout Value, replacing old: Value?, _ type: SchemaType)
    -> Findings?
  {
    guard let index = type.builtInIndex else { return nil }
    var dropped = gatesUsed(by: object, index)
    if dropped != 0, let old { dropped &= ~gatesUsed(by: old, index) }
    if dropped == 0 { return nil }

    var findings = Findings()
    object = dropping(dropped, from: object, index, at: "", &findings)
    return findings
  }

  private func gatesUsed(by object: Value, _ type: Int) -> GateSet {
    guard case .object(let object) = object else { return 0 }
    var used: GateSet = 0
    let routes = routes[type]
    // Most fields are absent, and copying their routes would cost more than looking for them.
    for index in routes.indices {
      guard let value = object[counterpartOf: routes[index].field] else { continue }
      let route = routes[index]
      if let gate = route.gate, route.isUsed(by: value) { used |= 1 << gate }
      guard let inner = route.innerType else { continue }

      switch value {
      case .array(let elements): for element in elements { used |= gatesUsed(by: element, inner) }
      case .object(let map) where route.isMap:
        for member in map.members { used |= gatesUsed(by: member.value, inner) }
      default: used |= gatesUsed(by: value, inner)
      }
    }
    return used
  }

  private func dropping(
    _ dropped: GateSet, from object: Value, _ type: Int, at prefix: ByteString,
    _ findings: inout Findings
  ) -> Value {
    if gatesUsed(by: object, type) & dropped == 0 { return object }
    var object = object
    for route in routes[type] {
      guard let value = object[route.name] else { continue }
      let path = prefix + route.name

      if let gate = route.gate, dropped & 1 << gate != 0, route.isUsed(by: value) {
        if route.gatedValue != nil {
          let rule =
            "needs the feature gate \(gates[gate].name), which is off in Kubernetes \(release)"
          findings.errors.append(.invalid(path, value, rule))
          continue
        }
        if !gates[gate].isKnown(in: release) { findings.unknownFields.append(path) }
        object = object.with(route.name, nil)
      } else if let inner = route.innerType {
        let rest = dropping(
          dropped, fromContentsOf: value, inner, isMap: route.isMap, at: path, &findings)
        let isEmptied = route.name == Self.lifecycle && rest == .emptyObject && rest != value
        object = object.with(route.name, isEmptied ? nil : rest)
      }
    }
    return object
  }

  private func dropping(
    _ dropped: GateSet, fromContentsOf value: Value, _ type: Int, isMap: Bool, at path: ByteString,
    _ findings: inout Findings
  ) -> Value {
    switch value {
    case .array(let elements):
      return .array(
        elements.enumerated().map {
          dropping(dropped, from: $1, type, at: "\(path)[\($0)].", &findings)
        })
    case .object(let map) where isMap:
      let members = map.members.map {
        Value.Object.Member(
          $0.name, dropping(dropped, from: $0.value, type, at: "\(path)[\($0.name)].", &findings))
      }
      return .object(Value.Object(keepingLast: members))
    default: return dropping(dropped, from: value, type, at: path + ".", &findings)
    }
  }
}
