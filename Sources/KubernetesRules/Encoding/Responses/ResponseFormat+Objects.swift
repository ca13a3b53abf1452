public import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

extension ResponseFormat {
  /// Encodes a whole object that does not come from the store, such as a `Status`, a review, or the result of a write.
  /// The object must have `apiVersion` and `kind`.
  public func responseBody(_ object: Value) -> Bytes {
    if encoding == .protobuf, let encoded = try? ObjectCodec.encode(object, as: .protobuf) {
      return encoded.bytes
    }
    var text = TextBuffer(capacity: 4_096)
    ValueJSON.appendObject(object, to: &text)
    var output = text.bytes
    finish(&output)
    return output
  }

  /// Parses a JSON response; nil if it exceeds the limits of a document, or has a number that is out of range.
  ///
  /// It is lenient, because stored objects can have duplicate keys, and embedded documents that are nested up to the
  /// depth limit.
  public static func value(_ json: Bytes) -> Value? {
    var limits = DocumentLimits()
    limits.depth *= 3
    return try? OrderedValue(json: json, limits: limits).value
  }

  /// Converts a JSON response to YAML. One that cannot be parsed, or whose indentation exceeds
  /// the budget, stays JSON, which is valid YAML too.
  static func yaml(_ json: Bytes) -> Bytes {
    WorkBudget.presenting {
      guard let text = value(json)?.yaml, !WorkBudget.isExceeded else {
        return json + [UInt8(ascii: "\n")]
      }
      return Bytes(text.utf8)
    }
  }

  /// Converts compact JSON to YAML or indented JSON if requested, or else appends a newline.
  func finish(_ output: inout Bytes) {
    if encoding == .yaml {
      output = Self.yaml(output)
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
    if form.shape == .whole || object["kind"]?.string != type.kind {
      return form.responseBody(object)
    }
    let revision = Int64(object["metadata"]?["resourceVersion"]?.string ?? "") ?? 0
    let stored: Bytes
    do throws(CodecError) {
      stored = try ObjectCodec.encodeForStorage(object, type).bytes
    } catch {
      throw .internalError("\(error)")
    }
    return try responseBody(StoredRecord(key: [], value: stored, modRevision: Revision(revision)))
  }
}
