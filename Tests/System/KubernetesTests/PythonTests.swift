import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// Runs a script below `Tests/System/Python` that uses `replacement/harness.py`.
func runPythonTests(
  _ name: String, _ arguments: [String] = [], wrapper: [String] = [],
  environment: [String: String] = [:], replay: String = ""
) async throws {
  let python = try Programs.peer("python/bin/python3")
  let scripts = Programs.packageRoot + "/Tests/System/Python"
  let selection = TestSettings.pythonSelection(in: "\(scripts)/\(name).py")
  if TestSettings.selectsPythonTests, selection.isEmpty { return }
  let command = wrapper + [python, "\(scripts)/\(name).py"] + arguments + selection
  let folder = try TemporaryDirectory()
  let common = [
    "PROGRAMS": try Programs.folder(),
    "PEERS": String(python.dropLast("/python/bin/python3".count)),
    "FIRST_PORT": "\(LoopbackPorts.next(consecutive: 64))", "TMPDIR": folder.path,
    "HOME": folder.path, "PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "PYTHONDONTWRITEBYTECODE": "1",
    "PYTHONPATH": "\(scripts)/replacement:\(scripts)",
  ]
  // The limit is only for a script that hangs, and comes just before that of `scripts/test/run`.
  let outcome = try await run(
    command[0], Array(command.dropFirst()), environment: common.merging(environment) { $1 },
    seconds: TestSettings.isLong ? 3_600 : 840)
  if !selection.isEmpty { print(outcome.errors) }
  #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)\(replay)")
  withExtendedLifetime(folder) {}
}
