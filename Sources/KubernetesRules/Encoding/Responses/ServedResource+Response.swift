internal import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonRequests
internal import KeelsonSerialization

extension StoredForm {
  /// Transcodes a stored object to compact JSON, and passes it to `body`. Returns false, without calling `body`, if the
  /// object needs the slow path.
  func withResponseBody(
    _ value: Span<UInt8>, at revision: Revision, _ body: (Span<UInt8>) -> Void
  ) -> Bool {
    guard let content = content(of: value) else { return false }
    var json = MessageJSON(capacity: 2 * value.count + 512)
    do throws(TranscodingError) {
      try json.append(typeIndex, value, in: content, revision: revision, includesTypeMeta: true)
    } catch { return false }
    json.text.append(UInt8(ascii: "\n"))
    json.text.withSpan(body)
    return true
  }
}

extension ServedResource {
  /// The fast path of a GET: encodes a stored value in place, and passes the response to `body`. Returns false, without
  /// calling `body`, if the format or the object needs `ResponseEncoder`.
  public func withResponseBody(
    _ value: Span<UInt8>, at revision: Revision, in form: ResponseFormat,
    _ body: (Span<UInt8>) -> Void
  ) -> Bool {
    form.isPlain && stored?.withResponseBody(value, at: revision, body) ?? false
  }
}
