internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import SwiftProtobuf

/// Converts between protobuf and the JSON of etcd's gateway: proto field names, 64-bit integers as strings, bytes in
/// Base64, and defaults omitted. Requests may also use lowerCamelCase names, and unknown fields are ignored.
enum GatewayJSON {
  private static let decoding = {
    var options = JSONDecodingOptions()
    options.ignoreUnknownFields = true
    // Each nested transaction is two messages deep.
    options.messageDepthLimit = 4 * ReplicaLimits.transactionDepth
    return options
  }()

  private static let encoding = {
    var options = JSONEncodingOptions()
    options.preserveProtoFieldNames = true
    return options
  }()

  /// Converts JSON to an encoded message, or throws InvalidArgument.
  static func protobuf<M: Message>(
    from text: Bytes, as type: M.Type
  ) throws(CallStatus) -> Bytes {
    let text = JSONStringNormalizer.plain(
      text, bytesFields: Set(bytesFields(of: type).map(ByteString.init)))
    do {
      return try M(jsonUTF8Bytes: text, options: decoding).serializedBytes()
    } catch {
      throw CallStatus(.invalidArgument, "the request is not the JSON of this call: \(error)")
    }
  }

  /// Returns the names of the request fields of type bytes, in both spellings.
  static func bytesFields<M: Message>(of type: M.Type) -> Set<String> {
    // `name` is a string for users and roles, but bytes for locks and elections.
    type.protoMessageName.hasPrefix("etcdserverpb.") ? keyFields : keyFields.union(["name"])
  }

  private static let keyFields: Set = ["key", "value", "range_end", "rangeEnd"]

  /// Converts an encoded message to JSON.
  ///
  /// - Parameters:
  ///   - edit: removes the fields that etcd's response does not have.
  ///   - zeros: 64-bit fields that are emitted even if they are zero.
  static func text<M: Message>(
    ofProtobuf bytes: Bytes, as type: M.Type, edit: (inout M) -> Void = { _ in },
    zeros: [String] = []
  ) throws(CallStatus) -> Bytes {
    do {
      var message = try M(serializedBytes: bytes)
      edit(&message)
      let text: Bytes = try message.jsonUTF8Bytes(options: encoding)
      return zeros.isEmpty ? text : adding(zeros, to: text)
    } catch {
      throw CallStatus(.internalError, "the response cannot be encoded as JSON: \(error)")
    }
  }

  private static func adding(_ zeros: [String], to text: Bytes) -> Bytes {
    var object = String(decoding: text, as: UTF8.self)
    // The search cannot match inside a string value, where quotes are escaped.
    for name in zeros where !object.contains("\"\(name)\":") {
      object.removeLast()
      object += object == "{" ? "" : ","
      object += "\"\(name)\":\"0\"}"
    }
    return Bytes(object.utf8)
  }
}
