public import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives

/// The `CreateOptions`, `UpdateOptions`, `PatchOptions` or `DeleteOptions` of a request.
public struct WriteOptions: Sendable {
  /// What happens to the dependents of a deleted object.
  public enum PropagationPolicy: ByteString, Hashable, Sendable {
    /// Dependents are deleted after their owner.
    case background = "Background"
    /// Dependents are deleted before their owner.
    case foreground = "Foreground"
    case orphan = "Orphan"
  }

  public var isDryRun = false
  /// Whether the caller will discard the plan. Unlike that of a dry run, it contains the change.
  package var isPreview = false
  /// Whether policies and webhooks are told that nothing will be stored.
  package var reportsDryRun: Bool { isDryRun || isPreview }
  /// For offline validation, whether an error is due to a stand-in value, and so does not count.
  package var excusesError: (@Sendable (FieldError) -> Bool)?
  /// The `fieldManager` parameter; empty if unset.
  public var fieldManager = ""
  public var userAgent = ""
  public var fieldValidation = ValidationMode.warn
  /// The `fieldValidation` parameter as it was sent; empty if unset.
  public private(set) var rawFieldValidation = ""
  /// The `force` parameter of server-side apply; nil if unset.
  public var isForced: Bool?
  public var uid: ByteString?
  public var resourceVersion: ByteString?
  /// The `propagationPolicy` option; nil for the kind's default.
  public var propagationPolicy: PropagationPolicy?
  /// The deprecated predecessor of `propagationPolicy`.
  public var orphansDependents: Bool?
  /// The grace period; nil for the pod's own `terminationGracePeriodSeconds`.
  public var gracePeriodSeconds: Int64?
  /// Whether a deletion removes an object that cannot be decoded, which bypasses its finalizers and admission.
  public private(set) var ignoresReadError = false
  /// Whether the write deletes one object of a collection.
  package var isPartOfCollection = false
  public var requester = UserInfo()
  /// The authenticated user if they impersonate `requester`, and otherwise empty.
  package var impersonator = ""
  package var author: ChangeAuthor {
    ChangeAuthor(user: requester.name, impersonator: impersonator, manager: manager)
  }

  public static let ignoreReadError = "ignoreStoreReadErrorWithClusterBreakingPotential"
  private static let managerBytesMax = 128

  private static let validationModes: [ByteString: ValidationMode] = [
    "Ignore": .ignore, "Strict": .strict, "Warn": .warn,
  ]

  public init() {}

  /// Parses the query parameters of a request.
  /// - Parameter kind: the name of the options in errors, such as `CreateOptions`.
  public init(_ parameters: [QueryParameters.Parameter], kind: ByteString) throws(APIError) {
    if parameters.isEmpty {
      self.init()
      return
    }
    var fields = Value.Object()
    for parameter in parameters {
      let (name, value) = (parameter.name, parameter.value)
      switch name {
      case "dryRun": fields[name] = .array((fields[name]?.elements ?? []) + [.string(value)])
      case "fieldManager", "fieldValidation", "propagationPolicy": fields[name] = .string(value)
      case "force", "orphanDependents", Self.ignoreReadError:
        fields[name] = .bool(QueryParameters.isTrue(value))
      case "gracePeriodSeconds": fields[name] = .integer(try QueryParameters.number(value))
      default: continue
      }
    }
    try self.init(.object(fields), kind: kind)
  }

  /// Decodes the body of a DELETE request.
  public init(deletion body: Bytes, contentType: ByteString = "") throws(APIError) {
    let kind = GroupVersionKind(apiVersion: "v1", kind: "DeleteOptions")
    // Clients without options send `null`, which Go decodes like an empty object.
    let isNull = body.lazy.filter { $0 > UInt8(ascii: " ") }.elementsEqual("null".utf8)
    let read = try ObjectBody(
      isNull ? Bytes("{}".utf8) : body, ObjectEncoding(contentType: contentType), as: kind,
      kinds: .kubernetes)
    try self.init(read.object, kind: kind.kind)
  }

  /// Reads the `DeleteOptions` that are embedded in another body, such as an Eviction.
  public init(deletion options: Value) throws(APIError) {
    try self.init(options, kind: "DeleteOptions")
  }

  private init(_ fields: Value, kind: ByteString) throws(APIError) {
    var errors: [FieldError] = []
    func reject(_ field: ByteString, _ supported: [ByteString]) {
      errors.append(.unsupported(field, fields[field], supported))
    }
    orphansDependents = fields["orphanDependents"]?.boolValue
    if let text = fields["propagationPolicy"]?.string {
      propagationPolicy = PropagationPolicy(rawValue: text)
      if orphansDependents != nil {
        errors.append(
          .invalid(
            "propagationPolicy", .string(text),
            "orphanDependents and deletionPropagation cannot be both set"))
      }
      if propagationPolicy == nil {
        reject("propagationPolicy", ["Foreground", "Background", "Orphan", "nil"])
      }
    }
    let runs = fields["dryRun"]?.elements ?? []
    isDryRun = !runs.isEmpty
    if runs.contains(where: { $0 != "All" }) { reject("dryRun", ["All"]) }
    fieldManager = fields["fieldManager"]?.string ?? ""
    if fieldManager.utf8.count > Self.managerBytesMax {
      errors.append(
        FieldError(
          .tooLong, "fieldManager", "Too long: may not be more than \(Self.managerBytesMax) bytes"))
    }
    if kind != "DeleteOptions", !fieldManager.isEmpty {
      errors += Self.characterErrors(inManager: fieldManager)
    }
    let validation = fields["fieldValidation"]?.string ?? ""
    if let mode = Self.validationModes[validation] {
      fieldValidation = mode
      rawFieldValidation = validation
    } else if !validation.isEmpty {
      reject("fieldValidation", ["", "Ignore", "Strict", "Warn"])
    }
    isForced = fields["force"]?.boolValue
    gracePeriodSeconds = fields["gracePeriodSeconds"]?.integerValue
    uid = fields[path: "preconditions", "uid"]?.string
    resourceVersion = fields[path: "preconditions", "resourceVersion"]?.string
    if kind == "DeleteOptions", fields[Self.ignoreReadError] == true {
      ignoresReadError = true
      for name in [
        "dryRun", "propagationPolicy", "orphanDependents", "gracePeriodSeconds", "preconditions",
      ]
      where fields[name] != nil {
        errors.append(.invalid(Self.ignoreReadError, true, "cannot be set together with .\(name)"))
      }
    }
    if !errors.isEmpty {
      throw .invalid(group: "meta.k8s.io", kind: kind, name: "", errors)
    }
  }

  private static func characterErrors(inManager manager: ByteString) -> [FieldError] {
    // Each error quotes the name, so one that is too long gets no further ones.
    guard manager.utf8.count <= managerBytesMax,
      manager.utf8.contains(where: { $0 < 0x20 || $0 > 0x7e })
    else { return [] }
    var errors: [FieldError] = []
    var position = 0
    for scalar in manager {
      if !isPrintable(scalar) {
        let digits = ByteString(scalar.value, radix: 16, uppercase: true)
        let code = ByteString(repeating: "0", count: max(0, 4 - digits.utf8.count)) + digits
        errors.append(
          .invalid(
            "fieldManager", .string(manager),
            "invalid character U+\(code) (at position \(position))"))
      }
      position += UTF8.width(scalar)
    }
    return errors
  }

  /// Whether a character is printable for Go. kube-apiserver cannot update an object that has
  /// another one in the name of a manager.
  private static func isPrintable(_ scalar: Unicode.Scalar) -> Bool {
    switch scalar.properties.generalCategory {
    case .control, .format, .surrogate, .privateUse, .unassigned: false
    case .spaceSeparator, .lineSeparator, .paragraphSeparator: scalar == " "
    default: true
    }
  }

  /// The field manager to record in managedFields. It defaults to the `User-Agent` up to the first slash.
  public var manager: ByteString {
    if !fieldManager.isEmpty { return fieldManager }
    let plain: ByteString? = userAgent.withUTF8 { bytes in
      let name = unsafe UnsafeBufferPointer(
        rebasing: bytes.prefix(Self.managerBytesMax).prefix { $0 != UInt8(ascii: "/") })
      return unsafe name.allSatisfy { (0x20..<0x7f).contains($0) }
        ? ByteString(decoding: name) : nil
    }
    if let plain { return plain }
    var manager = ""
    for scalar in userAgent.prefix(while: { $0 != "/" })
    where Self.isPrintable(scalar) {
      if manager.utf8.count + UTF8.width(scalar) > Self.managerBytesMax { break }
      manager.append(scalar)
    }
    return manager
  }
}
