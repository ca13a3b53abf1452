import Foundation
import KeelsonTelemetry
import Testing

@testable import keelson

@Suite("The audit log flags")
struct AuditFlagTests {
  private let folder = NSTemporaryDirectory() + "keelson-audit-\(UUID().uuidString)"

  private func read(_ arguments: [String]) throws -> AuditFlags? {
    try AuditFlags.read(FlagValues(arguments, environment: [:]))
  }

  @Test("needs a path and a policy")
  func needs() throws {
    #expect(try read([]) == nil)
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let (policy, log) = (folder + "/policy.yaml", folder + "/audit.log")
    try "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: Response\n"
      .write(toFile: policy, atomically: true, encoding: .utf8)
    let both = ["--audit-policy-file", policy, "--audit-log-path", log]
    for (arguments, complaint) in [
      (["--audit-policy-file", policy], "--audit-policy-file needs --audit-log-path"),
      (["--audit-log-maxage", "3"], "--audit-log-maxage needs --audit-log-path"),
      (["--audit-log-path", "-"], "needs --audit-policy-file"),
      (both, "\(policy):4:10: a rule has one of the levels"),
    ] {
      let error = #expect(throws: FlagError.self) { try read(arguments) }
      #expect(error?.description.contains(complaint) ?? false, "\(error?.description ?? "")")
    }
    #expect(!FileManager.default.fileExists(atPath: log))
    try "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata}]\n"
      .write(toFile: policy, atomically: true, encoding: .utf8)
    #expect(try read(both) != nil)
    let attributes = try FileManager.default.attributesOfItem(atPath: log)
    #expect(attributes[.posixPermissions] as? Int == 0o600)
    let nowhere = ["--audit-policy-file", policy, "--audit-log-path", folder + "/none/a.log"]
    let error = #expect(throws: FlagError.self) { try read(nowhere) }
    #expect(error?.description.contains("No such file") ?? false)
  }

  @Test("a line that a crash has truncated does not corrupt the next one")
  func tornLine() throws {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    let path = folder + "/audit.log"
    for (before, after) in [("", "new\n"), ("old\n", "old\nnew\n"), ("ol", "ol\nnew\n")] {
      try before.write(toFile: path, atomically: true, encoding: .utf8)
      #expect(try #require(LogFile(path)).write(Array("new\n".utf8)))
      #expect(try String(contentsOfFile: path, encoding: .utf8) == after)
    }
  }
}
