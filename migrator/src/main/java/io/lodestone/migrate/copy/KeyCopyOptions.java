package io.lodestone.migrate.copy;

import com.google.protobuf.ByteString;
import io.lodestone.client.ClientOptions;
import java.time.Duration;
import java.util.Optional;

/**
 * The options of a {@link KeyCopy}. Immutable.
 *
 * @param checkpointKey the key of the destination that stores the copy's progress; empty for a key
 *     made of the source's cluster id and prefix
 * @param maxTxnOps how many operations a transaction may have at the destination
 * @param leases whether copied keys get leases, which live as long as those of the source
 * @param once whether to end as soon as both sides are equal, and not to follow further changes
 * @param deleteExtra whether a first run may delete or overwrite the keys that the destination has
 *     below its prefix; otherwise it refuses
 * @param timeout how long the destination may be unavailable
 */
public record KeyCopyOptions(
    ClientOptions source,
    ClientOptions destination,
    KeyMapping mapping,
    Optional<ByteString> checkpointKey,
    int maxTxnOps,
    boolean leases,
    boolean once,
    boolean deleteExtra,
    Duration timeout) {}
