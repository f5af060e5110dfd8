/**
 * What a server needs for any call: who calls ({@link io.lodestone.ports.call.Caller}), the memory
 * that calls share ({@link io.lodestone.ports.call.MemoryLimiter}), and the one place where
 * failures become gRPC statuses ({@link io.lodestone.ports.call.CallStatus}). Nothing here blocks,
 * since calls arrive on the event loops.
 */
@NullMarked
package io.lodestone.ports.call;

import org.jspecify.annotations.NullMarked;
