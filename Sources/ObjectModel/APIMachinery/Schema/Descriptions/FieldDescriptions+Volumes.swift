internal import KeelsonPrimitives

extension FieldDescriptions {
  static let volumes = """
    core.v1.Volume
     awsElasticBlockStore An Amazon EBS volume. Deprecated; handled by the CSI driver ebs.csi.aws.com.
     azureDisk An Azure data disk. Deprecated; handled by the CSI driver disk.csi.azure.com.
     azureFile An Azure Files share. Deprecated; handled by the CSI driver file.csi.azure.com.
     cephfs A CephFS file system. Kubelets no longer support it.
     cinder An OpenStack Cinder volume. Deprecated; handled by the CSI driver cinder.csi.openstack.org.
     configMap The entries of a ConfigMap, as files.
     csi Storage of a CSI driver, for this pod alone.
     downwardAPI Fields of the pod itself, as files.
     emptyDir An empty directory, which is deleted with the pod.
     ephemeral A PersistentVolumeClaim that is made for the pod, and deleted with it.
     fc A Fibre Channel disk.
     flexVolume A volume that an executable on the node mounts. Deprecated in favour of CSI.
     flocker A Flocker dataset. Kubelets no longer support it.
     gcePersistentDisk A Google Compute Engine disk. Deprecated; handled by the CSI driver pd.csi.storage.gke.io.
     gitRepo A clone of a Git repository. Deprecated: clone into an emptyDir in an init container instead.
     glusterfs A GlusterFS volume. Kubelets no longer support it.
     hostPath A file or directory of the node.
     image The content of an image.
     iscsi An iSCSI disk.
     name The name by which containers mount the volume.
     nfs A directory of an NFS server.
     persistentVolumeClaim A PersistentVolumeClaim of the namespace.
     photonPersistentDisk A Photon Controller disk. Kubelets no longer support it.
     portworxVolume A Portworx volume. Deprecated; handled by the CSI driver pxd.portworx.com.
     projected Several sources in one directory.
     quobyte A Quobyte volume. Kubelets no longer support it.
     rbd A Ceph block device. Kubelets no longer support it.
     scaleIO A ScaleIO volume. Kubelets no longer support it.
     secret The entries of a Secret, as files.
     storageos A StorageOS volume. Kubelets no longer support it.
     vsphereVolume A vSphere disk. Deprecated; handled by the CSI driver csi.vsphere.vmware.com.
    core.v1.VolumeMount
     mountPath The path in the container.
     mountPropagation Whether the node and the container see what the other one mounts there.
     name The name of the volume.
     readOnly Whether the container can only read it.
     recursiveReadOnly Whether this also applies to mounts inside the volume.
     subPath A path inside the volume that is mounted instead of all of it.
     subPathExpr The same as subPath, with environment variables as $(NAME).
    core.v1.ConfigMapVolumeSource
     defaultMode The permissions of the files.
     items The entries that become files, and their paths. By default all do.
     name The name of the ConfigMap.
     optional Whether the pod starts although the ConfigMap is missing.
    core.v1.SecretVolumeSource
     defaultMode The permissions of the files.
     items The entries that become files, and their paths. By default all do.
     optional Whether the pod starts although the Secret is missing.
     secretName The name of the Secret.
    core.v1.EmptyDirVolumeSource
     medium The storage: the node's disk by default, or Memory.
     sizeLimit The most that it may hold.
    core.v1.PersistentVolumeClaimVolumeSource
     claimName The name of the claim.
     readOnly Whether containers can only read it.
    *VolumeSource
     fsType The file system, such as ext4 or xfs.
     readOnly Whether the volume is mounted read-only.
    core.v1.CephFSVolumeSource,core.v1.CinderVolumeSource,core.v1.FlexVolumeSource,core.v1.ISCSIVolumeSource
     secretRef The Secret with the credentials for the storage system.
    core.v1.RBDVolumeSource,core.v1.ScaleIOVolumeSource,core.v1.StorageOSVolumeSource
     secretRef The Secret with the credentials for the storage system.
    core.v1.AWSElasticBlockStoreVolumeSource,core.v1.CinderVolumeSource,core.v1.PortworxVolumeSource
     volumeID The volume's ID in the storage system.
    core.v1.AWSElasticBlockStoreVolumeSource,core.v1.GCEPersistentDiskVolumeSource
     partition The number of the partition to mount. Default: the whole disk.
    core.v1.CephFSVolumeSource,core.v1.RBDVolumeSource
     monitors The addresses of the Ceph monitors.
     user The Ceph user. Default: admin.
    core.v1.AzureDiskVolumeSource
     cachingMode The host's caching: None, ReadOnly or ReadWrite (default).
     diskName The name of the data disk.
     diskURI The disk's blob URL or resource ID.
     kind How the disk is stored: Shared (default), Dedicated or Managed.
    core.v1.AzureFileVolumeSource
     secretName The Secret with the storage account's name and key.
     shareName The name of the share.
    core.v1.CephFSVolumeSource
     path The directory to mount. Default: the root.
     secretFile The keyring file on the node, used if there is no secretRef.
    core.v1.KeyToPath
     key The key whose value becomes the file.
    core.v1.KeyToPath,core.v1.DownwardAPIVolumeFile
     mode The file's permissions, from 0 to 0777. Default: the volume's defaultMode.
     path The file's path, relative to the volume. It cannot contain "..".
    core.v1.CSIVolumeSource
     driver The name of the CSI driver.
     nodePublishSecretRef A Secret that is passed to the driver when it mounts the volume.
     volumeAttributes Settings that the driver defines.
    core.v1.DownwardAPIVolumeSource,core.v1.ProjectedVolumeSource
     defaultMode The permissions of files that have no mode, from 0 to 0777. Default: 0644.
    core.v1.DownwardAPIVolumeSource,core.v1.DownwardAPIProjection
     items The files, each with one value from the pod.
    core.v1.DownwardAPIVolumeFile
     fieldRef The pod's name, namespace, UID, labels or annotations.
     resourceFieldRef A request or limit of a container.
    core.v1.EphemeralVolumeSource
     volumeClaimTemplate The template of a claim named POD-VOLUME, which is created for the pod and deleted with it.
    core.v1.PersistentVolumeClaimTemplate
     metadata The claim's labels and annotations. Other metadata is not allowed.
     spec The spec of the claim.
    core.v1.FCVolumeSource
     lun The logical unit number, used with targetWWNs.
     targetWWNs The worldwide names of the targets. Excludes wwids.
     wwids The worldwide identifiers of the volume.
    core.v1.FlexVolumeSource
     driver The name of the executable driver.
     options Further arguments for the driver.
    core.v1.FlockerVolumeSource
     datasetName The name of the dataset. Excludes datasetUUID.
     datasetUUID The UUID of the dataset.
    core.v1.GCEPersistentDiskVolumeSource
     pdName The name of the disk.
    core.v1.GitRepoVolumeSource
     directory The directory to clone into. Default: one named after the repository.
     repository The repository's URL.
     revision The commit to check out.
    core.v1.GlusterfsVolumeSource
     endpoints The Endpoints object that lists the GlusterFS servers.
     path The name of the GlusterFS volume.
    core.v1.HostPathVolumeSource
     path The path on the node. Symbolic links are followed.
     type What must exist at the path or is created there, such as Directory or FileOrCreate. Default: no check.
    core.v1.ImageVolumeSource
     pullPolicy When the image is pulled: Always, IfNotPresent or Never. Default: Always for the tag latest, else IfNotPresent.
     reference The OCI image or artifact, written like a container's image.
    core.v1.ISCSIVolumeSource
     chapAuthDiscovery Whether discovery authenticates with CHAP.
     chapAuthSession Whether sessions authenticate with CHAP.
     initiatorName An initiator name to use in place of the node's.
     iqn The target's iSCSI qualified name.
     iscsiInterface The name of the iSCSI interface. Default: default.
     lun The logical unit number, from 0 to 255.
     portals Further portals of the target, each as IP or IP:PORT.
     targetPortal The target's portal, as IP or IP:PORT.
    core.v1.NFSVolumeSource
     path The exported directory, as an absolute path.
     server The hostname or IP address of the NFS server.
    core.v1.PhotonPersistentDiskVolumeSource
     pdID The ID of the disk.
    core.v1.ProjectedVolumeSource
     sources The sources whose files appear together in the volume.
    core.v1.VolumeProjection
     clusterTrustBundle A PEM file with the trust anchors of ClusterTrustBundles.
     configMap Files from a ConfigMap.
     downwardAPI Files with values from the pod.
     podCertificate A private key and a certificate that the kubelet obtains and renews for the pod.
     secret Files from a Secret.
     serviceAccountToken A token of the pod's service account, which the kubelet renews.
    core.v1.ClusterTrustBundleProjection
     labelSelector Selects among the bundles of signerName. Without a selector, none match.
     name The name of one bundle. Excludes signerName.
     optional Whether the pod starts although no bundle matches.
     path The file's path, relative to the volume.
     signerName The signer whose bundles are combined.
    core.v1.ConfigMapProjection,core.v1.SecretProjection
     items The keys to project, with their paths. Default: every key, under its own name.
    core.v1.PodCertificateProjection
     certificateChainPath The path of a file with only the certificate chain.
     credentialBundlePath The path of one file with the key and the chain, which can be read atomically.
     keyPath The path of a file with only the private key.
     keyType The algorithm of the key, such as ECDSAP256, ED25519 or RSA4096.
     maxExpirationSeconds The longest lifetime that the signer may grant. Default: one day.
     signerName The signer that issues the certificate.
     userAnnotations Unverified values that are passed to the signer.
    core.v1.ServiceAccountTokenProjection
     audience Who the token is for. Default: the API server.
     expirationSeconds The token's lifetime, at least 600. Default: 3600.
     path The file's path, relative to the volume.
    core.v1.QuobyteVolumeSource
     group The group as which the volume is accessed.
     registry The Quobyte registries, as HOST:PORT separated by commas.
     tenant The tenant that owns the volume.
     user The user as whom the volume is accessed.
     volume The name of the Quobyte volume.
    core.v1.RBDVolumeSource
     image The name of the RADOS image.
     keyring The keyring file on the node. Default: /etc/ceph/keyring.
     pool The RADOS pool. Default: rbd.
    core.v1.ScaleIOVolumeSource
     gateway The address of the API gateway.
     protectionDomain The name of the protection domain.
     sslEnabled Whether the connection to the gateway uses TLS.
     storageMode ThinProvisioned (default) or ThickProvisioned.
     storagePool The storage pool in the protection domain.
     system The name of the storage system.
    core.v1.ScaleIOVolumeSource,core.v1.StorageOSVolumeSource
     volumeName The volume's name in the storage system.
    core.v1.StorageOSVolumeSource
     volumeNamespace The volume's namespace in StorageOS. Default: the pod's namespace.
    core.v1.VsphereVirtualDiskVolumeSource
     storagePolicyID The ID of the storage policy.
     storagePolicyName The name of the storage policy.
     volumePath The path of the VMDK file.
    """
}
