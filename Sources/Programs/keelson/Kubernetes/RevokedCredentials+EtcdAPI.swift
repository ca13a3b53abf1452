public import KeelsonEtcdAPI
internal import KeelsonKubernetesAPI
internal import KeelsonKubernetesAuthentication

/// Lets `keelsonctl kube revoke` reach the etcd API.
extension RevokedCredentials: CertificateRevocations {}
