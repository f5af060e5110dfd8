/** Makes the JVM compile the code of common requests while a new store is idle. */
package io.lodestone.server.warmup;
