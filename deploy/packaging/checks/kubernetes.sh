# shellcheck shell=bash disable=SC2154
# Starts Kubernetes on one machine: the control plane, containerd, a kubelet, kube-proxy and CoreDNS.

PATH=$target/tools/kubernetes/bin:$PATH
machine=192.0.2.1
pod_range=192.0.2.0/24
export KUBECONFIG=$work/kubeconfig

start_network() {
  ip link add cni0 up type bridge
  ip address add $machine/24 dev cni0
  ip route add default dev cni0
  printf 'nameserver %s\nsearch cluster.local\noptions ndots:5\n' $machine >/etc/resolv.conf
  mkdir "$work/cni"
  cat >"$work/cni/pods.conflist" <<JSON
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "cni0", "isDefaultGateway": true,
  "hairpinMode": true, "ipam": {"type": "host-local", "subnet": "$pod_range"}}]}
JSON
}

# No registry can be reached, so the container that holds a pod's namespaces is Flotilla's image with another command.
import_images() {
  mkdir "$work/oci"
  tar -xf "$target/flotilla-image.tar" -C "$work/oci"
  rm "$work/oci/manifest.json"
  logged umoci config --image "$work/oci:$version" --clear config.cmd --clear config.volume \
    --config.entrypoint={bash,-c,'trap exit TERM; tail -f /dev/null & wait'}
  sed -i "s|docker.io/library/flotilla:$version|localhost/pause:1|" "$work/oci/index.json"
  logged ctr -n k8s.io images import <(tar -c -C "$work/oci" .)
  logged ctr -n k8s.io images import "$target/flotilla-image.tar"
}

start_containerd() {
  cat >"$work/containerd.toml" <<TOML
version = 2
root = "$work/containerd"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
restrict_oom_score_adj = true
disable_apparmor = true
cni = {bin_dir = "$target/tools/containernetworking-plugins/usr/lib/cni", conf_dir = "$work/cni"}
TOML
  daemon containerd --config "$work/containerd.toml"
  await ctr version
  import_images
}

start_control_plane() {
  local token
  token=$(openssl rand -hex 16)
  echo "$token,admin,admin,system:masters" >"$work/tokens"
  logged openssl genrsa -out "$work/accounts.key" 2048
  cat >"$KUBECONFIG" <<YAML
apiVersion: v1
kind: Config
clusters: [{name: local, cluster: {server: "https://$machine:6443", certificate-authority: $work/apiserver.crt}}]
users: [{name: admin, user: {token: "$token"}}]
contexts: [{name: local, context: {cluster: local, user: admin}}]
current-context: local
YAML
  daemon etcd --data-dir "$work/etcd"
  daemon kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address $machine --advertise-address $machine \
    --cert-dir "$work" --token-auth-file "$work/tokens" --authorization-mode RBAC --service-cluster-ip-range 198.51.100.0/24 \
    --service-account-issuer local --service-account-{,signing-}key-file="$work/accounts.key" \
    --kubelet-preferred-address-types InternalIP
  await kubectl get --raw /readyz
  daemon kube-controller-manager --kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false \
    --root-ca-file "$work/apiserver.crt" --node-monitor-grace-period 5m
  daemon kube-scheduler --kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false
}

start_kubelet() {
  cat >"$work/kubelet.yaml" <<YAML
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: $machine
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
clusterDNS: [$machine]
clusterDomain: cluster.local
resolvConf: ""
protectKernelDefaults: true
oomScoreAdj: 0
maxOpenFiles: 10000
failSwapOn: false
evictionHard: {memory.available: 1Mi}
imageGCHighThresholdPercent: 100
YAML
  daemon kubelet --config "$work/kubelet.yaml" --kubeconfig "$KUBECONFIG" --root-dir "$work/kubelet" --node-ip $machine
  daemon kube-proxy --kubeconfig "$KUBECONFIG" --cluster-cidr $pod_range --masquerade-all --oom-score-adj 0 \
    --conntrack-{max-per-core,tcp-timeout-established,tcp-timeout-close-wait}=0
  await kubectl wait --for=condition=Ready node/machine-1 --timeout 0
}

# The times of caching are those that kubeadm sets. No server is upstream, so other names do not exist.
start_dns() {
  cat >"$work/Corefile" <<TEXT
cluster.local {
  bind $machine
  kubernetes {
    kubeconfig $KUBECONFIG local
    ttl 30
  }
  cache 30
}
. {
  bind $machine
  template ANY ANY {
    rcode NXDOMAIN
  }
}
TEXT
  daemon coredns -conf "$work/Corefile"
}

# Usage: add_volumes COUNT. Unlike a hostPath, a local volume obeys fsGroup.
add_volumes() {
  local n
  for ((n = 1; n <= $1; n++)); do
    mkdir -p "$work/volumes/$n"
    logged kubectl create -f - <<YAML
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$n}
spec:
  capacity: {storage: 100Gi}
  accessModes: [ReadWriteOnce]
  local: {path: $work/volumes/$n}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
YAML
  done
}

start_network
start_containerd
start_control_plane
start_dns
start_kubelet
