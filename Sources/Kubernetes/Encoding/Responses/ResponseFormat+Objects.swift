public import APIMachinery
public import Documents
public import Primitives
internal import Requests
internal import Serialization

extension ResponseFormat {
  /// The answer that is one object which does not lie in the store: a refusal, a question with its answer, or what a write
  /// has made.
  /// - Parameter object: with its kind; it is answered whole.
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

  /// What has been written as JSON, so that it can be written in another way.
  ///
  /// Stored objects may hold names that occur twice, and parts that are as deep as a whole document.
  public static func value(_ json: Bytes) -> Value {
    var limits = DocumentLimits()
    limits.depth *= 3
    guard let document = try? OrderedValue(json: json, limits: limits) else {
      fatalError("an answer is no JSON")
    }
    return document.value
  }

  /// Puts compact JSON into the form.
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

  /// The answer that is a value and not a record, such as what `WritePlan` has.
  /// - Parameter object: an object of the kind, in the version that was asked for, which can be had in every shape; or
  ///   something else, such as a `Status`, which is answered whole.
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
