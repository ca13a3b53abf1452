import KeelsonPrimitives

/// Returns bytes in which a lost or misplaced part shows. They are made in runs, because a loop
/// over megabytes takes seconds without optimisation.
func patternedBytes(count: Int) -> Bytes {
  var bytes = Bytes()
  for value in UInt8.min ... .max { bytes += Bytes(repeating: value, count: 251) }
  while bytes.count < count { bytes += bytes }
  bytes.removeLast(bytes.count - count)
  return bytes
}
