internal import KeelsonPrimitives

/// Refuses settings that ask for a protection, or may do so, and would have no effect.
enum IgnoredProtections {
  /// Throws for a `KEELSON_` variable that matches no flag, and for an `ETCD_` variable that nearly matches a
  /// protection. Scripts around etcd use other `ETCD_` names for themselves.
  static func check(unknownVariables: [String]) throws(FlagError) {
    for variable in unknownVariables {
      let isOwn = variable.hasPrefix("KEELSON_")
      let candidates = FlagDefinition.all.filter { isOwn || $0.isProtection }
        .flatMap(\.variables).filter { $0.hasPrefix(isOwn ? "KEELSON_" : "ETCD_") }
      let nearest = FlagValues.nearest(to: variable, among: candidates)
      let distance = EditDistance.between(nearest, variable)
      guard isOwn || distance <= min(2, variable.count / 8) else { continue }

      let advice = distance <= variable.count / 4 ? "did you mean \(nearest)?" : "unset it"
      throw FlagError(description: "the variable \(variable) belongs to no flag; \(advice)")
    }
  }

  /// Throws if a flag or a variable asks for a protection that the configuration file does not have.
  static func check(
    overridden: [String: String], by file: [String: String], at path: String
  ) throws(FlagError) {
    for flag in FlagDefinition.all where flag.isProtection {
      guard let value = overridden[flag.name], !value.isEmpty,
        !flag.means(value, file[flag.name] ?? flag.defaultValue)
      else { continue }

      throw FlagError(
        description: "--\(flag.name) or \(flag.variables[0]) is set, but --config-file replaces all"
          + " flags and variables: move the setting into \(path) as \(flag.name)")
    }
  }

  /// Whether Kubernetes has set a variable for a Service whose name begins with `keelson` or `etcd`.
  ///
  /// Source: https://kubernetes.io/docs/concepts/services-networking/service/#environment-variables.
  static func isServiceLink(_ variable: String, in environment: [String: String]) -> Bool {
    let marker = "_SERVICE_HOST"
    return environment.keys.contains { host in
      guard host.hasSuffix(marker) else { return false }

      let service = host.dropLast(marker.count)
      let suffixes = [marker, "_SERVICE_PORT", "_PORT"]
      return suffixes.contains {
        variable == service + $0 || variable.hasPrefix(service + $0 + "_")
      }
    }
  }
}

extension FlagDefinition {
  /// Whether the flag restricts access, or encrypts, audits or backs up the data.
  fileprivate var isProtection: Bool {
    // A permission that is ignored opens nothing.
    if name.hasPrefix("allow-") { return false }
    return [.security, .apiServer, .proxying].contains(group) || name.hasPrefix("audit-")
      || ["backup-target", "backup-key-file"].contains(name)
  }

  /// Whether two values of the flag are the same setting.
  func means(_ value: String, _ other: String) -> Bool {
    guard kind == .boolean else { return value == other }
    return FlagValues.boolean(value) == FlagValues.boolean(other)
  }
}
