import Foundation
import KeelsonProcessHarness
import Testing

@Suite(
  "values of the Helm chart",
  .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
struct ChartValuesTests {
  /// Invalid values, and the expected error messages.
  private static let refused: [(values: String, message: String)] = [
    (#"{"replicaCount": 2}"#, "at '/replicaCount': value must be one of 1, 3, 5"),
    (#"{"replicaCount": 0}"#, "at '/replicaCount': value must be one of 1, 3, 5"),
    (#"{"cluster": {"state": "old"}}"#, "at '/cluster/state': value must be one of '', 'new'"),
    (#"{"peer": {"tls": {"enabled": true}}}"#, "at '/peer/tls/secretName': minLength: got 0"),
    (#"{"podAntiAffinity": "always"}"#, "at '/podAntiAffinity': value must be one of"),
    (#"{"replicas": 1}"#, "additional properties 'replicas' not allowed"),
    (#"{"tls": {"enabled": true}}"#, "at '/tls/serverSecretName': minLength: got 0, want 1"),
    (#"{"tls": {"minVersion": "TLS1.0"}}"#, "value must be one of 'TLS1.2', 'TLS1.3'"),
    (#"{"tls": {"certFile": "x"}}"#, "at '/tls': additional properties 'certFile' not allowed"),
    (#"{"persistence": {"size": "much"}}"#, "at '/persistence/size': 'much' does not match"),
    (#"{"persistence": {"accessModes": []}}"#, "at '/persistence/accessModes': minItems"),
    (#"{"service": {"port": "http"}}"#, "at '/service/port': got string, want integer"),
    (#"{"service": {"port": 70000}}"#, "at '/service/port': maximum: got 70,000, want 65,535"),
    (#"{"config": {"logLevel": "loud"}}"#, "at '/config/logLevel': value must be one of"),
    (#"{"config": {"quotaBackendBytes": "2GiB"}}"#, "at '/config/quotaBackendBytes': got string"),
    (#"{"config": {"autoCompactionRetention": "x"}}"#, "at '/config/autoCompactionRetention'"),
    (#"{"image": {"digest": "latest"}}"#, "at '/image/digest': 'latest' does not match"),
    (#"{"extraArgs": ["verbose"]}"#, "at '/extraArgs/0': 'verbose' does not match"),
    (
      #"{"networkPolicy": {"egress": [{"podSelector": {}}]}}"#,
      "at '/networkPolicy/egress/0': additional properties 'podSelector' not allowed"
    ),
    (#"{"livenessProbe": {"exec": {}}}"#, "additional properties 'exec' not allowed"),
    // The templates check what a schema cannot express.
    (
      #"{"extraArgs": ["--data-dir=/tmp"]}"#,
      "extraArgs has --data-dir, which the chart sets itself"
    ),
    (
      #"{"extraArgs": ["--initial-cluster=a=b"]}"#,
      "extraArgs has --initial-cluster, which the chart sets itself"
    ),
    (#"{"replicaCount": 3, "persistence": {"enabled": false}}"#, "need persistence.enabled"),
    (#"{"replicaCount": 3, "persistence": {"existingClaim": "a"}}"#, "is one volume"),
    (
      #"{"replicaCount": 3, "podDisruptionBudget": {"maxUnavailable": 2}}"#,
      "if so many of 3 members are down, there is no majority"
    ),
    (
      #"{"replicaCount": 3, "tls": {"enabled": true, "serverSecretName": "a"}, "#
        + #""peer": {"tls": {"generate": false}}}"#,
      "the traffic between members would not be encrypted"
    ),
    (
      #"{"peer": {"tls": {"enabled": true, "auto": true}}, "#
        + #""tls": {"enabled": true, "serverSecretName": "a"}}"#,
      "set cluster.clientSecretName"
    ),
    (
      #"{"peer": {"tls": {"enabled": true, "auto": true, "secretName": "a"}}}"#,
      "has no use for peer.tls.secretName"
    ),
    (#"{"metrics": {"port": 2379}}"#, "metrics.port is 2379, where the member serves its clients"),
    (
      #"{"metrics": {"port": 6443}}"#,
      "metrics.port is 6443, where the member serves the Kubernetes"
    ),
    (
      #"{"service": {"port": 6443, "includeKube": true}}"#,
      "service.port and kube.port are both 6443"
    ),
    (
      #"{"backup": {"enabled": true}}"#, "backup.enabled was removed, and backup.target replaces it"
    ),
    (#"{"backup": {"existingClaim": "a"}}"#, "backup.existingClaim needs backup.target=file"),
    (#"{"backup": {"target": "s3://a/b"}}"#, "backup.target needs backup.keySecret"),
    (#"{"extraEnv": [{"name": "KEELSON_BACKUP_KEY"}]}"#, "KEELSON_BACKUP_KEY, which belongs to no"),
    (#"{"extraArgs": ["--backup-dir=/a"]}"#, "backup.target replaces it"),
    (
      #"{"extraEnv": [{"name": "KEELSON_BACKUP_DIR", "value": "/a"}]}"#, "backup.target replaces it"
    ),
    (#"{"extraArgs": ["--listen-client-http-urls=http://[::]:1"]}"#, "use https there"),
    (#"{"tls": {"generate": false}}"#, "the etcd port asks for no certificate"),
    (
      #"{"tls": {"enabled": true, "serverSecretName": "a", "clientCertAuth": false}}"#,
      "the etcd port asks for no certificate"
    ),
    (
      #"{"peer": {"tls": {"enabled": true, "auto": true}}}"#,
      "the peer port asks for no certificate"
    ),
    (#"{"kube": {"nodePort": 32443}}"#, "kube.nodePort needs kube.service.type"),
    (#"{"restore": {"file": "a.db"}}"#, "restore.file needs restore.existingClaim"),
    (#"{"restore": {"existingClaim": "a"}}"#, "restore.existingClaim needs restore.file"),
    (#"{"restore": {"file": "/a b.db"}}"#, "at '/restore/file': '/a b.db' does not match"),
    (#"{"kube": {"certSANs": ["a,b"]}}"#, "at '/kube/certSANs/0': 'a,b' does not match"),
    (
      #"{"persistence": {"existingClaim": "a", "selector": {"matchLabels": {"a": "b"}}}}"#,
      "with persistence.existingClaim it has no effect"
    ),
  ]

  @Test("invalid values are rejected with their path")
  func refused() async throws {
    let renderings = try await Chart.render(values: Self.refused.map(\.values))
    for (rendering, expected) in zip(renderings, Self.refused) {
      let error = rendering.error ?? "accepted"
      #expect(error.contains(expected.message), "\(expected.values): \(error)")
    }
    #expect(renderings.count == Self.refused.count)
  }

  @Test("the chart's appVersion matches the program, and its name matches the folder")
  func version() async throws {
    let file = try String(contentsOfFile: Chart.path + "/Chart.yaml", encoding: .utf8)
    let response = try await run(try Programs.ours("keelson"), ["--version"])
    let version = try #require(response.output.firstMatch(of: /Keelson Version: (\S+)/)?.1)
    #expect(file.contains("\nappVersion: \"\(version)\"\n"))
    #expect(file.contains("\nname: keelson\n"))
  }
}
