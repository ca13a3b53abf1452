internal import KeelsonPrimitives

// Literals are byte strings in this module, unless the context asks for another type.
typealias StringLiteralType = ByteString
typealias ExtendedGraphemeClusterType = ByteString
typealias UnicodeScalarType = ByteString
