package import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives

/// Names a field in an error: a key path of a view, or text where kube-apiserver's error names no real field.
package protocol FieldName {
  var fieldPath: ByteString { get }
}

extension AnyKeyPath: FieldName {}

extension ByteString: FieldName {
  package var fieldPath: ByteString { self }
}

extension FieldPath.Step {
  package static func field(_ field: AnyKeyPath) -> Self { .field(field.fieldPath) }
}

extension FieldError {
  package static func invalid(_ field: AnyKeyPath, _ value: Value, _ detail: ByteString) -> Self {
    invalid(field.fieldPath, value, detail)
  }

  package static func forbidden(_ field: AnyKeyPath, _ detail: ByteString) -> Self {
    forbidden(field.fieldPath, detail)
  }
}
