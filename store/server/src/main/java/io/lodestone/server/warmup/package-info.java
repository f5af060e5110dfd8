/**
 * Makes the JVM compile the code of common requests while a new store is idle.
 *
 * <p>A young JVM spends half of its time compiling: 3 CPU-seconds for the first 5,000 puts, and
 * about 40 for each member of a cluster. Neither the first compiler alone nor JDK 25's AOT cache
 * brings it above half of etcd's rate; a warm-up of 10 s does. {@code -XX:PerMethodTrapLimit=0}
 * cost a warm store 15 to 20 %. The warm-up is skipped with less than 1 GiB of free disk, if the
 * path is too long for a socket, and in embedded stores.
 */
package io.lodestone.server.warmup;
