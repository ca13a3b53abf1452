public import EtcdAPI
internal import KubernetesAPI
internal import KubernetesAuthentication

/// Lets `keelsonctl kube revoke` reach the etcd API.
extension RevokedCredentials: CertificateRevocations {}
