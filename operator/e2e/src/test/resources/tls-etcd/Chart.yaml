apiVersion: v2
name: tls-etcd
description: Stock etcd with flags and mutual TLS, laid out as Kamaji's is. Root has a certificate and no password.
version: 0.1.0
