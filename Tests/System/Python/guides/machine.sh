# shellcheck shell=bash
# Sets up the machine of machine.py that $1 names, and defines the functions that the tests of the guides use.

# Only the first process of a new namespace may change the mounts and the network.
[ $$ = 1 ] || exit 1
set -e
mount -t tmpfs tmpfs /run
mkdir /run/shared /run/keelson-programs
mount --bind "$SHARED" /run/shared
mount --bind "$PROGRAMS" /run/keelson-programs
mount --bind -o ro "$CHECKOUT" "$CHECKOUT"

# Changes to these folders stay on the machine.
for folder in /etc /home /usr/local /usr/share/doc; do
  layer=/run/layers/${folder//\//-}
  mkdir -p "$layer/upper" "$layer/work"
  mount -t overlay -o "lowerdir=$folder,upperdir=$layer/upper,workdir=$layer/work" overlay "$folder"
done
for folder in /var/lib /var/log /var/backups; do
  mount -t tmpfs -o mode=755 tmpfs "$folder"
done
mkdir -p /home/ann
mount --bind /run/shared/home /home/ann
mount --bind /run/shared/mnt /mnt
mkdir -m 1777 /run/tmp
export TMPDIR=/run/tmp
cd /home/ann

hostname "$1"
ip link set lo up
ip link add eth0 up type bridge
ip address add "10.0.0.${1#m}/24" dev eth0
ip route add default dev eth0
rm -rf /etc/keelson /etc/default/keelson /etc/kubernetes /etc/hosts /etc/resolv.conf
echo 'nameserver 127.0.0.1' >/etc/resolv.conf
echo '127.0.0.1 localhost' >/etc/hosts
for number in 1 2 3 4 5; do echo "10.0.0.$number m$number"; done >>/etc/hosts

# What the Debian package installs.
ln -sf /run/keelson-programs/keelson /run/keelson-programs/keelsonctl /usr/local/bin
ln -sf keelsonctl /usr/local/bin/kubectl-keelson
sed -i '/^keelson:/d' /etc/passwd /etc/group
echo 'keelson:x:901:901::/var/lib/keelson:/usr/sbin/nologin' >>/etc/passwd
echo 'keelson:x:901:' >>/etc/group
install -d -o keelson -g keelson -m 700 /var/lib/keelson
install -D -m 640 "$CHECKOUT/deploy/systemd/keelson.env" /etc/keelson/keelson.env
mkdir -p /usr/share/doc/keelson
ln -sfn "$CHECKOUT/examples" "$CHECKOUT/deploy" "$CHECKOUT/charts" /usr/share/doc/keelson
set +e

# Stands for the time that a reader takes between two steps. It runs a command until it succeeds.
eventually() {
  local deadline=$((SECONDS + 90))
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || { "$@"; tail -n 5 /run/*.log; return 1; }
    sleep 0.1
  done
}

# prints PATTERN COMMAND...
prints() { "${@:2}" 2>&1 | grep -E -- "$1"; }

# fails COMMAND...
fails() { ! "$@"; }

# Presses Ctrl-C in the terminal of the last command that keeps running, and waits for its end.
# shellcheck disable=SC2154
interrupt() {
  kill -INT -- "-$terminal"
  eventually fails kill -0 -- "-$terminal"
}

# setting NAME=VALUE... adds settings for the service's next start.
setting() { printf '%s\n' "$@" >>/etc/keelson/keelson.env; }

# Starts the service as the page on installing does, and gives kubectl the administrator's kubeconfig.
start_member() {
  systemctl start keelson &&
    install -D -m 600 /var/lib/keelson/kube/admin.kubeconfig ~/.kube/config &&
    eventually kubectl get serviceaccount default
}

apply_samples() { kubectl keelson apply -f "$CHECKOUT/examples/manifests"; }

# Starts MinIO at 10.0.0.1:9000, with the bucket "backups".
start_s3() {
  mkdir -p /run/s3/backups
  MINIO_ROOT_USER=keelson MINIO_ROOT_PASSWORD=keelson-secret MINIO_UPDATE=off MINIO_BROWSER=off \
    minio server --address :9000 /run/s3 >/run/s3.log 2>&1 &
  eventually curl -sf http://127.0.0.1:9000/minio/health/cluster
}

revision() { keelsonctl endpoint status -w fields 2>/dev/null | sed -n 's/^"Revision" : //p'; }

# Waits until the backup target has the store's current revision.
archived() {
  local wanted
  wanted=$(revision)
  eventually is_archived "$wanted"
}

is_archived() {
  local last
  last=$(keelsonctl backup list | sed -n 's/^Restorable: revisions [0-9]* to \([0-9]*\),.*/\1/p' | sort -n | tail -n 1)
  [ "$last" -ge "$1" ]
}
