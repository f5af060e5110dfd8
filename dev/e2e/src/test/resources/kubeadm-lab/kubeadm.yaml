# Timeouts are long and periodic work is rare, so that three control planes fit on two cores.
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: VERSION
imageRepository: localhost
controlPlaneEndpoint: hub:6443
encryptionAlgorithm: ECDSA-P256
networking:
  serviceSubnet: 198.18.0.0/16
dns:
  disabled: true
etcd:
  local:
    imageTag: lab
    extraArgs:
      - {name: heartbeat-interval, value: "250"}
      - {name: election-timeout, value: "2000"}
apiServer:
  extraArgs:
    - {name: encryption-provider-config, value: /etc/kubernetes/pki/encryption.yaml}
controllerManager: &election
  extraArgs:
    - {name: leader-elect-lease-duration, value: 25s}
    - {name: leader-elect-renew-deadline, value: 20s}
    - {name: leader-elect-retry-period, value: 4s}
scheduler: *election
---
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
# These settings belong to the host's kernel.
conntrack:
  maxPerCore: 0
oomScoreAdj: 0
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
# The host's swap, cgroups and free disk space must not matter.
failSwapOn: false
failCgroupV1: false
cgroupDriver: systemd
localStorageCapacityIsolation: false
imageGCHighThresholdPercent: 100
evictionHard:
  memory.available: 1Mi
