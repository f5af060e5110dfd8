/** The controller of {@code EtcdReplica}. */
package io.lodestone.operator.replica;
