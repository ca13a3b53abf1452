internal import ArgumentParser
internal import Dispatch
internal import Glibc
internal import KeelsonCommandRuntime
internal import KeelsonKubernetesAPI
internal import KeelsonLinuxEnvironment
internal import KeelsonMember
internal import KeelsonPrimitives
internal import Synchronization

/// `keelson open`: serves a snapshot or a moment of a backup target to kubectl and other clients.
struct OpenCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "open", _superCommandName: "keelson",
    abstract: "Serves the Kubernetes objects of a snapshot or a backup, read-only.",
    usage: "keelson open <file | --backup-target <url>> [options] [-- <command>...]",
    discussion: """
      It runs the command with KUBECONFIG set, and returns its exit code. Without a command, it \
      prints the line that sets KUBECONFIG, and serves until you press Ctrl-C.

      Examples:
        keelson open etcd-snapshot.db -- kubectl get pods -A
        keelson open --backup-target s3://backups/prod --at 2026-01-31T09:00:00Z -- k9s
      """)

  @OptionGroup var source: BackupSource

  /// Returns the error for an unknown flag that resembles one of this command.
  static func suggestion(for arguments: [String]) -> String? {
    let declaration = CommandDeclaration(dump: _dumpHelp())
    for argument in arguments where argument.hasPrefix("--") {
      let spelling = String(argument.prefix { $0 != "=" })
      guard declaration.flag(named: spelling.dropFirst(2)) == nil,
        let similar = declaration.suggestion(for: spelling)
      else { continue }
      return "keelson open: unknown flag \(spelling); did you mean \(similar)?"
    }
    return nil
  }

  /// Runs the command, and terminates the process.
  static func main(_ words: [String], until signals: StopSignals) -> Never {
    let own = Array(words.prefix { $0 != "--" })
    let command = words.dropFirst(own.count + 1).map { Bytes($0.utf8) }
    let source: BackupSource
    do { source = try parse(own).source } catch {
      if exitCode(for: error).isSuccess { exit(withError: error) }
      fail(suggestion(for: own) ?? fullMessage(for: error), code: 2)
    }

    let session = OpenSession(command: command)
    DispatchQueue.global().async { KubernetesAPI.warmUp() }
    DispatchQueue.global().async { session.load(source) }
    while true { session.handle(signals.waitForNumber()) }
  }
}

/// The life of the process, from loading to the end of the user's command.
private final class OpenSession: Sendable {
  private let command: [Bytes]
  private let program = RunningProgram()
  private let server = Mutex<BackupServer?>(nil)

  init(command: [Bytes]) { self.command = command }

  func load(_ source: BackupSource) {
    do {
      let objects = try source.read()
      Output.writeError(objects.summary)

      let directory = try TemporaryStore.create(in: Subprocess.environment["TMPDIR"])
      let member = try BackupServer.startMember(objects, in: directory)
      serve(objects, from: member, in: directory)
    } catch { Self.end(with: error) }
  }

  private func serve(_ objects: BackupObjects, from member: Member, in directory: String) {
    Task {
      do {
        let started = try await BackupServer(objects, member, in: directory)
        server.withLock { $0 = started }
        DispatchQueue.global().async { self.run(with: started.kubeconfig) }
      } catch { Self.end(with: error) }
    }
  }

  func handle(_ signal: Int32) {
    guard server.withLock({ $0 != nil }) else { terminate(code: 128 + signal) }
    if command.isEmpty { terminate(code: 0) }
    // A terminal sends Ctrl-C to the command as well, and a shell must survive it.
    let isFromTerminal = signal == SIGINT && (0...2).contains { tcgetpgrp($0) == getpgrp() }
    if !isFromTerminal { program.signal(signal) }
  }

  private func run(with kubeconfig: String) {
    if command.isEmpty {
      Output.write("export KUBECONFIG=\(ShellWord.quoted(kubeconfig))\n")
      return Output.writeError("Run that line in another shell. Ctrl-C closes the backup.\n")
    }
    // kubectl caches by port, and would keep a folder for each run.
    let variables = ["KUBECONFIG": kubeconfig, "KUBECACHEDIR": kubeconfig + ".cache"]
    switch Subprocess.run(command, adding: variables, as: program) {
    case .exited(let code): terminate(code: code)
    case .signalled(let signal): terminate(code: 128 + signal)
    case .failed(let reason): fail("keelson open: \(reason)", code: 127)
    }
  }

  private static func end(with error: any Error) -> Never {
    let failure = Failure(error)
    fail("keelson open: \(failure.message)", code: failure.status == .badArguments ? 2 : 1)
  }
}
