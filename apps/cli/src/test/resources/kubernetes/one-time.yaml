# Objects that act once, owners that are skipped, and an object whose status is data.
apiVersion: lodestone.io/v1alpha1
kind: EtcdRestore
metadata: {name: undo}
spec: {cluster: etcd, backup: etcd, keys: {prefixes: [/config/], overwrite: true, deleteExtra: true}}
---
apiVersion: lodestone.io/v1alpha1
kind: EtcdMigration
metadata: {name: move}
spec: {source: old, destination: new, cutover: true}
---
apiVersion: velero.io/v1
kind: Backup
metadata: {name: nightly}
status: {phase: Completed}
---
apiVersion: example.com/v1
kind: Ticket
metadata: {name: first}
status: {allocated: id-17}
---
apiVersion: batch/v1
kind: Job
metadata: {name: done}
spec:
  template: {spec: {restartPolicy: Never, containers: [{name: run, image: "run:1"}]}}
---
apiVersion: v1
kind: Pod
metadata: {name: web}
spec: {containers: [{name: web, image: "web:1"}]}
