@inlinable
public func isDigit(_ byte: UInt8) -> Bool { byte &- 0x30 < 10 }

@inlinable
public func isLetter(_ byte: UInt8) -> Bool { (byte | 0x20) &- 0x61 < 26 }

@inlinable
public func isLetterOrDigit(_ byte: UInt8) -> Bool { isLetter(byte) || isDigit(byte) }

@inlinable
public func hexadecimalValue(_ byte: UInt8) -> UInt8? {
  if isDigit(byte) { return byte - 0x30 }
  let letter = byte | 0x20
  return (0x61...0x66).contains(letter) ? letter - 0x61 + 10 : nil
}
