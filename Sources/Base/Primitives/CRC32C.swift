internal import CKeelsonChecksum

/// The checksum of every record that Keelson writes: CRC-32C (Castagnoli), as in RFC 3720, appendix B.4.
public enum CRC32C {
  /// Returns the checksum of `bytes`, continuing from the checksum of the preceding bytes.
  ///
  /// Cost: about 0.05 ns a byte with a CRC instruction, 0.6 ns without.
  public static func checksum(_ bytes: UnsafeRawBufferPointer, continuing crc: UInt32 = 0) -> UInt32
  {
    unsafe keelson_crc32c(crc, bytes.baseAddress, bytes.count)
  }

  /// Returns the checksum of `bytes`, continuing from the checksum of the preceding bytes.
  public static func checksum(_ bytes: [UInt8], continuing crc: UInt32 = 0) -> UInt32 {
    unsafe bytes.withUnsafeBytes { unsafe checksum($0, continuing: crc) }
  }

  /// The table-driven implementation, used on CPUs without a CRC instruction.
  package static func portableChecksum(_ bytes: [UInt8], continuing crc: UInt32 = 0) -> UInt32 {
    unsafe bytes.withUnsafeBytes { unsafe keelson_crc32c_portable(crc, $0.baseAddress, $0.count) }
  }
}
