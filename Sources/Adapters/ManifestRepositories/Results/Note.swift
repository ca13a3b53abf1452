internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// Something that a stage has noticed. Only the last stage knows whether the input is concerned.
struct Note {
  enum Kind: Equatable {
    /// Some objects could not be rendered.
    case failure
    /// The same, because kustomize could not be run.
    case outage
    /// Flux or Argo CD would fail, although the objects could be rendered.
    case rejection
    case warning
    /// Something was not checked. If the note is at a field, its object does not count as valid.
    case omission(Omission)
    /// Something outside the input could not be read, although it may hold rules for the input.
    case unread
  }

  enum Place {
    case file(String, Position = .start)
    /// The text is what the field has in its source. A patch or a generator may have put it there.
    case field(RenderedObject, ByteString, text: ByteString? = nil)
  }

  var kind: Kind
  var place: Place
  var message: ByteString = ""
  /// The files and folders that it is about. It is dropped if all of them are excluded.
  var files: [String]
  /// The further files that can cause it.
  var causes: Set<String> = []

  /// Whether objects of its cluster are missing because of it.
  var leavesGap: Bool { kind != .rejection && kind != .warning }

  var isFailure: Bool { kind == .failure || kind == .outage }

  var omission: Omission? {
    if case .omission(let omission) = kind { omission } else { nil }
  }

  var object: RenderedObject? {
    if case .field(let object, _, _) = place { object } else { nil }
  }

  var file: String {
    switch place {
    case .file(let path, _): path
    case .field(let object, _, _): object.origin
    }
  }

  /// Returns the note for a build that depends on something that was not evaluated.
  func doubted(because gap: Omission?) -> Note {
    guard let gap, kind == .failure || kind == .rejection else { return self }
    var note = self
    note.kind = .warning
    note.message += gap.doubt
    return note
  }
}

extension Note {
  init(
    _ kind: Kind, in file: String, at position: Position = .start, _ message: ByteString,
    causes: Set<String> = []
  ) {
    self.init(
      kind: kind, place: .file(file, position), message: message, files: [file], causes: causes)
  }

  init(
    _ kind: Kind, about object: RenderedObject, at field: ByteString = "",
    having text: ByteString? = nil, _ message: ByteString
  ) {
    self.init(
      kind: kind, place: .field(object, field, text: text), message: message,
      files: [object.origin], causes: object.causes)
  }

  init(_ omission: Omission, in file: String, causes: Set<String> = []) {
    self.init(.omission(omission), in: file, "", causes: causes)
  }

  init(_ omission: Omission, about object: RenderedObject) {
    self.init(.omission(omission), about: object, "")
  }

  /// Returns the note with further files that can cause it.
  func caused(by files: some Sequence<String>) -> Note {
    var note = self
    note.causes.formUnion(files)
    return note
  }
}

extension Omission {
  /// Ends a message that would be an error if this had been evaluated.
  var doubt: ByteString { " (no error, because this was not evaluated: \(subject))" }
}
