/**
 * What the client adds to gRPC: a channel that reconnects without backoff, and decoding of large
 * snapshot and watch responses in little memory. Public for this module only.
 */
@NullMarked
package io.lodestone.client.transport;

import org.jspecify.annotations.NullMarked;
