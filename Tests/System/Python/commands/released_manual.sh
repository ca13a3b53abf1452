# shellcheck shell=bash disable=SC2154
# The start of every scene of released_manual.txt: its machine, and the functions that prepare it.

# Only the first process of a new namespace may change the mounts and the network.
[ $$ = 1 ] || exit 1
set -e
mount -t tmpfs tmpfs /run
mount -t tmpfs tmpfs /var/lib
mkdir /run/etc /run/overlay /run/bin
mount -t overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/overlay overlay /etc
rm -rf /etc/keelson /etc/default/keelson /etc/kubernetes /etc/hosts /etc/resolv.conf

# The manual's names and addresses all lead to loopback.
ip link set lo up
for host in 1 2 3 4 5 9; do ip address add "10.0.0.$host/32" dev lo; done
echo 'nameserver 127.0.0.1' >/etc/resolv.conf
cat >/etc/hosts <<END
127.0.0.1 localhost MEMBER keelson-kube.store.svc keelson-0.keelson-headless.store.svc.cluster.local
127.0.0.2 old
127.0.0.3 new
END
export OLD=old:2379 SOURCE=old:2379 STORE=old:2379 NEW=new:2379 COPY=new:2379 OTHER=new:2379

# There is no systemd, so its commands are only recorded.
printf '#!/bin/sh\necho "$@" >>/run/systemctl.log\n' >/run/bin/systemctl
chmod +x /run/bin/systemctl
PATH=/run/bin:$PATH
set +e

# Ends the scene if the command does not succeed in time, because later steps would wait too.
eventually() {
  local deadline=$((SECONDS + 60))
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || { "$@"; tail -n 3 ./*.log; exit 1; }
    sleep 0.1
  done
}

# prints PATTERN COMMAND...
prints() { "${@:2}" 2>&1 | grep -E "$1"; }

# Runs a command on a terminal, and confirms its prompt.
confirming() { script --quiet --return --command "$*" /dev/null <<<y; }

# Ends the step that runs in the background, as systemd would.
stop() {
  kill "$running"
  wait "$running"
  echo $? >"$output.code"
}

# launch NAME [FLAG...] starts a member, whose data directory is NAME unless a flag names another.
launch() {
  keelson --data-dir "$1" --unsafe-no-fsync --listen-client-urls http://localhost:2379 --allow-unauthenticated-etcd "${@:2}" >"$1.log" 2>&1 &
  echo $! >"$1.pid"
}

ready() { eventually grep -q 'ready to serve client requests' "$1.log"; }

member() { launch "$@" && ready "$1"; }

halt() {
  kill "$(cat "$1.pid")"
  wait "$(cat "$1.pid")" || :
}

# member_at NAME HOST [FLAG...]
member_at() { member "$1" --listen-client-urls "http://$2:2379" --listen-peer-urls "http://$2:2380" "${@:3}"; }

# Starts a member with the Kubernetes API at the default ports, and points kubectl at it.
kube() {
  member data --listen-kube-urls https://127.0.0.1:6443 "$@" &&
    export KUBECONFIG=$PWD/data/kube/admin.kubeconfig &&
    eventually kubectl get serviceaccount default
}

# real_etcd NAME HOST [FLAG...]
real_etcd() {
  etcd --data-dir "$1" --unsafe-no-fsync --listen-client-urls "http://$2:2379" --advertise-client-urls "http://$2:2379" \
    --listen-peer-urls "http://$2:2380" --heartbeat-interval 20 --election-timeout 100 "${@:3}" >"$1.log" 2>&1 &
  echo $! >"$1.pid"
  ready "$1"
}

# machine NAME starts a member with the settings that `cluster bootstrap --dir new --install /etc/keelson` wrote for it.
# On loopback, a connection comes from the address that it goes to, which the peer's certificate does not have.
machine() {
  # shellcheck disable=SC2016
  unshare --mount bash -c 'mkdir -p /etc/keelson && mount --bind "new/$0" /etc/keelson && set -a && . /etc/keelson/keelson.env &&
    exec keelson --data-dir "$0.data" --unsafe-no-fsync --peer-skip-client-san-verification' "$@" >"$1.log" 2>&1 &
  echo $! >"$1.pid"
}

id_of() { keelsonctl member list | grep -E "$1" | cut -d, -f1; }

revision() { keelsonctl endpoint status -w fields | sed -n 's/^"Revision" : //p'; }

# Starts MinIO with the bucket "backups".
s3() {
  export AWS_ACCESS_KEY_ID=keelson AWS_SECRET_ACCESS_KEY=keelson-secret AWS_ENDPOINT_URL=http://127.0.0.1:9000 AWS_REGION=us-east-1
  mkdir -p s3/backups
  MINIO_ROOT_USER=$AWS_ACCESS_KEY_ID MINIO_ROOT_PASSWORD=$AWS_SECRET_ACCESS_KEY MINIO_UPDATE=off MINIO_BROWSER=off \
    "$PEERS/minio/bin/minio" server --address 127.0.0.1:9000 s3 >s3.log 2>&1 &
  eventually curl -sf "$AWS_ENDPOINT_URL/minio/health/cluster"
}

# Waits until the backup target has the store's current revision.
archived() {
  local wanted
  wanted=$(revision)
  eventually keelsonctl backup export --to-revision "$wanted" "$TMPDIR/archived.db" && rm "$TMPDIR/archived.db"
}

encryption_config() {
  cat <<END
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources: [{resources: [secrets], providers: [{secretbox: {keys: [{name: key1, secret: "$(openssl rand -base64 32)"}]}}]}]
END
}

# The files that the manual asks its reader to save.

shop_yaml() {
  cat <<'END'
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {theme: light}
---
apiVersion: v1
kind: Service
metadata: {name: front}
spec:
  type: NodePort
  ports: [{port: 80, nodePort: 30080}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: migrate
  annotations: {keelson.dev/replace: "true"}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: migrate, image: "shop:1"}]
END
}

flux_repository() {
  mkdir -p repo/apps/shop repo/clusters/production
  cat >repo/apps/shop/job.yaml <<'END'
apiVersion: batch/v1
kind: Job
metadata: {name: migrate}
spec:
  backoffLimit: ${RETRIES}
  template:
    spec:
      restartPolicy: Always
      containers: [{name: migrate, image: "shop:${VERSION}"}]
END
  cat >repo/clusters/production/shop.yaml <<'END'
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: shop, namespace: flux-system}
spec:
  interval: 10m
  prune: true
  sourceRef: {kind: GitRepository, name: flux-system}
  path: ./apps/shop
  targetNamespace: shop
  postBuild:
    substitute: {VERSION: "2"}
    substituteFrom: [{kind: ConfigMap, name: settings}]
END
}

apiserver_manifest() {
  cat <<'END'
apiVersion: v1
kind: Pod
metadata: {name: kube-apiserver, namespace: kube-system}
spec:
  containers:
  - name: kube-apiserver
    image: registry.k8s.io/kube-apiserver:v1.36.0
    command: [kube-apiserver, "--authorization-mode=Node,RBAC", --secure-port=6443, --service-cluster-ip-range=10.96.0.0/12]
END
}
