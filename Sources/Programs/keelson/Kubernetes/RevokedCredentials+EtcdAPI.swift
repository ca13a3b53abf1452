public import EtcdAPI
public import KubernetesAPI

/// Lets `keelsonctl kube revoke` reach the etcd API.
extension RevokedCredentials: CertificateRevocations {}
