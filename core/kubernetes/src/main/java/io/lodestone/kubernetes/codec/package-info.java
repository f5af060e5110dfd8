/**
 * Converts between the values that kube-apiserver stores in etcd and the JSON that it serves. Start
 * at {@link io.lodestone.kubernetes.codec.StorageCodec}. Knows nothing of keys' layout or backups.
 */
package io.lodestone.kubernetes.codec;
