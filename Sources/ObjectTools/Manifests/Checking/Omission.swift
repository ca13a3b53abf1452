internal import KeelsonAPIMachinery
internal import KeelsonDocuments
package import KeelsonPrimitives

/// Why validation has not checked a field, an object or a file.
package struct Omission: Hashable, Sendable {
  /// The raw values are part of the JSON output.
  package enum Cause: ByteString, CaseIterable, Sendable {
    case missingSchema = "missing-schema"
    case unlistedField = "unlisted-field"
    case unusableConstraint = "unusable-constraint"
    case unknownValue = "unknown-value"
    case encrypted
    case uncertain
    case unpatched
    case requested
    case unmodelled = "unmodelled-setting"
    case serviceAccount = "service-account"
    case remoteBase = "remote-base"
    case excludedBase = "excluded-base"
    case generator
    case subfolder
    case applicationSet = "application-set"
    case artifact
    case unrenderedChart = "unrendered-chart"
    case unapplied
    case switchedOff = "switched-off"
    case otherSource = "other-source"
    case unusedComponent = "unused-component"
    case chart
    case encryptedFile = "encrypted-file"
    case otherTool = "other-tool"

    /// Whether it is about one object, as opposed to a field, or a file with any number of them.
    var isAboutObject: Bool {
      [.missingSchema, .unknownValue, .encrypted, .uncertain, .unpatched, .requested].contains(self)
    }

    /// Whether the repository has unchecked objects because of it, and the user did not ask for that.
    package var leavesGap: Bool {
      [
        .missingSchema, .unlistedField, .unusableConstraint, .unknownValue, .encrypted, .remoteBase,
        .generator, .subfolder, .applicationSet, .artifact, .unmodelled, .serviceAccount,
        .unrenderedChart, .chart, .unpatched,
      ].contains(self)
    }

    /// Whether a command could have read the manifests, so that it fails without them by default.
    package var isUnreadInput: Bool { self == .subfolder || self == .remoteBase }

    package var title: ByteString {
      switch self {
      case .missingSchema: "Objects without a schema"
      case .unlistedField: "Fields that the schema of a catalog lacks"
      case .unusableConstraint: "Constraints of a catalog that cannot be evaluated"
      case .unknownValue: "Objects whose result depends on an unknown variable"
      case .encrypted: "Objects in which SOPS has encrypted more than the values of a Secret"
      case .requested: "Objects that --skip names"
      case .uncertain: "Objects whose result depends on something else in this list"
      case .unpatched: "Objects that a part of their kustomization may change, which was left out"
      case .unmodelled: "Settings of Flux or Argo CD that are not evaluated"
      case .serviceAccount: "The rights of service accounts that apply objects"
      case .remoteBase: "Remote bases"
      case .excludedBase: "Remote bases that --exclude names"
      case .switchedOff: "Files that nothing applies, and that may rely on patches"
      case .encryptedFile: "Encrypted files"
      case .generator: "Parts that need Helm, Jsonnet or a plugin"
      case .subfolder: "Subfolders that were not read"
      case .applicationSet: "Applications that an ApplicationSet generates"
      case .artifact: "Artifacts that are no plain copy of a folder"
      case .unrenderedChart: "Helm charts that were not rendered"
      case .unapplied: "Files that no cluster applies"
      case .otherSource: "Sources that were not followed"
      case .unusedComponent: "Changes of components that nothing includes"
      case .chart: "Templates of Helm charts"
      case .otherTool: "Files of other tools"
      }
    }

    package var remedy: ByteString {
      switch self {
      case .missingSchema: "give --schema-location, --with or --with-cluster"
      case .unlistedField, .unusableConstraint: "give their CRD with --with or --with-cluster"
      case .unknownValue: "give --var NAME=VALUE"
      case .encrypted: "pipe the output of sops decrypt into validate -f -"
      case .requested: "leave out that flag"
      case .unapplied: "leave out --only-applied"
      case .applicationSet:
        "save the output of argocd appset generate -o yaml beside the set, and --exclude the set"
      case .artifact: "check the artifact's files with flux build, and --exclude its Kustomization"
      case .uncertain, .unpatched: "their errors are only warnings"
      case .unmodelled: "check their objects with flux build or argocd app manifests"
      case .serviceAccount: "check them with kubectl auth can-i"
      case .remoteBase: "give --fetch-remote-bases, or name their URLs with --exclude"
      case .excludedBase: "leave out that flag"
      case .switchedOff: "list them in their kustomization"
      case .encryptedFile: "decrypt them first"
      case .generator: "render them, and pipe the output into validate -f -"
      case .subfolder: "give -R, name a linked one with -f, or leave them out with --exclude"
      case .otherSource: "validate them where they are"
      case .unusedComponent: "include or remove them"
      case .chart, .unrenderedChart: "pipe the output of helm template into validate -f -"
      case .otherTool: "--exclude hides them"
      }
    }
  }

  package var cause: Cause
  /// What the summary groups by: a field, the kind of an object, or a path.
  package var subject: ByteString

  package init(_ cause: Cause, _ subject: ByteString) {
    self.cause = cause
    self.subject = subject
  }

  init(_ cause: Cause, kindOf object: SourceNode) {
    let kind = "\(object["apiVersion"]?.string ?? "")/\(object["kind"]?.string ?? "")"
    self.init(cause, kind.contains("ENC[") ? "of an encrypted kind" : kind)
  }
}

extension ResourceTable {
  /// Whether a kind is unknown in all versions and in any case, and could be a custom one.
  func lacksCRD(for kind: GroupVersionKind) -> Bool {
    let group = Self.groupAndVersion(kind.apiVersion).group
    return group.contains(".")
      && types(inGroup: group).allSatisfy {
        $0.isCustom && $0.kind.lowercased() != kind.kind.lowercased()
      }
  }
}
