import KeelsonCommandRuntime
import Testing

@testable import keelsonctl

@Suite("The settings of the member on this machine")
struct MemberSettingsTests {
  @Test(
    "are read as systemd reads them",
    arguments: [
      ("A=1\nA=2", ["A": "2"]),
      ("# A=1\n; B=1\nno assignment\n\n  C = 3  \r\n", ["C": "3"]),
      (#"A="s3://b/p?x=1&y=$z""#, ["A": "s3://b/p?x=1&y=$z"]),
      (#"A='a\b "c"'"#, ["A": #"a\b "c""#]),
      (#"A="a\"b\n""#, ["A": #"a"b\n"#]),
      ("A=one\\\ntwo\nB=\"x\ny\"\nC=", ["A": "onetwo", "B": "x\ny", "C": ""]),
    ])
  func syntax(text: String, variables: [String: String]) {
    #expect(EnvironmentFile.variables(in: text) == variables)
  }

  @Test("are not used if a flag or a variable names a server")
  func namedServer() {
    #expect(MemberSettings.namesServer(["get", "a", "--endpoints=h:1"], [:]))
    #expect(MemberSettings.namesServer(["kube", "get", "--kubeconfig=k"], [:]))
    #expect(MemberSettings.namesServer([], ["ETCDCTL_ENDPOINTS": "h:1"]))
    #expect(!MemberSettings.namesServer(["lock", "l", "--", "--endpoints=h:1"], [:]))
    #expect(!MemberSettings.namesServer([], ["KEELSONCTL_ENDPOINTS": ""]))
  }

  @Test("lead to the address at which the member listens")
  func endpoint() {
    let local = ["KEELSON_LISTEN_CLIENT_URLS": "http://0.0.0.0:2379"]
    #expect(MemberSettings.completed(local) == local)

    let secure = MemberSettings.completed([
      "KEELSON_LISTEN_CLIENT_URLS": "https://0.0.0.0:4001",
      "ETCD_ADVERTISE_CLIENT_URLS": "https://m1:4001", "KEELSON_TRUSTED_CA_FILE": "/ca.crt",
    ])
    #expect(secure["ETCDCTL_ENDPOINTS"] == "https://m1:4001")
    #expect(secure["ETCDCTL_CACERT"] == "/ca.crt")
  }

  @Test("lead to the socket of a member with the Kubernetes API")
  func socket() {
    let service = ["KEELSON_LISTEN_KUBE_URLS": "https://127.0.0.1:6443"]
    let endpoint = MemberSettings.completed(service)["ETCDCTL_ENDPOINTS"]
    #expect(endpoint == "unix:///var/lib/keelson/etcd.sock")
    #expect(MemberSettings.completed([:]) == [:])

    let variables = ["KEELSON_DATA_DIR": "/a", "KUBECONFIG": "/b/kube/admin.kubeconfig"]
    #expect(MemberSettings.socketsNearby(variables) == ["/a/etcd.sock", "/b/etcd.sock"])
    #expect(MemberSettings.socketsNearby(["KUBECONFIG": "/b/kube/ann.kubeconfig"]) == [])
  }

  @Test("yield to the user's variables, under either name")
  func precedence() {
    let stored = ["KEELSONCTL_CERT": "member", "KEELSONCTL_KEY": "member", "KEELSON_NAME": "m1"]
    let own = ["ETCDCTL_CERT": "own", "KEELSONCTL_KEY": "own"]
    #expect(
      MemberSettings.filling(own, from: stored) == own.merging(["KEELSON_NAME": "m1"]) { $1 })
  }
}
