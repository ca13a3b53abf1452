import KeelsonPrimitives

@testable import KeelsonDocuments

/// Parses all documents of a YAML or JSON stream.
func documents(
  _ text: ByteString, limits: DocumentLimits = DocumentLimits()
) throws(SyntaxError) -> [SourceNode] {
  var reader = DocumentReader(Bytes(text.utf8), limits: limits)
  var nodes: [SourceNode] = []
  while let node = try reader.next() { nodes.append(node) }
  return nodes
}

/// Parses a single document, and returns it as JSON.
func json(_ text: ByteString) throws -> ByteString {
  let nodes = try documents(text)
  return nodes.map { ByteString(decoding: $0.value.json) }.joined(separator: " ")
}

/// Returns the parse error of a text; nil if it parses.
func errorMessage(_ text: ByteString, limits: DocumentLimits = DocumentLimits()) -> ByteString? {
  do {
    _ = try documents(text, limits: limits)
    return nil
  } catch {
    return "\(error.position): \(error.message)"
  }
}
