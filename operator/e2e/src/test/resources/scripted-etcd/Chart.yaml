apiVersion: v2
name: scripted-etcd
description: Stock etcd under a start script that manages members and deletes data, as Bitnami's charts 8 and 12 do.
version: 0.1.0
