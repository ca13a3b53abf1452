internal import KeelsonAPIMachinery
internal import KeelsonAccessReview
internal import KeelsonAuthorization
internal import KeelsonCommandRuntime
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
internal import KeelsonObjectQueries
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// The RoleBinding that `kube user` creates.
struct UserBinding {
  let user: String
  let roleType: ResourceType
  let role: String
  let namespace: String

  private static let group: ByteString = "rbac.authorization.k8s.io"

  private var name: String {
    "\(user)-\(role)".replacing("/", with: ":").replacing("%", with: ":")
  }

  fileprivate var title: String { "RoleBinding \(namespace)/\(name)" }

  var roleTitle: String { "\(roleType.kind) \(role)" }

  private func reference(_ kind: ByteString, _ name: String) -> Value {
    .object([
      "apiGroup": .string(Self.group), "kind": .string(kind), "name": .string(ByteString(name)),
    ])
  }

  var object: Value {
    .object([
      "apiVersion": .string(Self.group + "/v1"), "kind": "RoleBinding",
      "metadata": .object([
        "name": .string(ByteString(name)), "namespace": .string(ByteString(namespace)),
      ]),
      "roleRef": reference(roleType.kind, role), "subjects": .array([reference("User", user)]),
    ])
  }

  /// Checks that the role exists and that the binding can be created. It changes nothing.
  func plan(in enrollment: any UserEnrollment) async throws -> Plan {
    let source = try await enrollment.source()
    guard let found = try await read(roleType, role, in: source) else {
      throw Failure(.error, TerminalText.printable(await missingRoleMessage(in: source)))
    }
    let rule = PolicyRule.all(of: found).first { !$0.resources.isEmpty }

    guard let existing = try await read(.roleBindings, name, in: source) else {
      try await enrollment.create(binding: object, isDryRun: true)
      return Plan(binding: self, isNew: true, rule: rule)
    }
    let hasRole = existing["roleRef"] == object["roleRef"]
    guard hasRole, existing.list("subjects").contains(reference("User", user)) else {
      let message =
        "\(title) exists with another role or other subjects: delete it, or use "
        + "'kubectl create rolebinding' with another name"
      throw Failure(.error, TerminalText.printable(message))
    }
    return Plan(binding: self, isNew: false, rule: rule)
  }

  /// Plans the binding with which the user can also read the namespace's history, and undo there.
  /// Returns nil on a server that lacks that role, such as a kube-apiserver.
  func planHistory(in enrollment: any UserEnrollment) async throws -> Plan? {
    let reader = String(BootstrapPolicy.historyReader)
    guard role != reader, try await read(.clusterRoles, reader, in: enrollment.source()) != nil
    else { return nil }
    return try await UserBinding(
      user: user, roleType: .clusterRoles, role: reader, namespace: namespace
    ).plan(in: enrollment)
  }

  private func read(_ type: ResourceType, _ name: String, in source: any ObjectSource) async throws
    -> Value?
  {
    let found = try await source.object(
      type, namespace: ByteString(namespace), name: ByteString(name))
    guard let found else { return nil }
    guard let object = found.stored.object else {
      throw Failure(.error, "\(found.title) is \(found.stored.problem)")
    }
    return object
  }

  private func missingRoleMessage(in source: any ObjectSource) async -> String {
    let isRole = roleType.isNamespaced
    let missing = "there is no \(roleType.kind) \"\(role)\"" + (isRole ? " in \(namespace)" : "")

    let otherType: ResourceType = isRole ? .clusterRoles : .roles
    if (try? await read(otherType, role, in: source)) != nil {
      return "\(missing), but a \(otherType.kind): use \(isRole ? "--clusterrole" : "--role")"
    }
    return isRole ? missing : "\(missing); the usual ones are view, edit and admin"
  }
}

extension UserBinding {
  /// A binding that exists already, or that the server would accept.
  struct Plan {
    fileprivate let binding: UserBinding
    fileprivate let isNew: Bool
    /// A rule of the role, with which the binding is tested.
    fileprivate let rule: PolicyRule?

    /// An authorizer may learn of a binding only through a watch.
    private static let propagationSeconds = 10

    var newBinding: UserBinding? { isNew ? binding : nil }

    func execute(in enrollment: any UserEnrollment) async throws {
      if isNew { try await enrollment.create(binding: binding.object, isDryRun: false) }
      UserCreation.say(
        "\(isNew ? "Created" : "Kept") \(binding.title), which gives \(binding.roleTitle) to "
          + binding.user)
    }

    /// Waits until the server allows the user what the role allows.
    func confirm(by session: UserSession?) async throws {
      guard let rule else {
        return UserCreation.say("Warning: \(binding.roleTitle) allows nothing in a namespace")
      }
      guard let session else { return }

      let deadline = ContinuousClock.now + .seconds(Self.propagationSeconds)
      while try await !session.isAllowed(rule, in: binding.namespace) {
        guard ContinuousClock.now < deadline else {
          throw Failure(
            .error, "the server ignores the binding: check that its authorizers include RBAC")
        }
        try await Task.sleep(for: .milliseconds(100))
      }
    }

    /// Warns of the path to cluster-admin that `check-access` reports for the user or a group.
    func warnOfEscalation(as groups: [String], in enrollment: any UserEnrollment) async {
      do {
        try await warnOfEscalation(as: groups, in: enrollment.source())
      } catch {
        UserCreation.say("Not checked: paths to cluster-admin: \(Failure(error).message)")
      }
    }

    private func warnOfEscalation(as groups: [String], in source: any ObjectSource) async throws {
      let findings = try await ReviewTarget(source).findings()
      if findings.isIncomplete {
        UserCreation.say("Not checked: paths to cluster-admin through roles that you cannot read")
      }

      let subjects = ["User \(binding.user)"] + groups.map { "Group \($0)" }
      let path = findings.report.items.first {
        $0["check"] == "escalation" && subjects.contains(String($0.string("subject")))
      }
      guard let step = path?.list("chain").first else { return }
      UserCreation.say("Warning: \(binding.user) can become cluster-admin: \(step.string("text"))")

      let namespace = try await binding.read(.namespaces, binding.namespace, in: source)
      let hasLevel = namespace?[path: "metadata", "labels", EscalationCheck.levelLabel] != nil
      guard step["technique"] == "escape", !hasLevel else {
        return UserCreation.say("'\(Invocation.kube) check-access' shows all steps")
      }
      UserCreation.say("To forbid privileged pods there, run:")
      UserCreation.say(EscalationCheck.labelCommand(for: binding.namespace))
    }
  }
}
