internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// Tells manifests from the other YAML and JSON files of a repository.
///
/// It decides only for files that nothing applies. Flux and Argo CD go by a file's name.
struct FileRoles {
  let tree: any FileTree
  let checkout: Checkout
  /// The files that Applications give to Helm as values.
  var valueFiles: Set<String> = []

  /// The API groups of files that configure a tool, and go to no cluster.
  private static let toolGroups: Set<ByteString> = [
    "builtin", "kustomize.config.k8s.io", "config.kubernetes.io", "viaduct.ai", "kpt.dev",
    "fn.kpt.dev", "skaffold", "kind.x-k8s.io", "k3d.io", "ctlptl.dev", "eksctl.io", "backstage.io",
    "k0sctl.k0sproject.io", "kubeadm.k8s.io", "kubelet.config.k8s.io", "kubeproxy.config.k8s.io",
    "kubescheduler.config.k8s.io", "apiserver.config.k8s.io", "audit.k8s.io", "kuttl.dev",
    "cli.kyverno.io", "chainsaw.kyverno.io", "meta.pkg.crossplane.io", "kbld.k14s.io",
    "kapp.k14s.io", "vendir.k14s.io", "tanka.dev", "schema.plugin.fluxcd.io",
  ]

  /// How the files of git-crypt, transcrypt, strongbox, Ansible Vault, age and GnuPG begin.
  private static let encryptionMarks = [
    "\0GITCRYPT\0", "U2FsdGVk", "# STRONGBOX ENCRYPTED", "$ANSIBLE_VAULT;", "age-encryption.org/",
    "-----BEGIN AGE ENCRYPTED FILE-----", "-----BEGIN PGP MESSAGE-----",
  ]

  private static let startBytes = 1 << 20

  private static let objectFields: Set<ByteString> = ["apiversion", "kind", "metadata", "spec"]

  static func isEncrypted(_ bytes: Bytes) -> Bool {
    encryptionMarks.contains { bytes.starts(with: $0.utf8) }
  }

  func isEncrypted(_ path: String) -> Bool { start(of: path).map(Self.isEncrypted) == true }

  /// Returns the folder of the Helm chart that a file is a template or a setting of.
  func chart(of file: String) -> String? {
    let parent = Paths.parent(of: file)
    return Paths.ancestry(of: parent, upTo: checkout.root).first { folder in
      (folder == parent || Paths.isWithin(file, folder + "/templates"))
        && tree.isFile(folder + "/Chart.yaml")
    }
  }

  /// Returns why a file is no manifest, if so.
  /// - Parameter isNamed: whether the user has named the file, which settles doubtful cases.
  func omission(of path: String, isNamed: Bool = false) -> Omission? {
    guard let start = start(of: path), !start.isEmpty else { return nil }
    let name = ByteString(Paths.relative(path, to: checkout.root))
    if Self.isEncrypted(start) { return Omission(.encryptedFile, name) }
    if valueFiles.contains(path) { return Omission(.otherTool, name) }
    let holdsObjects = Self.holdsObjects(
      start, isNamed: isNamed, besides: Self.isLocalConfiguration)
    guard let chart = chart(of: path) else {
      return holdsObjects ? nil : Omission(.otherTool, name)
    }

    // A manifest beside Chart.yaml, such as the output of the chart, is no part of it.
    if Paths.parent(of: path) == chart { return holdsObjects ? nil : Omission(.otherTool, name) }
    if isNamed, holdsObjects, !ByteString(decoding: start).contains("{{") { return nil }
    return Omission(.chart, ByteString(Paths.relative(chart, to: checkout.root)))
  }

  /// Whether a file is meant to hold objects, wherever it lies. An encrypted one may.
  func mayHoldObjects(_ path: String) -> Bool {
    guard let start = start(of: path) else { return true }
    return Self.isEncrypted(start) || Self.holdsObjects(start, isNamed: false) { _ in false }
  }

  private func start(of path: String) -> Bytes? {
    tree.isFile(path) ? try? tree.file(at: path).open().read(upTo: Self.startBytes) : nil
  }

  /// A manifest with a mistake still has some fields of an object.
  private static func holdsObjects(
    _ start: Bytes, isNamed: Bool, besides isIgnored: (SourceNode) -> Bool
  ) -> Bool {
    var holdsObject = false
    var holdsOther = false
    let error = LoadedFile(name: "", bytes: start).forEachObject { document in
      // A bare list of objects may as well be a patch, or the values of a chart.
      let candidates = isNamed ? document.elements ?? [document] : [document]
      if candidates.contains(where: resemblesObject), !configuresTool(document),
        !isIgnored(document)
      {
        holdsObject = true
      } else {
        holdsOther = true
      }
    }
    // The first document may begin after the part that was read.
    if holdsObject || !holdsOther && start.count == startBytes { return true }
    if error == nil { return false }

    let text = "\n" + ByteString(decoding: start)
    return text.contains(holdsOther ? "\napiVersion:" : "apiVersion")
      || text.contains("\nkind:") && text.contains("\nmetadata:")
  }

  /// Other files have one of these fields too, such as `kind` in a chart's values.
  private static func resemblesObject(_ document: SourceNode) -> Bool {
    let count = (document.members ?? []).count { objectFields.contains($0.name.lowercased()) }
    return count >= 2 || document["metadata"]?["name"] != nil
  }

  /// Whether kustomize leaves a document out of its output.
  private static func isLocalConfiguration(_ document: SourceNode) -> Bool {
    document["metadata"]?["annotations"]?["config.kubernetes.io/local-config"]?.string == "true"
  }

  private static func configuresTool(_ document: SourceNode) -> Bool {
    let apiVersion = document["apiVersion"]?.string ?? ""
    let group = ByteString(apiVersion.prefix { $0 != "/" })
    // The documents of Talos have neither a group nor metadata.
    if group == "v1alpha1" { return document["metadata"] == nil }
    // With a spec, it is a Flux Kustomization that has the wrong apiVersion.
    if document["kind"]?.string == "Kustomization", document["spec"] != nil { return false }
    let isKubeconfig = apiVersion == "v1" && document["kind"]?.string == "Config"
    return toolGroups.contains(group) || isKubeconfig
  }
}
