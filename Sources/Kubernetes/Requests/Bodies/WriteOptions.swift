public import APIMachinery
public import Documents
public import Primitives

/// What a request that changes objects says beside the object.
public struct WriteOptions: Sendable {
  /// What becomes of the objects that belong to a deleted one.
  public enum PropagationPolicy: String, Hashable, Sendable {
    /// They are deleted after it.
    case background = "Background"
    /// They are deleted before it.
    case foreground = "Foreground"
    /// They stay.
    case orphan = "Orphan"
  }

  /// Only tells what would happen.
  public var isDryRun = false
  /// Under which name the request's fields are booked; empty if nothing is said.
  public var fieldManager = ""
  /// The program that asks, as the header `User-Agent` has it.
  public var userAgent = ""
  /// What becomes of fields that the kind does not have.
  public var fieldValidation = ValidationMode.warn
  /// The same in the words of the request; empty if it says nothing.
  public private(set) var rawFieldValidation = ""
  /// Whether fields are taken from other managers; nil if nothing is said.
  public var isForced: Bool?
  /// The identity that the object must have.
  public var uid: String?
  /// The version that the object must have.
  public var resourceVersion: String?
  /// What becomes of the objects that belong to a deleted one; nil: what is usual for the kind.
  public var propagationPolicy: PropagationPolicy?
  /// The older way to say that: whether they stay.
  public var orphansDependents: Bool?
  /// How long a pod may take to stop; nil: as long as it says itself.
  public var gracePeriodSeconds: Int64?
  /// Who asks.
  public var requester = UserInfo()

  /// Bytes that the name of a manager may have.
  private static let managerBytesMax = 128

  private static let validationModes: [String: ValidationMode] = [
    "Ignore": .ignore, "Strict": .strict, "Warn": .warn,
  ]

  /// Asks for nothing special.
  public init() {}

  /// Reads a request's parameters.
  /// - Parameter kind: what they are called in errors: `CreateOptions`, `UpdateOptions`, `PatchOptions`, `DeleteOptions`.
  public init(_ parameters: [QueryParameters.Parameter], kind: String) throws(APIError) {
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
      case "force", "orphanDependents": fields[name] = .bool(QueryParameters.isTrue(value))
      case "gracePeriodSeconds": fields[name] = .integer(try QueryParameters.number(value))
      default: continue
      }
    }
    try self.init(.object(fields), kind: kind)
  }

  /// Reads the body of a request to delete something.
  public init(deletion body: Bytes, contentType: String = "") throws(APIError) {
    let kind = GroupVersionKind(apiVersion: "v1", kind: "DeleteOptions")
    let read = try ObjectBody(
      body, ObjectEncoding(contentType: contentType), as: kind, kinds: .kubernetes)
    try self.init(read.object, kind: kind.kind)
  }

  /// Reads how to delete something, where another body says that.
  public init(deletion options: Value) throws(APIError) {
    try self.init(options, kind: "DeleteOptions")
  }

  private init(_ fields: Value, kind: String) throws(APIError) {
    var errors: [FieldError] = []
    func reject(_ field: String, _ supported: [String]) {
      errors.append(.unsupported(field, fields[field], supported))
    }
    orphansDependents = fields["orphanDependents"]?.boolValue
    if let text = fields["propagationPolicy"]?.text {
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
    fieldManager = fields["fieldManager"]?.text ?? ""
    if fieldManager.utf8.count > Self.managerBytesMax {
      errors.append(
        FieldError(
          .tooLong, "fieldManager", "Too long: may not be more than \(Self.managerBytesMax) bytes"))
    }
    let validation = fields["fieldValidation"]?.text ?? ""
    if let mode = Self.validationModes[validation] {
      fieldValidation = mode
      rawFieldValidation = validation
    } else if !validation.isEmpty {
      reject("fieldValidation", ["", "Ignore", "Strict", "Warn"])
    }
    isForced = fields["force"]?.boolValue
    gracePeriodSeconds = fields["gracePeriodSeconds"]?.integerValue
    uid = fields[path: "preconditions", "uid"]?.text
    resourceVersion = fields[path: "preconditions", "resourceVersion"]?.text
    if !errors.isEmpty {
      throw .invalid(group: "meta.k8s.io", kind: kind, name: "", errors)
    }
  }

  /// The name under which the request's fields are booked: that of the program where nothing is said.
  public var manager: String {
    if !fieldManager.isEmpty { return fieldManager }
    var manager = ""
    for scalar in userAgent.unicodeScalars.prefix(while: { $0 != "/" })
    where scalar.value >= 0x20 && scalar.value != 0x7f {
      if manager.utf8.count + UTF8.width(scalar) > Self.managerBytesMax { break }
      manager.unicodeScalars.append(scalar)
    }
    return manager
  }
}
