internal import ArgumentParser
internal import KeelsonCredentials

/// The flags that name the CAs for a new kubeconfig.
struct SigningOptions: ParsableArguments {
  @Option(
    valueName: "file", help: "The members' own CA, if they have this flag.", completion: .file())
  var kubeCaFile: String?

  @Option(valueName: "file", help: "The private key for --kube-ca-file.", completion: .file())
  var kubeCaKeyFile: String?

  @Option(
    valueName: "file", help: "The CA that verifies the server, if members have --tls-cert-file.",
    completion: .file())
  var certificateAuthority: String?

  var files: SigningFiles {
    SigningFiles(certificate: kubeCaFile, key: kubeCaKeyFile, serverCA: certificateAuthority)
  }
}
