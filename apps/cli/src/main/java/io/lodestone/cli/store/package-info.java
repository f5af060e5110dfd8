/** {@code lodestone store}, which has etcd's flags and logs as etcd does. */
package io.lodestone.cli.store;
