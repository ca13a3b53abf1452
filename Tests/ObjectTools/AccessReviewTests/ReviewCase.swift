import KeelsonAPIMachinery
import KeelsonAccess
import KeelsonAccessReview
import KeelsonDescriptors
import KeelsonDocuments
import KeelsonManifests
import KeelsonObjectSources
import KeelsonPrimitives
import Testing

/// An entry of `cases.yaml`, which explains the notation.
struct ReviewCase: Sendable, CustomTestStringConvertible {
  let fields: Value

  var testDescription: String { String(fields.string("name")) }

  /// Returns the cases that have an expectation of one kind.
  static func all(with expectation: ByteString) throws -> [ReviewCase] {
    let path = "\(#filePath)".replacing("ReviewCase.swift", with: "cases.yaml")
    let text = try #require(Descriptor.contents(of: path))
    let cases = try OrderedValue(yaml: text, limits: DocumentLimits()).value.list("cases")
    return cases.filter { $0[expectation] != nil }.map { ReviewCase(fields: $0) }
  }

  /// Reads the case's objects as `check-access -f` does.
  func access() async throws -> ClusterAccess {
    let text = Self.objects(of: fields).map(\.jsonText).joined(separator: "\n---\n")
    let files = [LoadedFile(name: "case.yaml", bytes: Bytes(("# Manifests\n" + text).utf8))]
    let validation = ManifestValidation(
      ValidationOptions(), now: { 0 }, random: { UInt64.random(in: 0 ... .max) })
    let errors = try await validation.assume(files)
    try #require(errors.isEmpty, "\(errors)")

    let source = StoreSource(validation.context)
    let conflicts = ManifestConflicts(in: files, namespace: nil)
    source.traits.isOffline = true
    source.traits.replacedObjects = conflicts.replacedObjects
    source.traits.conflicts = conflicts.titles
    var access = try await ClusterAccess(source)
    access.etcd = try fields["etcd"].map(Self.etcdAccess)
    return access
  }

  static func objects(of fields: Value) -> [Value] {
    var objects = fields.list("objects").flatMap { $0.elements ?? [$0] }
    for grant in fields["grants"]?.object?.members ?? [] {
      let place = words(grant.name)
      let name = place.joined(separator: "-")
      let namespace = place.dropFirst().first
      let kind: ByteString = namespace == nil ? "ClusterRole" : "Role"
      let rules = (grant.value.elements ?? [grant.value]).map { rule(words($0.string ?? "")) }
      objects.append(rbac(kind, name, in: namespace).with("rules", .array(rules)))
      objects.append(binding(name, of: place[0], to: name, kind: kind, in: namespace))
    }
    for (number, line) in fields.list("bindings").enumerated() {
      let parts = words(line.string ?? "")
      objects.append(
        binding(
          "b\(number)", of: parts[0], to: parts[1], kind: "ClusterRole",
          in: parts.dropFirst(2).first))
    }
    return objects
  }

  static func words(_ text: ByteString, separator: ByteString = " ") -> [ByteString] {
    text.replacing(separator, with: " ").split(separator: " ").map(ByteString.init)
  }

  private static func rbac(_ kind: ByteString, _ name: ByteString, in namespace: ByteString?)
    -> Value
  {
    let metadata = Value.object(["name": .string(name)])
    return .object([
      "apiVersion": "rbac.authorization.k8s.io/v1", "kind": .string(kind),
      "metadata": metadata.with("namespace", namespace.map(Value.string)),
    ])
  }

  private static func rule(_ parts: [ByteString]) -> Value {
    func list(_ index: Int) -> Value {
      let items = parts.count > index ? words(parts[index], separator: ",") : []
      return .array(items.map(Value.string))
    }
    let group: ByteString = parts.count > 2 && parts[2] != "core" ? parts[2] : ""
    return .object([
      "apiGroups": .array([.string(group)]), "resourceNames": list(3), "resources": list(1),
      "verbs": list(0),
    ])
  }

  private static func binding(
    _ name: ByteString, of holder: ByteString, to role: ByteString, kind: ByteString,
    in namespace: ByteString?
  ) -> Value {
    let path = words(holder, separator: "/").map(Value.string)
    let subject: Value =
      switch path.count {
      case 3: .object(["kind": "ServiceAccount", "name": path[2], "namespace": path[1]])
      case 2: .object(["kind": "Group", "name": path[1]])
      default: .object(["kind": "User", "name": path[0]])
      }
    return rbac(namespace == nil ? "ClusterRoleBinding" : "RoleBinding", name, in: namespace)
      .with("roleRef", .object(["kind": .string(kind), "name": .string(role)]))
      .with("subjects", .array([subject]))
  }

  private static func etcdAccess(_ users: Value) throws -> AccessState {
    var changes: [AccessChange] = [
      .addUser("root", passwordHash: nil), .grantRole("root", to: "root"),
    ]
    for user in users.object?.members ?? [] {
      let name = AccessName(Bytes(user.name.utf8))
      let parts = words(user.value.string ?? "")
      let key = Bytes(parts[1].utf8)
      let permission = KeyPermission(
        parts[0] == "read" ? .read : .write,
        parts[1].hasSuffix("/") ? .prefix(key) : KeyRange(key))
      changes += [
        .addUser(name, passwordHash: nil), .addRole(name), .grantPermission(permission, to: name),
        .grantRole(name, to: name),
      ]
    }
    var state = AccessState()
    for change in changes + [.enable] { _ = try state.apply(change) }
    return state
  }
}
