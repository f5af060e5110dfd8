/**
 * The ports on which a store, a replica or a proxy serves its clients. Start reading at {@link
 * io.lodestone.ports.Listeners}, which takes gRPC services and HTTP pages and opens all ports.
 * Nothing here knows the engine or Raft.
 */
@NullMarked
package io.lodestone.ports;

import org.jspecify.annotations.NullMarked;
