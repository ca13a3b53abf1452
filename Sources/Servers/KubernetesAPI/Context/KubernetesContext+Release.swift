internal import Admission
internal import Kinds
internal import Member
internal import Primitives

extension KubernetesContext {
  /// The settings for a write. Any member must be able to update what another has stored, so
  /// the newest kinds and fields wait until an upgrade is final.
  var admissionSettings: AdmissionSettings {
    var settings = options.admission
    settings.restrict(to: member.level)
    return settings
  }
}
