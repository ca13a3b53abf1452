package import KeelsonDocuments
package import KeelsonPrimitives

extension OrderedValue {
  package var text: ByteString? { if case .scalar(let value) = self { value.string } else { nil } }

  package var elements: [OrderedValue]? {
    if case .array(let elements) = self { elements } else { nil }
  }

  package var members: [Member]? { if case .object(let members) = self { members } else { nil } }

  package var jsonText: ByteString { ByteString(decoding: json) }
}
