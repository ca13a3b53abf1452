internal import Glibc
internal import KeelsonAuthentication
internal import KeelsonCertificates
internal import KeelsonCommandRuntime
internal import KeelsonDescriptors
internal import KeelsonKubernetesConnection
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonURLs

/// Where `kube user` writes a kubeconfig. An existing file is never replaced.
struct KubeconfigOutput {
  let path: String

  private var isStandardOutput: Bool { path == "-" }

  var exists: Bool { !isStandardOutput && (unsafe access(path, F_OK) == 0) }

  init(_ path: String?, for user: String) throws(Failure) {
    self.path = path ?? "\(user).kubeconfig"
    if path == nil, !CertificateFiles.isName(self.path) {
      throw .badArguments("\"\(user)\" is not a valid file name: give one with --out")
    }
  }

  /// Throws unless the file can be created.
  func checkIsNew() throws(Failure) {
    if exists { throw existence() }
    let folder = path.lastIndex(of: "/").map { String(path[...$0]) } ?? "."
    guard isStandardOutput || (unsafe access(folder, W_OK | X_OK) == 0) else {
      throw .ofSystem(path)
    }
  }

  /// Connects with the existing file, which must be a working kubeconfig of this user and cluster.
  func existingSession(of request: UserRequest, in enrollment: any UserEnrollment) async throws
    -> UserSession
  {
    // Another file's credential plugin must not run, and its server must not be contacted.
    let servers = enrollment.servers.compactMap { HTTPAddress($0)?.endpoint }
    guard let access = try? KubernetesAccess(kubeconfig: path, context: nil),
      access.credentials.identity != nil, servers.contains(access.server.endpoint)
    else { throw existence(", and has no certificate for this server") }

    do {
      return try await UserSession(access, of: request, in: enrollment)
    } catch {
      throw existence(
        ", and does not work for \(request.name): \(Failure(error).message)", cause: error)
    }
  }

  /// Creates the file so that only its owner can read it.
  func write(_ kubeconfig: Kubeconfig) throws(Failure) {
    if isStandardOutput { return Output.write(kubeconfig.text) }

    let descriptor = unsafe open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw .ofSystem(path) }
    defer { close(descriptor) }

    guard Descriptor.write(Bytes(kubeconfig.text.utf8), to: descriptor) else {
      let failure = Failure.ofSystem(path)
      // A partial file would block the next attempt.
      unsafe unlink(path)
      throw failure
    }
  }

  func printPath() {
    if !isStandardOutput { Output.write(path + "\n") }
  }

  private func existence(_ detail: String = "", cause: (any Error)? = nil) -> Failure {
    Failure(
      .inputOutput,
      TerminalText.printable("\(path): file exists\(detail); give another file with --out"),
      cause: cause)
  }
}
