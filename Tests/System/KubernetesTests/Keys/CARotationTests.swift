import Foundation
import KeelsonKMSPluginMock
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("Replacing the CA", .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct CARotationTests {
  private func certificateCount(_ pem: String) -> Int { pem.ranges(of: "BEGIN CERTIFICATE").count }

  /// Sends a request with a user's kubeconfig.
  private func whoAmI(_ kubeconfig: String, at cluster: KubernetesCluster, member: Int = 0)
    async throws -> Finished
  {
    try await cluster.kubectl(
      "--kubeconfig \(kubeconfig) --server https://127.0.0.1:\(cluster.kubePorts[member]) create --raw /apis/authentication.k8s.io/v1/selfsubjectreviews -f -"
        .words,
      input: #"{"apiVersion":"authentication.k8s.io/v1","kind":"SelfSubjectReview"}"#)
  }

  @Test(
    "a client that follows the procedure has no failed request, and the old CA's certificates end")
  func rotation() async throws {
    let keys = try KeyFile(["secrets": [EncryptionFile.provider("aesgcm", "k1")]])
    let cluster = try await KubernetesCluster(members: 3, flags: keys.flags)
    let (old, new) = (cluster.folder.path + "/old", cluster.folder.path + "/new")
    func published() async throws -> String {
      try await cluster.kubectl(#"get configmap kube-root-ca.crt -o jsonpath={.data.ca\.crt}"#)
        .output
    }
    /// Runs a command while a client sends requests to all members.
    func run(_ line: String, whileUsing kubeconfig: String) async throws {
      let command = Task { try await cluster.keelsonctl(line, keys) }
      let client = Task {
        var count = 0
        while !Task.isCancelled || count < 3 {
          let request = Task { [count] in
            try await whoAmI(kubeconfig, at: cluster, member: count % 3)
          }
          let response = try await request.value.succeeded()
          #expect(response.contains("ann"))
          count += 1
        }
      }
      try await command.value.succeeded()
      client.cancel()
      try await client.value
    }
    #expect(
      try await cluster.keelsonctl("kube rotate-ca --finish", keys).failed(
        with: "no rotation is in progress"))
    try await cluster.keelsonctl("kube user ann --group system:masters --out \(old)", keys)
      .succeeded()
    let first = try cluster.contents(of: "m0/kube/ca.crt")

    try await run("kube rotate-ca", whileUsing: old)
    try await waitUntil("the new CA") { try cluster.contents(of: "m2/kube/ca.crt") != first }
    let both = try cluster.contents(of: "m2/kube/ca.crt")
    #expect(certificateCount(both) == 2 && both.hasPrefix(first))
    try await waitUntil("both CAs in kube-root-ca.crt", seconds: 60) {
      try await published() == both
    }
    try await cluster.keelsonctl("kube user ann --group system:masters --out \(new)", keys)
      .succeeded()
    try await cluster.restart(by: SIGKILL, member: 2)
    let watch = try cluster.start(
      "--kubeconfig \(old) --server https://127.0.0.1:\(cluster.kubePorts[0]) get namespaces --watch"
        .words)
    defer { watch.kill() }
    try await waitUntil("the watch: \(watch.errors)", seconds: 60) {
      watch.output.contains("default")
    }

    try await run("kube rotate-ca --finish", whileUsing: new)
    try await waitUntil("the new CA alone in kube-root-ca.crt", seconds: 60) {
      try await published() == String(both.dropFirst(first.count))
    }
    _ = try await watch.wait(seconds: 60)
    for member in 0..<3 {
      #expect(
        try await whoAmI(old + " --insecure-skip-tls-verify", at: cluster, member: member).failed(
          with: "logged in"))
      try await cluster.kubectl("get namespaces", member: member).succeeded()
    }
  }

  @Test(
    "a cluster moves to a CA from files, and its clients keep working until the old CA is removed",
    .release)
  func moving() async throws {
    let cluster = try await KubernetesCluster()
    let folder = cluster.folder.path
    try await cluster.keelsonctl("kube user ann --out \(folder)/ann").succeeded()
    try await run(Programs.ours("keelsonctl"), ["pki", "ca", "--dir", folder + "/own"]).succeeded()
    let own = try cluster.contents(of: "own/ca.crt")
    let flags =
      "--kube-ca-file \(try cluster.write("bundle", own + cluster.contents(of: "m0/kube/ca.crt"))) --kube-ca-key-file \(folder)/own/ca.key"
    try await cluster.restart(by: SIGTERM, flags: flags.words)
    try await whoAmI(folder + "/ann", at: cluster).succeeded()
    for line in ["kube rotate-ca", "kube user bob --out \(folder)/bob"] {
      #expect(try await cluster.keelsonctl(line).failed(with: "--kube-ca-file"))
    }
    try await cluster.keelsonctl("kube user bob --out \(folder)/bob \(flags)").succeeded()
    _ = try cluster.write("bundle", own + own.prefix(200))
    try await waitUntil("the complaint about half a file", seconds: 60) {
      cluster.log().contains("is incomplete")
    }
    try await whoAmI(folder + "/ann", at: cluster).succeeded()
    _ = try cluster.write("bundle", own)
    try await waitUntil("the end of the old CA", seconds: 60) {
      try await whoAmI(folder + "/ann --insecure-skip-tls-verify", at: cluster).failed(
        with: "logged in")
    }
    try await whoAmI(folder + "/bob", at: cluster).succeeded()
  }

  @Test("a step that a member does not confirm stops the rotation, unless it is forced", .release)
  func absentMember() async throws {
    let cluster = try await KubernetesCluster(members: 3)
    cluster.kill(member: 2)
    try await waitUntil("a leader", seconds: 60) {
      try await cluster.keelsonctl("put key value").code == 0
    }
    #expect(
      try await cluster.keelsonctl("kube rotate-ca").failed(
        with: "not confirmed by m2"))
    #expect(
      try await cluster.keelsonctl("kube rotate-ca --force").succeeded()
        .hasPrefix("Both CAs are trusted"))
  }

  @Test(
    "an intermediate from files signs, stays out of the store, and its siblings name no user",
    .release,
    arguments: ["rsa:2048", "ed25519"])
  func ownCA(algorithm: String) async throws {
    let files = try TemporaryDirectory()
    let script = """
      cd \(files.path)
      new() { name=$1; shift; openssl req -x509 -nodes -days 700 -newkey \(algorithm) -keyout $name.key -out $name.crt -subj "$@"; }
      new root /CN=root
      for name in ours next sibling; do new $name /CN=$name -CA root.crt -CAkey root.key; done
      for name in root sibling; do
        openssl req -x509 -nodes -newkey rsa:2048 -keyout by-$name.key -out by-$name.crt -subj /CN=boss/O=system:masters \\
          -CA $name.crt -CAkey $name.key -addext basicConstraints=CA:FALSE
        cat $name.crt >> by-$name.crt
      done
      cat ours.crt root.crt > chain.crt
      cp ours.key signer.key
      """
    try await run("/bin/sh", ["-ec", script]).succeeded()
    let flags = "--kube-ca-file \(files.path)/chain.crt --kube-ca-key-file \(files.path)/signer.key"
    let cluster = try await KubernetesCluster(flags: flags.words)
    func status(_ options: String) async throws -> String {
      let request =
        "--silent --noproxy * --output /dev/null --write-out %{http_code} --cacert \(files.path)/root.crt \(options)"
      return try await run(
        "/usr/bin/curl", request.words + ["https://127.0.0.1:\(cluster.kubePorts[0])/api"]
      ).output
    }
    // The root alone verifies the server.
    #expect(try await status("") == "403")
    for name in ["by-root", "by-sibling"] {
      #expect(
        try await status("--cert \(files.path)/\(name).crt --key \(files.path)/\(name).key")
          == "401")
    }
    let (ann, bob) = (files.path + "/ann", files.path + "/bob")
    #expect(
      try await cluster.keelsonctl("kube user ann --out \(ann)").failed(with: "give --kube-ca-file")
    )
    try await cluster.keelsonctl("kube user ann --out \(ann) \(flags)").succeeded()
    #expect(try await whoAmI(ann, at: cluster).succeeded().contains("ann"))
    #expect(try await !cluster.keelsonctl("get --prefix /").succeeded().contains("PRIVATE KEY"))

    try await run(
      "/bin/sh",
      [
        "-ec",
        "cd \(files.path); cat next.crt ours.crt root.crt > chain.crt; cat next.key ours.key > signer.key",
      ]
    ).succeeded()
    try await waitUntil("the new files", seconds: 60) {
      try certificateCount(cluster.contents(of: "m0/kube/client-ca.crt")) == 2
    }
    try await cluster.keelsonctl("kube user bob --out \(bob) \(flags)").succeeded()
    for user in [ann, bob] { try await whoAmI(user, at: cluster).succeeded() }
    try await run("/bin/sh", ["-ec", "cd \(files.path); cp next.key signer.key"])
      .succeeded()
    try await waitUntil("the end of the first intermediate", seconds: 60) {
      try await whoAmI(ann, at: cluster).code != 0
    }
    try await whoAmI(bob, at: cluster).succeeded()

    try await cluster.restart(by: SIGTERM, flags: ["--kube-ca-file=", "--kube-ca-key-file="])
    #expect(cluster.log().contains("this cluster's CA is not in the store"))
  }
}
