internal import Documents
public import Primitives
public import Requests
internal import Serialization

extension StoredForm {
  /// Has `body` see an object as JSON with its revision, whole and without spaces, made from where it is stored.
  /// - Returns: false if it takes more than that; then `body` was not called.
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
  /// Has `body` see the answer that is one stored object, made from where that lies.
  /// - Parameter value: what is stored.
  /// - Returns: false if it takes more than that; then `body` was not called.
  public func withResponseBody(
    _ value: Span<UInt8>, at revision: Revision, in form: ResponseFormat,
    _ body: (Span<UInt8>) -> Void
  ) -> Bool {
    form.isPlain && stored?.withResponseBody(value, at: revision, body) ?? false
  }
}
