public import APIMachinery
public import Documents
public import Primitives
internal import Requests
internal import Serialization

extension ResponseFormat {
  /// Encodes a whole object that does not come from the store, such as a `Status`, a review, or the result of a write.
  /// The object must have `apiVersion` and `kind`.
  public func responseBody(_ object: Value) -> Bytes {
    if encoding == .protobuf, let encoded = try? ObjectCodec.encode(object, as: .protobuf) {
      return encoded.bytes
    }
    let kind = GroupVersionKind(
      apiVersion: object["apiVersion"]?.text ?? "", kind: object["kind"]?.text ?? "")
    var output: Bytes = []
    if let typeIndex = Schema.kubernetes.type(kind)?.builtInIndex {
      var text = TextBuffer(capacity: 4_096)
      ValueJSON.appendObject(object, typeIndex, includesTypeMeta: true, to: &text)
      output = text.bytes
    } else {
      output = object.goJSON
    }
    finish(&output)
    return output
  }

  /// Parses a JSON response, for conversion to YAML.
  ///
  /// It is lenient, because stored objects can have duplicate keys, and embedded documents that are nested up to the
  /// depth limit.
  public static func value(_ json: Bytes) -> Value {
    var limits = DocumentLimits()
    limits.depth *= 3
    guard let document = try? OrderedValue(json: json, limits: limits) else {
      fatalError("an answer is no JSON")
    }
    return document.value
  }

  /// Converts compact JSON to YAML or indented JSON if requested, or else appends a newline.
  func finish(_ output: inout Bytes) {
    if encoding == .yaml {
      output = Bytes(Self.value(output).yaml.utf8)
    } else if isPretty {
      var indented: Bytes = []
      var indentation = JSONIndentation()
      indentation.append(output[...], to: &indented)
      output = indented
    } else {
      output.append(UInt8(ascii: "\n"))
    }
  }
}

extension ResponseEncoder {

  /// Encodes a value that is not a stored record, such as the result of a `WritePlan`.
  /// - Parameter object: an object of this kind in the requested version, which gets the requested shape. Any other
  ///   kind, such as `Status`, is encoded whole.
  public func responseBody(_ object: Value) throws(APIError) -> Bytes {
    if form.shape == .whole || object["kind"]?.text != type.kind {
      return form.responseBody(object)
    }
    let revision = Int64(object["metadata"]?["resourceVersion"]?.text ?? "") ?? 0
    let stored: Bytes
    do throws(CodecError) {
      stored = try ObjectCodec.encodeForStorage(object, type).bytes
    } catch {
      throw .internalError(error.description)
    }
    return try responseBody(StoredRecord(key: [], value: stored, modRevision: Revision(revision)))
  }
}
