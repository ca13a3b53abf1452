import Testing

@testable import keelsonctl

@Suite("Commands of kubectl that need an API server")
struct KubectlHintTests {
  private static func hint(_ line: String) -> String? {
    KubectlHint.text(for: ArgumentList(line: line))
  }

  @Test(
    "name the command to use instead, wherever the flags are",
    arguments: [
      ("kube edit pod x", "keelsonctl kube apply -f FILE"),
      ("kube patch pod x -p {}", "keelsonctl kube apply -f FILE"),
      ("--endpoints 127.0.0.1:1 kube label pod x a=b", "keelsonctl kube apply -f FILE"),
      ("kube annotate pod x a=b", "keelsonctl kube apply -f FILE"),
      ("kube --endpoints=a:1 scale deployment x --replicas 2", "keelsonctl kube apply -f FILE"),
      ("kube create -f x.yaml", "keelsonctl kube apply -f FILE"),
      ("get pods -o yaml", "keelsonctl kube get pods"),
      ("user ann -n shop --clusterrole edit", "keelsonctl kube user"),
      ("get -A pods -n shop", "'keelsonctl kube get pods'"),
      ("kube wait pod x --for=delete", "keelsonctl kube get KIND NAME --watch"),
      ("--user a:b kube delete -k folder", "kubectl kustomize FOLDER | keelsonctl"),
      ("kube delete -k folder", "kubectl kustomize FOLDER | keelsonctl kube delete -f -"),
    ])
  func hints(line: String, instead: String) throws {
    #expect(try #require(Self.hint(line)).contains(instead))
  }

  @Test(
    "are not confused with other commands",
    arguments: [
      "put kube edit", "kube get pods", "apply -f x.yaml", "get -- kube edit", "edit",
      "get a -o json", "get a -w yaml",
    ])
  func others(line: String) { #expect(Self.hint(line) == nil) }
}
