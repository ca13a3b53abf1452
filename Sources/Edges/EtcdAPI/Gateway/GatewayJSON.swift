internal import ReplicaCore
internal import HTTPTransport
internal import Primitives
internal import SwiftProtobuf

/// Messages between protobuf and the JSON of etcd's gateway: fields under their proto names, 64-bit numbers as strings,
/// bytes in base64, defaults left out. In requests lowerCamelCase names are taken as well, and unknown fields ignored.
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

  /// A JSON value as an encoded message; throws InvalidArgument if it is none.
  static func protobuf<M: Message>(
    from text: Bytes, as type: M.Type
  ) throws(CallStatus) -> Bytes {
    let text = JSONStringNormalizer.plain(text, bytesFields: bytesFields(of: type))
    do {
      return try M(jsonUTF8Bytes: text, options: decoding).serializedBytes()
    } catch {
      throw CallStatus(.invalidArgument, "the request is not the JSON of this call: \(error)")
    }
  }

  /// The fields of requests that hold bytes, and thus base64, in both spellings.
  static func bytesFields<M: Message>(of type: M.Type) -> Set<String> {
    // Users and roles have names of text; locks and elections have names of bytes.
    type.protoMessageName.hasPrefix("etcdserverpb.") ? keyFields : keyFields.union(["name"])
  }

  private static let keyFields: Set = ["key", "value", "range_end", "rangeEnd"]

  /// An encoded message as JSON.
  ///
  /// - Parameters:
  ///   - edit: takes away what etcd's answer does not have.
  ///   - zeros: 64-bit numbers that are told even where they are zero.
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
      throw CallStatus(.internalError, "the answer can't be told in JSON: \(error)")
    }
  }

  private static func adding(_ zeros: [String], to text: Bytes) -> Bytes {
    var object = String(decoding: text, as: UTF8.self)
    // Within a string the quotes would be escaped.
    for name in zeros where !object.contains("\"\(name)\":") {
      object.removeLast()
      object += object == "{" ? "" : ","
      object += "\"\(name)\":\"0\"}"
    }
    return Bytes(object.utf8)
  }
}
