internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonCertificates
internal import KeelsonDocuments
internal import KeelsonKindRules
internal import KeelsonPrimitives

struct ClusterTrustBundleStrategy: SelectorStrategy, TableStrategy {
  typealias Object = ClusterTrustBundle

  static let traits = KindTraits {
    // The signer decides which names are valid.
    $0.nameRule = .pathSegment
    $0.allowsUnconditionalUpdate = false
  }
  static let immutableFields: [Object.Field] = [\.spec.signerName]
  static let cells: [ByteString: CellOf<Object>] = [
    "SignerName": { bundle, _ in Cells.text(bundle.spec.signerName) }
  ]

  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? {
    selectable(\.spec.signerName)
  }

  static let typeRules: [TypeRule] = [
    .fields(ClusterTrustBundleSpec.self, replacesSchema: true),
    .check(ClusterTrustBundleSpec.self) { $0.checkTrustBundle($1) },
  ]
}

extension RuleChecker {
  private static let bundleBytesMax = 1_048_576

  fileprivate mutating func checkTrustBundle(_ spec: ClusterTrustBundleSpec) {
    let name = root.metadata.name
    if !name.isEmpty {
      let messages = Self.errorMessages(bundleName: name, signer: spec.signerName)
      outside { $0.invalid(\ClusterTrustBundle.metadata.name, name, messages) }
    }
    if !spec.signerName.isEmpty {
      checkSignerName(spec.signerName, at: \ClusterTrustBundleSpec.signerName)
    }

    let field = \ClusterTrustBundleSpec.trustBundle
    if spec.trustBundle == old.map({ ClusterTrustBundle($0).spec.trustBundle }) { return }
    if spec.trustBundle.utf8.count > Self.bundleBytesMax {
      return tooLong(field, bytesMax: Self.bundleBytesMax)
    }
    // Parsing a certificate takes about as long as validating a small object.
    guard WorkBudget.spend(steps: 5 * spec.trustBundle.utf8.count) else { return }
    invalid(
      field, "<value omitted>",
      Self.errorMessages(anchors: PEMBlock.all(in: Bytes(spec.trustBundle.utf8))))
  }

  private static func errorMessages(anchors: [PEMBlock]) -> [ByteString] {
    if anchors.isEmpty { return ["at least one trust anchor must be provided"] }
    let messages = anchors.enumerated().compactMap { index, block -> ByteString? in
      if block.type != "CERTIFICATE" { return "entry \(index) has bad block type: \(block.type)" }
      if block.hasHeaders { return "entry \(index) has PEM block headers" }
      guard let certificate = CertificateDetails(der: block.bytes) else {
        return "entry \(index) does not parse as X.509"
      }
      return certificate.isCA ? nil : "entry \(index) does not have the CA bit set"
    }
    if !messages.isEmpty { return messages }

    return Dictionary(grouping: anchors.indices) { anchors[$0].bytes }.values
      .filter { $0.count > 1 }.sorted { $0[0] < $1[0] }
      .map { "duplicate trust anchor (indices [\($0.map { "\($0)" }.joined(separator: " "))])" }
  }
}
