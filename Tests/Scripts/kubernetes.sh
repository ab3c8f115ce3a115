#!/usr/bin/env bash
# Applies Samples/Kubernetes to a real API server on loopback, with strict validation and the "restricted" security standard. No pod runs.
#
#   Tests/Scripts/kubernetes.sh FOLDER      with etcd, kube-apiserver and kubectl (conda-forge: etcd kubernetes-server kubernetes-client)
set -euo pipefail
[ $# = 1 ] || { sed -n '2,/^set /s/^# \{0,1\}//p' "${BASH_SOURCE[0]}" >&2; exit 1; }
programs=$(cd "$1" && pwd)
samples=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../Samples/Kubernetes" && pwd)
scratch=$(mktemp -d)
pids=()
trap 'kill -9 ${pids[@]+"${pids[@]}"} 2>/dev/null; wait 2>/dev/null; rm -rf "$scratch"' EXIT
cd "$scratch"

openssl genrsa -out accounts.key 2048 2>/dev/null
token=$(openssl rand -hex 16)
echo "$token,admin,admin,system:masters" >tokens.csv
"$programs/etcd" --data-dir etcd --listen-client-urls http://127.0.0.1:23790 --advertise-client-urls http://127.0.0.1:23790 \
  --listen-peer-urls http://127.0.0.1:23800 >etcd.log 2>&1 &
pids+=($!)
"$programs/kube-apiserver" --etcd-servers http://127.0.0.1:23790 --cert-dir certificates --bind-address 127.0.0.1 --secure-port 23443 \
  --advertise-address 192.0.2.1 --endpoint-reconciler-type none --service-cluster-ip-range 10.96.0.0/24 --token-auth-file tokens.csv \
  --service-account-key-file accounts.key --service-account-signing-key-file accounts.key --service-account-issuer https://127.0.0.1 \
  >server.log 2>&1 &
pids+=($!)

kubectl() {
  "$programs/kubectl" --kubeconfig /dev/null --cache-dir cache --server https://127.0.0.1:23443 --token "$token" \
    --certificate-authority certificates/apiserver.crt "$@"
}
for _ in $(seq 120); do kubectl get --raw /readyz >/dev/null 2>&1 && break || sleep 1; done
kubectl version || { tail server.log; exit 1; }
kubectl create namespace samples
kubectl label namespace samples pod-security.kubernetes.io/warn=restricted
kubectl apply --namespace samples --validate=strict --warnings-as-errors -f "$samples"
