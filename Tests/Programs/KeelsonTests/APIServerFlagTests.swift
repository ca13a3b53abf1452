import KeelsonAPIMachinery
import KeelsonAdmission
import KeelsonKubernetesAPI
import KeelsonPrimitives
import KeelsonRegistry
import Testing

@testable import KeelsonKubernetesAuthentication
@testable import keelson

@Suite("The flags of kube-apiserver")
struct APIServerFlagTests {
  private static func options(_ arguments: String...) throws -> KubernetesOptions {
    try KubernetesOptions(FlagValues(arguments, environment: [:]))
  }

  private static func standalone(_ arguments: [String]) throws -> ServerSettings {
    let line = try APIServerCommandLine(arguments)
    return try line.settings(
      FlagValues(line.memberArguments(dataDirectory: "data"), environment: [:]))
  }

  @Test("ranges are normalized, and unset without their flags")
  func ranges() throws {
    #expect(try Self.options().serviceRanges == ServiceRanges.Flags())
    let ranges = try Self.options("--service-cluster-ip-range=FD00::5/108, 10.1.2.3/16")
      .serviceRanges
    #expect(ranges.cidrs == ["fd00::/108", "10.1.0.0/16"])
    for (text, ports) in [("80-90", 80...90), ("80+5", 80...85), ("80", 80...80)]
      as [(String, ClosedRange<Int64>)]
    {
      #expect(try Self.options("--service-node-port-range=\(text)").serviceRanges.ports == ports)
    }
  }

  @Test("the most specific entry of --runtime-config decides")
  func runtimeConfig() throws {
    let config = try Self.options(
      "--runtime-config=v1/pods=false,api/all=false,api/v1,batch/v1/jobs",
      "--runtime-config=api/alpha=false,x/v1beta1=false"
    ).runtimeConfig
    #expect(config.serves(group: "", version: "v1", resource: "secrets"))
    #expect(config.serves(group: "batch", version: "v1", resource: "jobs"))
    #expect(!config.serves(group: "", version: "v1", resource: "pods"))
    #expect(!config.serves(group: "batch", version: "v1", resource: "cronjobs"))
  }

  @Test(
    "a version that Kubernetes has removed can be enabled, and the log says that it is not served")
  func removedVersions() throws {
    let flag = "--runtime-config=authentication.k8s.io/v1beta1=true,batch/v1beta1/cronjobs,v1/pods"
    #expect(try Self.options(flag).runtimeConfig.settings.count == 1)

    let notices = try FlagValues([flag], environment: [:]).notices
    #expect(
      notices.map(\.flag) == [
        "--runtime-config=authentication.k8s.io/v1beta1=true",
        "--runtime-config=batch/v1beta1/cronjobs",
      ])
  }

  @Test("variables of etcd deployments are not taken for these flags")
  func variables() throws {
    #expect(try !FlagValues([], environment: ["ETCD_CERT_DIR": "/certs"]).isGiven("cert-dir"))
    #expect(try FlagValues([], environment: ["KEELSON_CERT_DIR": "/certs"]).isGiven("cert-dir"))
  }

  @Test("under the name kube-apiserver, the defaults and the syntax are those of kube-apiserver")
  func defaults() throws {
    let plain = try Self.standalone([])
    #expect(
      plain.kubernetesURLs.map(\.text) == ["https://0.0.0.0:6443"] && plain.clientURLs.isEmpty)
    #expect(
      plain.kubernetesAccess.authorization == .everyone
        && plain.kubernetesAccess.anonymous == .rejected)
    #expect(plain.kubernetes.admission.disabledPlugins == [.nodeRestriction])
    #expect(
      !plain.kubernetes.admission.allowsPrivileged
        && plain.kubernetes.serviceRanges.cidrs == ["10.0.0.0/24"])
    let given = try Self.standalone([
      "--secure_port", "1", "", "--bind-address=::1", "-v", "4", "--allow-privileged",
      "--authorization-mode=Node",
      "--authorization-mode=RBAC", "--admission-control=NodeRestriction",
      "--admission-control=Priority",
    ])
    #expect(
      given.kubernetesURLs.map(\.text) == ["https://[::1]:1"]
        && given.kubernetes.admission.allowsPrivileged)
    #expect(
      given.kubernetesAccess.authorization == .rbac
        && given.kubernetesAccess.anonymous == .authorized)
    #expect(
      AdmissionPluginName.allCases.filter { given.kubernetes.admission.enables($0) } == [
        .nodeRestriction, .priority,
      ])
  }

  @Test("feature gates at their defaults and api/all=true are accepted")
  func defaultGates() throws {
    #expect(throws: Never.self) {
      try Self.standalone([
        "--feature-gates=ProcMountType=false, kube:MutatingAdmissionPolicy=true,AllAlpha=false",
        "--feature-gates=CBORServingAndStorage=false,ProcMountType=true",
      ])
    }
    let config = try Self.options("--runtime-config=api/all=true").runtimeConfig
    #expect(config.serves(group: "batch", version: "v1", resource: "jobs"))
  }

  @Test(
    "the flags of a real cluster are refused, except on loopback",
    arguments: [
      "--kubelet-client-certificate=a.crt", "--etcd-certfile=a.crt",
      "--enable-bootstrap-token-auth", "--etcd-servers=http://a:2379,http://b:2379",
    ])
  func production(_ flag: String) {
    let error = #expect(throws: FlagError.self) { try Self.standalone([flag]) }
    #expect(error?.description.contains("a real cluster") == true)
    #expect(throws: Never.self) {
      try APIServerCommandLine([flag, "--bind-address=127.0.0.1"]).memberArguments(
        dataDirectory: "data")
    }
  }

  @Test(
    "what is invalid or not supported is refused by name",
    arguments: [
      ("--tracing-config-file=a.yaml", "--tracing-config-file"),
      ("--event-ttl=0s", "--event-ttl"),
      ("--feature-gates=CBORServingAndStorage=true", "CBORServingAndStorage"),
      ("--max-requests-inflight=5", "--max-requests-inflight"),
      ("--insecure-port=8080", "--insecure-port"),
      ("--enable-priority-and-fairness", "--enable-priority-and-fairness"),
      ("--data-dir=x", "--data-dir"),
      ("--authorization-mode=Webhook", "Webhook"), ("--secure-port=0", "--secure-port"),
      ("word", "word"),
      ("--tls-min-version=VersionTLS10", "VersionTLS10"),
      ("--tls-cert-file=a", "--tls-private-key-file"),
      ("--enable-admission-plugins=PodNodeSelector", "PodNodeSelector is not supported"),
      ("--disable-admission-plugins=ServiceAcount", "did you mean ServiceAccount"),
      ("--runtime-config=api/beta=true", "api/beta"),
      ("--feature-gates=PodLevelResources=false", "PodLevelResources=false"),
      ("--feature-gates=AllBeta=false", "AllBeta"), ("--feature-gates=Typo=true", "no such gate"),
      ("--feature-gates=ProcMountType", "GATE=true"),
      ("--runtime-config=batch/v1beta2", "batch/v1beta2"),
      ("--runtime-config=resource.k8s.io/v1beta1", "resource.k8s.io/v1beta1"),
      ("--runtime-config=app/v1=false", "app/v1"), ("--runtime-config=v1=maybe", "v1=maybe"),
      ("--runtime-config==", "="),
      ("--service-cluster-ip-range=10.0.0.0/24,10.1.0.0/24", "IPv6"),
      ("--service-cluster-ip-range=10.0.0.0/30", "/30"),
      ("--service-node-port-range=9-8", "9-8"), ("--service-node-port-range=65535+1", "65535+1"),
      ("--advertise-address=example.com", "example.com"),
      ("--service-account-key-file=/dev/null", "/dev/null"),
    ])
  func refused(_ argument: String, _ part: String) {
    let error = #expect(throws: FlagError.self) { try Self.standalone([argument]) }
    #expect(error?.description.contains(part) == true, "\(String(describing: error))")
  }
}
