internal import APIMachinery
internal import Documents
internal import Primitives

extension RuleChecker {
  mutating func checkContainer(_ container: Value) {
    let image = container["image"]?.string ?? ""
    if image.isEmpty {
      required("image")
    } else if Self.mayBeSpace(image.utf8.first) && image.first?.isWhitespace == true
      || Self.mayBeSpace(image.utf8.last) && image.last?.isWhitespace == true
    {
      invalid("image", .string(image), "must not have leading or trailing whitespace")
    }
    checkPortNames(container)
    checkMounts(container)
    for probe in ["livenessProbe", "startupProbe"] {
      if let count = container[path: probe, "successThreshold"]?.integerValue, count != 1,
        count >= 0
      {
        invalid("\(probe).successThreshold", .integer(count), "must be 1")
      }
    }
    if let seconds = container[path: "readinessProbe", "terminationGracePeriodSeconds"] {
      invalid(
        "readinessProbe.terminationGracePeriodSeconds", seconds,
        "must not be set for readinessProbes")
    }
  }

  /// Returns whether a character that starts or ends with this UTF-8 byte could be whitespace.
  private static func mayBeSpace(_ byte: UInt8?) -> Bool {
    byte.map { $0 <= UInt8(ascii: " ") || $0 >= 0x80 } ?? false
  }

  private mutating func checkPortNames(_ container: Value) {
    guard let ports = container["ports"]?.elements, ports.count > 1 else { return }
    var seen: Set<String> = []
    for (index, port) in ports.enumerated() {
      guard let name = port["name"]?.string, !name.isEmpty else { continue }
      if !seen.insert(name).inserted { duplicate("ports[\(index)].name", .string(name)) }
    }
  }

  private mutating func checkMounts(_ container: Value) {
    let mounts = container["volumeMounts"]?.elements ?? []
    var paths: Set<Value> = []
    for (index, mount) in mounts.enumerated() {
      var base: String { "volumeMounts[\(index)]" }
      if let name = mount["name"]?.string, !name.isEmpty, !pod.volumes.contains(name) {
        let near = EditDistance.nearest(name, among: pod.volumes.sorted())
        report(
          .notFound, "\(base).name", "Not found: \"\(name)\"",
          hint: near.isEmpty ? "" : "; did you mean \(near[0])?")
      }
      if mounts.count > 1, let path = mount["mountPath"]?.string, !path.isEmpty,
        !paths.insert(.string(path)).inserted
      {
        invalid("\(base).mountPath", .string(path), "must be unique")
      }
      // kube-apiserver's errors for these two fields omit the mount's index.
      for field in ["subPath", "subPathExpr"] {
        check(mount[field], .relativePath, at: "volumeMounts.\(field)")
      }
      if mount["subPath"] != nil, mount["subPathExpr"] != nil {
        invalid("volumeMounts.subPathExpr", mount["subPathExpr"], "subPathExpr and subPath exclude")
      }
    }
  }

  mutating func checkEnvVar(_ variable: Value) {
    guard let source = variable["valueFrom"] else { return }
    let count = Self.sources.count { source[$0] != nil }
    if count == 0 {
      let names = Self.sources.map { "`\($0)`" }
      invalid(
        "valueFrom", "",
        "must specify one of: \(names.dropLast().joined(separator: ", ")) or \(names[names.count - 1])"
      )
    } else if !Value.isMissing(variable["value"]) {
      invalid("valueFrom", "", "may not be specified when `value` is not empty")
    } else if count > 1 {
      invalid("valueFrom", "", "may not have more than one field specified at a time")
    }
    if let reference = source["resourceFieldRef"] {
      checkResourceReference(reference, at: "valueFrom.resourceFieldRef")
    }
  }

  mutating func checkEnvFrom(_ source: Value) {
    switch (source["configMapRef"], source["secretRef"]) {
    case (nil, nil): invalid("", "", "must specify one of configMapRef or secretRef")
    case (_?, _?): invalid("", "", "may not have more than one field specified at a time")
    default: break
    }
  }

  /// The pod fields that the downward API supports. kube-apiserver recognizes `otherPodFields`, but rejects them.
  private static let podFields = [
    "metadata.name", "metadata.namespace", "metadata.uid", "spec.nodeName",
    "spec.serviceAccountName", "status.hostIP", "status.hostIPs", "status.podIP", "status.podIPs",
  ]

  private static let otherPodFields = [
    "spec.restartPolicy", "spec.schedulerName", "status.phase",
  ]

  mutating func checkFieldReference(_ reference: Value) {
    guard let field = reference["fieldPath"]?.string, !field.isEmpty else { return }
    for map in ["metadata.labels", "metadata.annotations"] {
      if field == map { return }
      if field.hasPrefix("\(map)['"), field.hasSuffix("']") { return }
    }
    if Self.podFields.contains(field) { return }
    if Self.otherPodFields.contains(field) {
      unsupported("fieldPath", .string(field), Self.podFields)
    } else {
      invalid(
        "fieldPath", .string(field),
        "error converting fieldPath: field label not supported: \(field)")
    }
  }

  private static let resourceFields = ["cpu", "ephemeral-storage", "memory"]

  mutating func checkResourceReference(_ reference: Value, at field: String) {
    let resource = reference["resource"]?.string ?? ""
    if resource.isEmpty { return required("\(field).resource") }
    let supported = ["limits", "requests"].flatMap { list in
      Self.resourceFields.map { "\(list).\($0)" }
    }
    let isHugePages = ["limits.hugepages-", "requests.hugepages-"].contains(
      where: resource.hasPrefix)
    if !supported.contains(resource), !isHugePages {
      unsupported("\(field).resource", .string(resource), supported)
    }
  }

  mutating func checkProbe(_ probe: Value) {
    checkHandler(probe, ["exec", "httpGet", "tcpSocket", "grpc"])
  }

  /// Checks that exactly one of the handler types in `names` is set.
  mutating func checkHandler(_ handler: Value, _ names: [String]) {
    let found = names.filter { handler[$0] != nil }
    if found.isEmpty { required("", "must specify a handler type") }
    for name in found.dropFirst() {
      forbidden(name, "may not specify more than 1 handler type")
    }
    if let seconds = handler[path: "sleep", "seconds"]?.integerValue,
      !(0...max(0, pod.graceSeconds)).contains(seconds)
    {
      invalid(
        "sleep", .integer(seconds),
        "must be non-negative and less than terminationGracePeriodSeconds (\(pod.graceSeconds))")
    }
  }

  mutating func checkSecurityContext(_ context: Value) {
    guard context["allowPrivilegeEscalation"] == .bool(false) else { return }
    if context["privileged"] == .bool(true) {
      invalid(
        "", shown: GoStruct.text(context, as: .securityContext),
        "cannot set `allowPrivilegeEscalation` to false and `privileged` to true")
    }
    if context[path: "capabilities", "add"]?.elements?.contains("CAP_SYS_ADMIN") == true {
      invalid(
        "", shown: GoStruct.text(context, as: .securityContext),
        "cannot set `allowPrivilegeEscalation` to false and `capabilities.Add` CAP_SYS_ADMIN")
    }
  }

  private static let sources = [
    "fieldRef", "resourceFieldRef", "configMapKeyRef", "secretKeyRef", "fileKeyRef",
  ]
}
