internal import Admission
internal import Kinds
internal import Member
internal import Primitives

extension KubernetesContext {
  /// The settings for a write. Any member must be able to update what another has stored, so
  /// the newest kinds and fields wait until all members know them.
  var admissionSettings: AdmissionSettings {
    var settings = options.admission
    if member.level < .kubernetes1dot37 { settings.release = .v1dot36 }
    return settings
  }
}
