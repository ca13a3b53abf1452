internal import KeelsonAdmission
internal import KeelsonKinds
internal import KeelsonMember
internal import KeelsonPrimitives

extension KubernetesContext {
  /// The settings for a write. Any member must be able to update what another has stored, so
  /// the newest kinds and fields wait until an upgrade is final.
  var admissionSettings: AdmissionSettings {
    var settings = options.admission
    settings.restrict(to: member.level)
    return settings
  }
}
