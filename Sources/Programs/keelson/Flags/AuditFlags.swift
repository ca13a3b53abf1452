internal import Glibc
internal import KeelsonAudit
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonTelemetry

/// The parsed `--audit-policy-file` and `--audit-log-…` flags, named as in kube-apiserver.
struct AuditFlags: Sendable {
  let policy: AuditPolicy
  let file: LogFile
  /// Whether a request is rejected if it cannot be logged.
  let isBlocking: Bool

  /// Parses the audit flags; nil if audit logging is off.
  static func read(_ values: FlagValues) throws(FlagError) -> AuditFlags? {
    let (policyPath, path) = (values.text("audit-policy-file"), values.text("audit-log-path"))
    if path.isEmpty {
      for flag in [
        "audit-policy-file", "audit-log-maxsize", "audit-log-maxbackup", "audit-log-maxage",
        "audit-log-mode",
      ] where values.isGiven(flag) {
        throw FlagError(description: "--\(flag) needs --audit-log-path, the file of the audit log")
      }
      return nil
    }
    if policyPath.isEmpty {
      throw FlagError(
        description: "--audit-log-path needs --audit-policy-file, which selects the requests to log"
      )
    }
    let mode = values.text("audit-log-mode")
    guard ["batch", "blocking", "blocking-strict"].contains(mode) else {
      throw FlagError(
        description:
          "--audit-log-mode is \"\(mode)\"; batch, blocking or blocking-strict is expected")
    }
    let text = try ConfigurationFile.bytes(of: policyPath, flag: "audit-policy-file")
    let policy: AuditPolicy
    do throws(KeelsonDocuments.SyntaxError) { policy = try AuditPolicy(text) } catch {
      throw FlagError(
        description: "--audit-policy-file \(policyPath):\(error.position): \(error.message)")
    }
    let file =
      path == "-"
      ? LogFile.standardOutput()
      : LogFile(path, rotation: rotation(values), isPrivate: true)
    guard let file else {
      throw FlagError(
        description:
          "--audit-log-path: \(path) can't be opened: \(unsafe String(cString: strerror(errno)))")
    }
    return AuditFlags(policy: policy, file: file, isBlocking: mode != "batch")
  }

  private static func rotation(_ values: FlagValues) -> LogRotation {
    func number(_ name: String) -> Int { Int(min(values.number("audit-log-\(name)"), 1_000_000)) }
    var rotation = LogRotation(maxAgeDays: number("maxage"), maxBackups: number("maxbackup"))
    if number("maxsize") > 0 { rotation.maxBytes = number("maxsize") * 1_048_576 }
    return rotation
  }
}
