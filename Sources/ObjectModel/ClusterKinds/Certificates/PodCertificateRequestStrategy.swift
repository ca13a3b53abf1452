internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonCertificates
internal import KeelsonDocuments
internal import KeelsonKindRules
internal import KeelsonPrimitives

struct PodCertificateRequestStrategy: SubresourceStrategy, SelectorStrategy, TableStrategy {
  typealias Object = PodCertificateRequest

  static let traits = KindTraits {
    $0.allowsUnconditionalUpdate = false
    $0.statusWritesMetadata = false
  }
  static let immutableFields: [Object.Field] = [\.spec]

  static let cells: [ByteString: CellOf<Object>] = [
    "PodName": { request, _ in request.spec.podName },
    "ServiceAccountName": { request, _ in request.spec.serviceAccountName },
    "NodeName": { request, _ in request.spec.nodeName },
    "SignerName": { request, _ in request.spec.signerName },
    "State": { request, _ in request.status.outcome ?? "Pending" },
    "UnverifiedUserAnnotations": { request, _ in
      Cells.labels(request[\.spec.unverifiedUserAnnotations])
    },
  ]

  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? {
    selectable(\.spec.signerName, \.spec.podName, \.spec.nodeName)
  }

  func validate(
    _ subresource: ByteString, from old: Object, to new: Object, _ checker: inout RuleChecker
  ) {
    checker.inside(\Object.status) {
      $0.checkOutcome(new.status, replacing: old.status, of: old.spec)
    }
  }

  static let typeRules: [TypeRule] = [
    .defaults(PodCertificateRequestSpec.self, values: [\.maxExpirationSeconds: 86_400]),
    .fields(PodCertificateRequestSpec.self, replacesSchema: true),
    .check(PodCertificateRequestSpec.self) { if $0.isNew { $0.checkPodCertificateRequest($1) } },
  ]
}

extension PodCertificateRequestStatus {
  fileprivate static let outcomes = ["Issued", "Denied", "Failed"]

  /// The signer's decision, which is final.
  fileprivate var outcome: ByteString? {
    conditions.map(\.type).last(where: Self.outcomes.contains)
  }
}

extension PodCertificateRequestSpec {
  fileprivate var request: CertificateRequest? {
    try? CertificateRequest(der: Base64.decoded(stubPKCS10Request) ?? [])
  }
}

extension RuleChecker {
  private typealias Status = PodCertificateRequestStatus

  private static let requestBytesMax = 10_240
  private static let chainBytesMax = 102_400
  /// How far the time to renew must be from both ends of the certificate's lifetime.
  private static let refreshMarginSeconds: Int64 = 600

  fileprivate mutating func checkPodCertificateRequest(_ spec: PodCertificateRequestSpec) {
    typealias Spec = PodCertificateRequestSpec
    checkSignerName(spec.signerName, at: \Spec.signerName)
    checkSignerAnnotations(spec.unverifiedUserAnnotations, at: \Spec.unverifiedUserAnnotations)
    for (name, uid) in [
      (\Spec.podName, \Spec.podUID), (\.serviceAccountName, \.serviceAccountUID),
      (\.nodeName, \.nodeUID),
    ] {
      check(name, of: spec, .alwaysSubdomain)
      if spec[keyPath: uid].isEmpty { invalid(uid, "", ["must not be empty"]) }
      limit(uid, of: spec, bytes: 128)
    }
    let seconds = Self.podCertificateSeconds(of: spec.signerName)
    check(
      \.maxExpirationSeconds, of: spec, min: seconds.lowerBound, max: seconds.upperBound,
      "must be in the range [\(seconds.lowerBound), \(seconds.upperBound)]")

    let field = \Spec.stubPKCS10Request
    if spec.stubPKCS10Request.isEmpty { return required(field) }
    if Base64.decoded(spec.stubPKCS10Request)?.count ?? 0 > Self.requestBytesMax {
      return tooLong(field, bytesMax: Self.requestBytesMax)
    }
    switch spec.request?.publicKey.algorithm {
    case nil: reject(field, "must be a valid PKCS#10 CSR that is signed with its own key")
    case .ed25519, .rsa(bits: 3_072), .rsa(bits: 4_096), .ecdsa(isNISTCurve: true): break
    case .rsa(let bits):
      invalid(field, "\(bits)-bit modulus", ["RSA keys must have modulus size 3072 or 4096"])
    case .ecdsa: reject(field, "elliptic public keys must use curve P256, P384, or P521")
    case .other:
      reject(field, "unknown public key type; supported types are Ed25519, ECDSA, and RSA")
    }
  }

  /// Reports an invalid value without quoting it.
  private mutating func reject(_ field: any FieldName, _ detail: ByteString) {
    report(.invalid, field, "Invalid value: \(detail)")
  }

  fileprivate mutating func checkOutcome(
    _ status: PodCertificateRequestStatus, replacing old: PodCertificateRequestStatus,
    of spec: PodCertificateRequestSpec
  ) {
    for (index, condition) in status.conditions.enumerated() {
      // kube-apiserver names the index like a field here.
      inside(.field(\Status.conditions), .field("[\(index)]")) { checker in
        checker.check(\.type, of: condition, .alwaysOneOf(Status.outcomes))
        guard Status.outcomes.contains(condition.type) else { return }
        checker.check(\.status, of: condition, .alwaysOneOf(["True"]))
        if index == 0 { return }
        checker.invalid(
          \.type, of: condition,
          #"There may be at most one condition with type "Issued", "Denied", or "Failed""#)
      }
    }
    checkConditions(\.conditions, of: status)
    if !errors.isEmpty || status == old { return }

    switch (old.outcome, status.outcome) {
    case (_?, _): reject("", "immutable after PodCertificateRequest is issued, denied, or failed")
    case (nil, nil):
      reject("", #"status is immutable unless transitioning to "Issued", "Denied", or "Failed""#)
    case (nil, "Issued"): checkIssuedChain(status, of: spec)
    case (nil, _?):
      if status.changed({ $0.conditions = [] }).isEmpty { return }
      reject(
        "",
        "non-condition status fields must be empty when denying or failing the PodCertificateRequest"
      )
    }
  }

  private mutating func checkIssuedChain(_ status: Status, of spec: PodCertificateRequestSpec) {
    let field = \Status.certificateChain
    if status.certificateChain.utf8.count > Self.chainBytesMax {
      return tooLong(field, bytesMax: Self.chainBytesMax)
    }
    let blocks = PEMBlock.all(in: Bytes(status.certificateChain.utf8))
    if blocks.isEmpty {
      return reject(field, "issued certificate chain must contain at least one certificate")
    }
    guard blocks.allSatisfy({ $0.type == "CERTIFICATE" }) else {
      return reject(
        field, "issued certificate chain must consist entirely of CERTIFICATE PEM blocks")
    }
    guard let leaf = CertificateDetails(der: blocks[0].bytes) else {
      return reject(field, "leaf certificate does not parse as valid X.509")
    }
    if !blocks.dropFirst().allSatisfy(\.isCertificate) {
      reject(field, "intermediate certificate does not parse as valid X.509")
    }

    for host in leaf.hosts.map(ByteString.init) where host.parts(separatedBy: ".").contains("") {
      invalid(field, host, ["leaf certificate's DNSName should not have an empty label"])
    }
    if leaf.publicKey != spec.request?.publicKey {
      return reject(field, "leaf certificate was not issued to the requested public key")
    }
    checkTimes(status, of: leaf, lifetimeMax: spec.maxExpirationSeconds ?? 0)
  }

  private mutating func checkTimes(
    _ status: Status, of leaf: CertificateDetails, lifetimeMax: Int64
  ) {
    require(
      \.notBefore, \.notAfter, of: status,
      "must be present and consistent with the issued certificate")
    require(
      \.beginRefreshAt, of: status,
      "must be present and in the range [notbefore+10min, notafter-10min]")
    guard errors.isEmpty, let refresh = status.beginRefreshAt.flatMap(Timestamp.seconds) else {
      return
    }

    let lifetime = leaf.end - leaf.begin
    if status.notBefore.flatMap(Timestamp.seconds) != leaf.begin {
      invalid(
        \.notBefore, of: status, "must be set to the NotBefore time encoded in the leaf certificate"
      )
    } else if status.notAfter.flatMap(Timestamp.seconds) != leaf.end {
      invalid(
        \.notAfter, of: status, "must be set to the NotAfter time encoded in the leaf certificate")
    } else if lifetime < 3_600 {
      reject(\Status.certificateChain, "leaf certificate lifetime must be >= 1 hour")
    } else if lifetime > lifetimeMax {
      reject(
        \Status.certificateChain,
        "leaf certificate lifetime must be <= spec.maxExpirationSeconds (\(lifetimeMax))")
    } else if refresh < leaf.begin + Self.refreshMarginSeconds {
      invalid(\.beginRefreshAt, of: status, "must be at least 10 minutes after status.notBefore")
    } else if refresh > leaf.end - Self.refreshMarginSeconds {
      invalid(\.beginRefreshAt, of: status, "must be at least 10 minutes before status.notAfter")
    }
  }
}
