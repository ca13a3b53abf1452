extension Unicode.Scalar {
  @inlinable public var isASCIIDigit: Bool { value &- 0x30 < 10 }

  @inlinable public var isASCIILetter: Bool { (value | 0x20) &- 0x61 < 26 }

  @inlinable public var isASCIIUppercase: Bool { value &- 0x41 < 26 }

  @inlinable public var isASCIIAlphanumeric: Bool { isASCIILetter || isASCIIDigit }

  /// Whether it has Unicode's White_Space property, like Go's `unicode.IsSpace`.
  public var isWhitespace: Bool { properties.isWhitespace }
}
