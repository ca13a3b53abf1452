internal import Glibc
internal import KeelsonDocuments
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives

/// The `exec` entry of a kubeconfig's user: a program that prints credentials.
///
/// Source: https://kubernetes.io/docs/reference/config-api/client-authentication.v1.
struct CredentialPlugin: Sendable {
  let command: String
  let exec: Value
  let cluster: Value
  let authorities: Bytes

  private static let outputBytesMax = 1 << 20

  func run() throws(ConnectionError) -> KubernetesAccess.Credentials {
    let mode = exec.string("interactiveMode")
    let isInteractive = mode != "Never" && isatty(STDIN_FILENO) == 1
    if mode == "Always", !isInteractive { throw failure("\(command) needs a terminal") }
    var variables: [String: String] = [:]
    for entry in exec.list("env") {
      variables[String(entry.string("name"))] = String(entry.string("value"))
    }
    variables["KUBERNETES_EXEC_INFO"] = String(decoding: request(isInteractive).json, as: UTF8.self)

    let output: Bytes
    do {
      output = try Subprocess.output(
        of: [command] + exec.list("args").compactMap(\.string).map(String.init), adding: variables,
        bytesMax: Self.outputBytesMax, isInteractive: isInteractive)
    } catch {
      throw failure(error.description + (exec.setting("installHint").map { "\n" + $0 } ?? ""))
    }

    // No message quotes the output, which may hold a secret.
    var reader = DocumentReader(output)
    guard let response = try? reader.next()?.value, response["apiVersion"] == exec["apiVersion"],
      let status = response["status"]
    else { throw failure("\(command) printed no ExecCredential of \(exec.string("apiVersion"))") }
    var credentials = KubernetesAccess.Credentials()
    credentials.authorization = status.setting("token").map { "Bearer " + $0 }
    if let chain = status.setting("clientCertificateData") {
      credentials.identity = (Bytes(chain.utf8), Bytes(status.string("clientKeyData").utf8))
    }
    if credentials.isEmpty { throw failure("\(command) printed no token and no certificate") }
    return credentials
  }

  private func request(_ isInteractive: Bool) -> Value {
    var spec = Value.emptyObject.with("interactive", .bool(isInteractive))
    if exec["provideClusterInfo"]?.boolValue == true {
      let config = cluster.list("extensions").first {
        $0.string("name") == "client.authentication.k8s.io/exec"
      }
      let data: Value? =
        authorities.isEmpty ? nil : .string(ByteString(Base64.encoded(authorities)))
      let info = cluster.with("extensions", nil).with("certificate-authority", nil)
        .with("certificate-authority-data", data).with("config", config?["extension"])
      spec = spec.with("cluster", info)
    }
    return Value.emptyObject.with("apiVersion", exec["apiVersion"]).with("kind", "ExecCredential")
      .with("spec", spec)
  }

  private func failure(_ reason: String) -> ConnectionError {
    ConnectionError(.connection, "the kubeconfig's exec plugin failed: \(reason)")
  }
}
