apiVersion: v2
name: lodestone
description: Backups, restores, replicas and migrations of etcd as Kubernetes resources, and an etcd-compatible store.
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.29.0-0"
keywords: [etcd, backup, restore, migration]
