/**
 * Test support, which the program does not contain: disks that fill up or lose writes, networks
 * that fail, clocks that are wrong, certificates, and a Kubernetes control plane. etcd and S3
 * servers are in {@code io.lodestone.sandbox}.
 */
package io.lodestone.testkit;
