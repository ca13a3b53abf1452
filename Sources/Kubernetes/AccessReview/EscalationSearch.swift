internal import APIMachinery
internal import Authorization
internal import Documents
internal import Primitives

struct EscalationStep {
  var technique: ByteString
  var text: ByteString
  /// The rights that the step uses, each with its binding.
  var evidence: [ByteString]

  var value: Value {
    .object([
      "evidence": Value(strings: evidence), "technique": .string(technique), "text": .string(text),
    ])
  }
}

/// Finds a shortest path from each subject to cluster-admin, by a breadth-first search that starts
/// at the subjects that already have all rights.
struct EscalationSearch {
  /// The service accounts that exist.
  var accounts: Set<AccessSubject> = []
  /// The names of the Secrets that hold each account's token.
  var tokenSecrets: [AccessSubject: [ByteString]] = [:]

  private let index: RBACIndex
  private let grants: [RoleGrant]
  private let grantsByNamespace: [ByteString: [RoleGrant]]
  private let grantsBySubject: [AccessSubject: [RoleGrant]]
  private var holders: [Right: [AccessSubject]] = [:]
  private var tried: Set<[[Right]]> = []
  private var chains: [AccessSubject: [EscalationStep]] = [:]
  private var queue: ArraySlice<AccessSubject> = []
  private var found: [Finding] = []

  init(_ index: RBACIndex, _ grants: [RoleGrant]) {
    (self.index, self.grants) = (index, grants)
    grantsByNamespace = Dictionary(grouping: grants, by: \.namespace)
    grantsBySubject = Dictionary(grouping: grants, by: \.subject)
  }

  mutating func findings(clusterRoles: [ByteString]) -> [Finding] {
    let everything = AuthorizationAttributes("*", "*", apiGroup: "*")
    reach(.administrators, [])
    for grant in grants where grant.rule(allowing: everything) != nil {
      let text = "\(grant.subject.title) has all rights"
      reach(
        grant.subject,
        [EscalationStep(technique: "admin", text: text, evidence: [grant.bindingTitle])])
    }

    let adminRoles = clusterRoles.filter {
      index.rules(ofRole: $0, in: "")?.contains { $0.allows(everything) } ?? false
    }
    let routes = EscalationRoutes(grants, adminRoles: adminRoles)
    for route in routes.toAllRights(in: "") { follow(route, then: []) }
    while let target = queue.popFirst() {
      let all = routes.toBecome(
        target, exists: accounts.contains(target), tokenSecrets: tokenSecrets[target] ?? [])
      for route in all { follow(route, then: chains[target] ?? []) }
    }
    return found.sorted { $0.subject < $1.subject }
  }

  private mutating func reach(_ subject: AccessSubject, _ chain: [EscalationStep]) {
    guard chains[subject] == nil else { return }
    chains[subject] = chain
    queue.append(subject)
    guard subject.isGroup, subject.name.hasPrefix("system:serviceaccounts") else { return }
    for account in accounts.filter({ subject.includes($0.user()) }).sorted() {
      reach(account, chain)
    }
  }

  private mutating func follow(_ route: EscalationRoute, then rest: [EscalationStep]) {
    guard tried.insert(route.needs).inserted else { return }
    var candidates: Set<AccessSubject> = []
    for right in route.needs.joined() { candidates.formUnion(subjects(holding: right)) }

    for subject in candidates.sorted() where chains[subject] == nil {
      let user = subject.user()
      let used = route.needs.compactMap { $0.first { index.allows($0.request, to: user) } }
      guard used.count == route.needs.count else { continue }
      let own = ([subject] + user.groups.map { AccessSubject($0, isGroup: true) }).flatMap {
        grantsBySubject[$0] ?? []
      }
      guard own.contains(where: route.needsGrant) else { continue }

      let evidence = used.map { right in
        let grant = own.first { $0.rule(allowing: right.request) != nil }
        return "\(right.verb) \(right.target.title), by \(grant?.bindingTitle ?? "")"
      }
      let step = EscalationStep(
        technique: route.technique, text: "\(subject.title) \(route.text)", evidence: evidence)
      reach(subject, [step] + rest)
      // Built-in controllers are links in the chains of others, but no findings themselves.
      if used.allSatisfy({ ClusterAccess.defaults.allows($0.request, to: user) }) { continue }
      found.append(
        Finding(
          check: "escalation", subject: subject.title, message: "can become cluster-admin",
          chain: [step] + rest))
    }
  }

  private mutating func subjects(holding right: Right) -> [AccessSubject] {
    if let cached = holders[right] { return cached }
    let request = right.request
    var subjects = (grantsByNamespace[request.namespace] ?? []).filter {
      $0.rule(allowing: request) != nil
    }.map(\.subject)
    if !request.namespace.isEmpty {
      var everywhere = right
      everywhere.target.namespace = ""
      subjects += self.subjects(holding: everywhere)
    }
    holders[right] = subjects
    return subjects
  }
}
