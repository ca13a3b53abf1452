internal import Glibc
internal import KeelsonDescriptors

extension ResourceLimits {
  /// The resident set size of the process in bytes, or 0 if unknown. Cost: reads one small file.
  public static var residentBytes: Int {
    // The fields of /proc/self/statm count pages. See proc(5).
    let fields = (Descriptor.text(of: "/proc/self/statm") ?? "").split(separator: " ")
    return fields.count > 1 ? (Int(fields[1]) ?? 0) * Int(sysconf(Int32(_SC_PAGESIZE))) : 0
  }
}
