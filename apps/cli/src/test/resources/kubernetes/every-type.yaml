# One object of each type that an API server does not create by itself. The test adds the metadata, and takes the first
# of its API versions that the server has.
apiVersion: v1
kind: Pod
spec:
  terminationGracePeriodSeconds: 0
  automountServiceAccountToken: false
  securityContext: {runAsUser: 0, supplementalGroups: [0, 2147483647]}
  tolerations: [{key: a, operator: Exists, effect: NoExecute, tolerationSeconds: -1}]
  volumes:
  - {name: scratch, emptyDir: {}}
  - {name: settings, configMap: {name: web, optional: false}}
  - {name: about, downwardAPI: {items: [{path: cpu, resourceFieldRef: {containerName: web, resource: limits.cpu}}]}}
  containers:
  - name: web
    image: web:1
    args: ["", "no", "1e3", "- a"]
    env: [{name: EMPTY, value: ""}, {name: PASSWORD, valueFrom: {secretKeyRef: {name: web, key: password}}}]
    ports: [{name: http, containerPort: 8080}]
    resources: {limits: {cpu: 0.5, memory: 1.5Gi}, requests: {cpu: 100m, memory: 1e6}}
    livenessProbe: {httpGet: {port: http}}
    readinessProbe: {tcpSocket: {port: 8080}}
    lifecycle: {preStop: {exec: {command: [sleep, "1"]}}}
---
apiVersion: v1
kind: ConfigMap
data: {empty: "", "on": "yes", lines: "a\n  b\n\n", tab: "a\tb", html: "<a & b>", text: "ключ 🔑", file10: a, file9: b}
binaryData: {bytes: AP8=}
---
apiVersion: v1
kind: Secret
stringData: {password: hunter2, empty: ""}
---
apiVersion: v1
kind: Service
spec: {type: NodePort, selector: {app: web}, ports: [{port: 80, targetPort: http}]}
---
apiVersion: v1
kind: Endpoints
subsets: [{addresses: [{ip: 192.0.2.1}], ports: [{port: 80}]}]
---
apiVersion: v1
kind: Event
involvedObject: {kind: Pod, namespace: shop, name: web}
message: Started
count: 2
source: {component: kubelet}
firstTimestamp: "2026-01-01T00:00:00Z"
---
apiVersion: v1
kind: LimitRange
spec: {limits: [{type: Container, max: {cpu: 2}}]}
---
apiVersion: v1
kind: Node
spec: {taints: [{key: a, effect: NoSchedule}]}
status: {capacity: {cpu: 2, memory: 4Gi}}
---
apiVersion: v1
kind: PersistentVolume
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], csi: {driver: web, volumeHandle: a}}
---
apiVersion: v1
kind: PersistentVolumeClaim
spec: {accessModes: [ReadWriteOnce], storageClassName: "", resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: PodTemplate
template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "web:1"}]}}
---
apiVersion: v1
kind: ReplicationController
spec:
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "web:1"}]}}
---
apiVersion: v1
kind: ResourceQuota
spec: {hard: {count/things.unused.example.com: 1k}}
---
apiVersion: v1
kind: ServiceAccount
imagePullSecrets: [{name: web}]
---
apiVersion: apps/v1
kind: ControllerRevision
revision: 5000000000
data: {spec: {ratio: 0.25, list: [1, null, {}]}}
---
apiVersion: apps/v1
kind: DaemonSet
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "web:1"}]}}
---
apiVersion: apps/v1
kind: Deployment
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "web:1"}]}}
  replicas: 0
  strategy: {rollingUpdate: {maxSurge: 50%, maxUnavailable: 0}}
---
apiVersion: apps/v1
kind: ReplicaSet
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "web:1"}]}}
---
apiVersion: apps/v1
kind: StatefulSet
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "web:1"}]}}
  serviceName: web
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
---
apiVersion: autoscaling/v2 autoscaling/v2beta2
kind: HorizontalPodAutoscaler
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  maxReplicas: 5
  behavior: {scaleDown: {policies: [{type: Pods, value: 1, periodSeconds: 60}]}}
  metrics:
  - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 60}}}
  - {type: Resource, resource: {name: memory, target: {type: AverageValue, averageValue: 1Gi}}}
  - {type: Pods, pods: {metric: {name: requests}, target: {type: AverageValue, averageValue: 1k}}}
  - {type: Object, object: {describedObject: {kind: Service, name: web}, metric: {name: hits}, target: {type: AverageValue, averageValue: 2}}}
  - {type: External, external: {metric: {name: queue, selector: {matchLabels: {a: b}}}, target: {type: Value, value: 30}}}
---
apiVersion: batch/v1
kind: Job
spec:
  template: {spec: {restartPolicy: Never, containers: [{name: run, image: "run:1"}]}}
---
apiVersion: batch/v1 batch/v1beta1
kind: CronJob
spec:
  schedule: "*/5 * * * *"
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: run, image: "run:1"}]}}}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
webhooks:
- name: check.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  clientConfig: {service: {namespace: shop, name: absent}}
  rules: [{apiGroups: [unused.example.com], apiVersions: ["*"], operations: [CREATE], resources: [things]}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
webhooks:
- name: check.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  clientConfig: {service: {namespace: shop, name: absent}}
  rules: [{apiGroups: [unused.example.com], apiVersions: ["*"], operations: [CREATE], resources: [things]}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
spec:
  matchConstraints: {resourceRules: [{apiGroups: [unused.example.com], apiVersions: [v1], operations: [CREATE], resources: [things]}]}
  validations: [{expression: "object.spec.size <= 5"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
spec: {policyName: web, validationActions: [Deny]}
---
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
spec:
  signerName: example.com/web
  usages: [client auth]
  request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlHTk1FRUNBUUF3RGpFTU1Bb0dBMVVFQXd3RGQyVmlNQ293QlFZREsyVndBeUVBQ0ZZeDVHYm4yUi9FUi82RApZMTVUQXNneXl2dXd6VWp3OG1DdlNJK1FUSXVnQURBRkJnTXJaWEFEUVFEdTB4UjZaZlBydmVaZThPTnQrdGxzClJZOTliMnVqbm1lckxNZXhGd3pvcEh5ckJaeDF5d1BnVnRNWXE3UENKUUpNZzNVUE16MDZsNllhdG9LeFhYNEgKLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==
---
apiVersion: coordination.k8s.io/v1
kind: Lease
spec: {holderIdentity: "", renewTime: "2026-01-01T00:00:00.120000Z"}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
addressType: IPv4
endpoints: [{addresses: [192.0.2.1], nodeName: web, zone: a, conditions: {ready: false}}]
---
apiVersion: discovery.k8s.io/v1beta1
kind: EndpointSlice
addressType: IPv4
endpoints: []
---
apiVersion: networking.k8s.io/v1
kind: Ingress
spec:
  defaultBackend: {service: {name: web, port: {name: http}}}
  rules: [{host: "*.example.com", http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
spec: {controller: example.com/web}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
spec: {podSelector: {}, ingress: [{}, {ports: [{port: 80}]}]}
---
apiVersion: networking.k8s.io/v1
kind: ServiceCIDR
spec: {cidrs: [10.0.1.0/24]}
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
handler: web
overhead: {podFixed: {cpu: 250m}}
---
apiVersion: policy/v1 policy/v1beta1
kind: PodDisruptionBudget
spec: {minAvailable: 50%, selector: {}}
---
apiVersion: policy/v1beta1
kind: PodSecurityPolicy
spec: {seLinux: {rule: RunAsAny}, runAsUser: {rule: RunAsAny}, supplementalGroups: {rule: RunAsAny}, fsGroup: {rule: RunAsAny}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
rules: []
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
rules: [{apiGroups: [""], resources: [pods/log], verbs: ["*"]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: web}
subjects: [{kind: ServiceAccount, name: web, namespace: shop}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: web}
subjects: [{kind: ServiceAccount, name: web, namespace: shop}]
---
apiVersion: resource.k8s.io/v1
kind: DeviceClass
spec: {config: [{opaque: {driver: example.com, parameters: {mode: fast}}}]}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: web, count: 2, allocationMode: ExactCount}}]}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
spec: {spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: web, count: 2, allocationMode: ExactCount}}]}}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
spec:
  driver: example.com
  nodeName: web
  pool: {name: web, generation: 0, resourceSliceCount: 1}
  devices: [{name: gpu, attributes: {fast: {bool: false}, cores: {int: 0}}, capacity: {memory: {value: 8Gi}}}]
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
value: -10
---
apiVersion: storage.k8s.io/v1
kind: CSIDriver
spec: {attachRequired: false}
---
apiVersion: storage.k8s.io/v1
kind: CSINode
spec: {drivers: [{name: web, nodeID: web}]}
---
apiVersion: storage.k8s.io/v1 storage.k8s.io/v1beta1
kind: CSIStorageCapacity
storageClassName: web
capacity: 1Ti
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
provisioner: example.com/web
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttachment
spec: {attacher: web, nodeName: web, source: {persistentVolumeName: web}}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
driverName: web
parameters: {iops: "500"}
---
apiVersion: example.com/v1beta1
kind: Widget
spec: {size: 3, legacy: old, free: {small: 0.00001, large: 12345678.5, long: 9007199254740993, none: null, nested: [[1, 2], []]}}
---
apiVersion: example.com/v1
kind: Gadget
spec: {size: 1}
