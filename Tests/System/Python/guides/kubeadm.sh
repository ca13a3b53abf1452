# shellcheck shell=bash
# A kubeadm control plane for the machines of machine.py. kubeadm writes its real certificates and static pods. These machines have no
# container runtime, so a loop takes the kubelet's place, and runs the pods' programs as plain processes.

# run_static_pod PROGRAM keeps a program running for as long as its manifest exists.
run_static_pod() {
  local manifest=/etc/kubernetes/manifests/$1.yaml flags process
  while true; do
    until [ -e "$manifest" ]; do sleep 0.1; done

    # The tests' etcd is older than kubeadm's, and lacks two of its flags.
    mapfile -t flags < <(sed -n '/feature-gates\|watch-progress/d; s/^    - --/--/p' "$manifest")
    "$1" "${flags[@]}" >>"/run/$1.log" 2>&1 &
    process=$!
    while [ -e "$manifest" ] && kill -0 $process; do sleep 0.1; done

    kill $process
    wait $process
  done
}

# kubeadm_phases CONFIGURATION PHASE... runs phases of `kubeadm init`. With a version, kubeadm does not look for the newest one.
kubeadm_phases() {
  local phase
  printf '%s\n' "$(cat "$1")" "kubernetesVersion: $(kubeadm version -o short)" 'encryptionAlgorithm: ECDSA-P256' >/run/kubeadm.yaml
  for phase in "${@:2}"; do
    # shellcheck disable=SC2086
    kubeadm init phase $phase --config /run/kubeadm.yaml || return
  done
}

has_api() { kubectl --kubeconfig /etc/kubernetes/super-admin.conf get --raw /readyz; }

# Stands for `kubeadm init --config FILE`.
kubeadm_init() {
  kubeadm_phases "$2" 'certs all' 'kubeconfig all' 'control-plane apiserver' || return
  (run_static_pod kube-apiserver >/dev/null 2>&1 &)
  eventually has_api && kubeadm_phases "$2" 'upload-config kubeadm'
}

# Starts the etcd of kubeadm's default configuration.
start_local_etcd() {
  printf '%s\n' 'apiVersion: kubeadm.k8s.io/v1beta4' 'kind: ClusterConfiguration' >/run/default.yaml
  kubeadm_phases /run/default.yaml 'certs all' 'etcd local' || return
  (run_static_pod etcd >/dev/null 2>&1 &)
  eventually curl -sf http://127.0.0.1:2381/health
}

# Starts a cluster with kubeadm's own etcd and the namespace "shop", and gives kubectl the administrator's kubeconfig.
start_kubeadm_cluster() {
  start_local_etcd &&
    kubeadm_init --config /run/default.yaml &&
    install -D -m 600 /etc/kubernetes/admin.conf ~/.kube/config &&
    kubectl create namespace shop
}
