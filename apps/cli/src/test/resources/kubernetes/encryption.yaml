apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers:
  - aescbc: {keys: [{name: key1, secret: c2VjcmV0cyBzZWNyZXRzIHNlY3JldHMgc2VjcmV0cyA=}]}
- resources: [serviceaccounts]
  providers:
  - aescbc: {keys: [{name: key2, secret: c2VydmljZWFjY291bnRzIHNlcnZpY2VhY2NvdW50cyA=}]}
- resources: [configmaps]
  providers:
  - aesgcm: {keys: [{name: key1, secret: Y29uZmlnbWFwcyBjb25maWdtYXBzIGNvbmZpZ21hcHM=}]}
- resources: [podtemplates]
  providers:
  - secretbox: {keys: [{name: key1, secret: cG9kdGVtcGxhdGVzIHBvZHRlbXBsYXRlcyBwb2R0ZW0=}]}
