internal import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

extension Manifest {
  /// Converts a write failure to errors with source positions.
  /// - Parameter isBlocked: whether the failure is due to the store's state.
  func errorMessages(about failure: WriteFailure, isBlocked: Bool = false) -> [ManifestError] {
    let errors =
      if case .rejected(let error) = failure { errorMessages(about: error) } else {
        [errorMessage(failure.explanation)]
      }
    return errors.map { error in
      var error = error
      error.code = failure.code
      error.blockedObject = isBlocked ? reference : nil
      return error
    }
  }

  private func errorMessages(about error: APIError) -> [ManifestError] {
    let causes = error.details?.causes ?? []
    if error.reason == "Invalid", causes.contains(where: { !$0.field.isEmpty }) {
      // Validation reports some errors twice, as kube-apiserver does.
      var seen: Set<ManifestError> = []
      return causes.map(located).filter { seen.insert($0).inserted }
        .sorted { $0.position ?? .start < $1.position ?? .start }
    }
    if error.reason == "NotFound", error.details?.kind == "namespaces" {
      return [errorMessage("there is no namespace \"\(namespace ?? "")\"", at: namespacePosition)]
    }
    if causes.contains(where: { $0.reason == .namespaceTerminating }) {
      return [
        errorMessage("the namespace \"\(namespace ?? "")\" is being deleted", at: namespacePosition)
      ]
    }
    return [errorMessage(error.explanation)]
  }

  /// Returns a notice if a failure may be due to an unknown value, and has cut the checks short.
  /// - Parameter policies: the CEL source of each admission policy, by its name.
  func noticeIfUndecided(_ failure: WriteFailure, policies: [ByteString: ByteString])
    -> ManifestError?
  {
    guard let unknownValues, let root, case .rejected(let error) = failure else { return nil }
    let causes = error.details?.causes ?? []
    let lacksRules = causes.count == 1 && causes[0].message.contains("rules were not checked")
    let policy = policies.first { error.message.contains("olicy '\($0.key)' with binding") }
    // The denials of Pod Security and LimitRanges name the fields that they are about.
    let isRead =
      policy.map { unknownValues.areRead(by: $0.value) }
      ?? (error.code == 403 && unknownValues.mayCause(denial: error.explanation))
    guard lacksRules || isRead else { return nil }

    var notice = errorMessage("skipped, because a rule reads a variable whose value is unknown")
    notice.omission = Omission(.unknownValue, kindOf: root)
    return notice
  }

  func errorMessage(_ reason: ByteString, at location: Position? = nil) -> ManifestError {
    ManifestError(file: file, position: location ?? position, message: "\(title): \(reason)")
  }

  private func located(_ error: FieldError) -> ManifestError {
    ManifestError(file: file, position: root.map(error.position) ?? position, cause: error)
  }

  /// Locates an API warning, whose field path precedes the first colon.
  func warning(_ text: ByteString) -> ManifestError {
    let field = ByteString(text.prefix { $0 != ":" })
    return ManifestError(file: file, position: root?.position(of: field) ?? position, message: text)
  }

  var terminating: ManifestError {
    errorMessage("it is being deleted; repeat this when it has gone")
  }

  /// The warning for an object that is too large for the last-applied annotation.
  var untracked: ManifestError {
    errorMessage(
      "the manifest is too large for the last-applied annotation, so fields that you later remove "
        + "from it will stay in the object, and --prune will not delete the object")
  }
}

extension SourceNode {
  /// Returns the position of a field, such as `spec.ports[0]`, or of the nearest one that exists.
  package func position(of field: ByteString) -> Position {
    FieldError(.unexpected, field, "").position(in: self)
  }
}
