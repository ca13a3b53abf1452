internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

/// A harm that a plan would cause.
struct FoundHarm: Sendable {
  let harm: Harm
  /// What would happen, without the object's name.
  private let text: ByteString
  /// Whether the annotation of the object allows it.
  private let isAnnotated: Bool
  /// Gives a text its place.
  private let subject: ManifestError

  init(_ harm: Harm, of manifest: Manifest, _ text: ByteString) {
    self.harm = harm
    self.text = text
    isAnnotated = Set(allowedBy: manifest.object).contains(harm)
    var subject = manifest.errorMessage("")
    subject.blockedObject = manifest.reference
    self.subject = subject
  }

  /// - Parameter object: nil if the harm is that of the whole plan.
  init(_ harm: Harm, of object: ObjectReference?, isAnnotated: Bool, _ text: ByteString) {
    self.harm = harm
    self.text = text
    self.isAnnotated = isAnnotated
    var subject =
      object.map { ManifestError($0, "") } ?? ManifestError(about: "--prune", message: "")
    subject.blockedObject = object
    self.subject = subject
  }

  func isAllowed(by options: ImportOptions) -> Bool {
    isAnnotated || options.allowed.contains(harm)
  }

  /// The reason for a refusal, without the object's name.
  func refusal(under options: ImportOptions) -> ByteString {
    let annotation: ByteString = "the annotation \(Harm.annotation): \(harm.rawValue)"
    // The harm of a whole plan is about objects that are no longer in the input.
    let alternative: ByteString =
      subject.blockedObject == nil
      ? "first apply \(annotation) to those objects" : "set \(annotation)"
    return
      "\(text); to allow that, give \(options.allowingPrefix)\(harm.rawValue) or \(alternative)"
  }

  func error(under options: ImportOptions) -> ManifestError {
    var error = subject
    error.message += refusal(under: options)
    error.code = 409
    error.harm = harm
    return error
  }

  /// The record of a harm that is allowed.
  var warning: ManifestError {
    var warning = subject.harmless(.allowed)
    warning.message += "\(text) (allowed by \(isAnnotated ? Harm.annotation : harm.flag))"
    warning.blockedObject = nil
    return warning
  }
}
