#!/bin/bash
# Keeps the settings of a shop in the store: with keelsonctl for keys, and curl for probes. KEELSONCTL_ENDPOINTS is the
# address of the store. With KEELSONCTL=etcdctl, the script uses etcd's program.
set -euo pipefail
export KEELSONCTL_ENDPOINTS=${KEELSONCTL_ENDPOINTS:-127.0.0.1:2379}
export ETCDCTL_ENDPOINTS=$KEELSONCTL_ENDPOINTS
store=${KEELSONCTL:-keelsonctl}
prefix=/example/shell
"$store" del "$prefix/" --prefix >/dev/null

echo "# Write two keys, and read all keys with their prefix."
"$store" put $prefix/currency EUR
"$store" put $prefix/items-per-page 24
"$store" get $prefix/ --prefix

echo "# Change one of them, but only if no other client has changed it."
"$store" txn <<TRANSACTION
value("$prefix/currency") = "EUR"

put $prefix/currency CHF

get $prefix/currency

TRANSACTION

echo "# Read the old value, by its revision."
revision=$("$store" get $prefix/currency -w json | sed 's/.*"mod_revision":\([0-9]*\).*/\1/')
"$store" get $prefix/currency --rev $((revision - 1)) --print-value-only

echo "# Watch the key from that revision on, until there is an event."
exec 3< <(exec "$store" watch $prefix/currency --rev "$revision")
watch=$!
head -n 3 <&3
kill $watch

echo "# This key is deleted when its lease ends."
lease=$("$store" lease grant 60 | awk '{print $2}')
"$store" put $prefix/visitor 17 --lease "$lease"
"$store" lease revoke "$lease" >/dev/null
echo "visitors: $("$store" get $prefix/visitor --count-only -w fields | awk '/Count/ {print $3}')"

echo "# Probes and metrics are on the same port, with plain HTTP."
curl -sS "http://$KEELSONCTL_ENDPOINTS/health"
echo
curl -sS "http://$KEELSONCTL_ENDPOINTS/readyz?verbose"
curl -sS "http://$KEELSONCTL_ENDPOINTS/metrics" | grep '^etcd_server_has_leader'
