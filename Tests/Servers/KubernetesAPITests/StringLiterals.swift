// A testable import would bring its module's default, `ByteString`, along.
typealias StringLiteralType = String
typealias ExtendedGraphemeClusterType = String
typealias UnicodeScalarType = String
