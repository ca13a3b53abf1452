package import KeelsonAPIMachinery
internal import KeelsonDocuments
package import KeelsonPrimitives
package import KeelsonSerialization

package enum WriteFailure: Error {
  /// The write is invalid or denied, with the error that an API server would return.
  case rejected(APIError)
  /// The stored object cannot be decoded, so overwriting it could lose data.
  case unreadable(StoredRecord)
  case store(StoreFailure)

  /// The message, without the object's name.
  package var explanation: ByteString {
    switch self {
    case .rejected(let error): return error.explanation
    case .store(let error): return error.message
    case .unreadable(let record):
      let key = ByteString(decoding: record.key)
      let stored = StoredValue(record.value)
      let form = stored.object?["apiVersion"]?.string ?? stored.name
      return stored == .unknown
        ? "the store holds something under \(key) that is no object; it is not overwritten"
        : "the store holds it as \(form) under \(key), which is not overwritten: change it "
          + "through the API server that wrote it"
    }
  }

  /// The HTTP status code.
  package var code: Int {
    switch self {
    case .rejected(let error): error.code
    case .store: 422
    case .unreadable: 500
    }
  }
}

extension APIError {
  /// The message without the object's name, for callers that print the name themselves.
  package var explanation: ByteString {
    let kind = details.map { $0.group.isEmpty ? $0.kind : "\($0.kind).\($0.group)" } ?? ""
    let title = "\(kind) \"\(details?.name ?? "")\""
    for start in [
      "\(title) is forbidden: ", "Operation cannot be fulfilled on \(title): ",
      "Internal error occurred: ",
    ] where message.hasPrefix(start) { return ByteString(message.dropFirst(start.count)) }
    return message
  }
}
