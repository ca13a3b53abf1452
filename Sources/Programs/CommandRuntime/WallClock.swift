internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment

package enum WallClock {
  package static var seconds: Int64 { LinuxClock().wallTime().seconds }
}
