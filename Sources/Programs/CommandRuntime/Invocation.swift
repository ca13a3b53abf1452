/// The name under which the program runs, which decides how help and messages spell a command.
package enum Invocation {
  /// Whether kubectl has started the program, as its plugin or to complete the plugin's arguments.
  package static let isPlugin = ["kubectl-keelson", "kubectl_complete-keelson"].contains(name)

  package static let name = CommandLine.arguments.first?.split(separator: "/").last ?? ""

  /// The words before a command for objects: `"\(Invocation.kube) applyset list -A"`.
  ///
  /// A command that needs the etcd API always begins with `keelsonctl kube`.
  package static var kube: String { isPlugin ? "kubectl keelson" : "keelsonctl kube" }
}
