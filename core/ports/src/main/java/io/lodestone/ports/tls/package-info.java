/**
 * TLS of a server's ports, from PEM files. {@link io.lodestone.ports.tls.ServerTls} makes a
 * listener's context of what the flags say. Files are read again when they have changed, at the
 * next handshake, on the event loops, where {@link io.lodestone.ports.tls.ClientTrust} judges
 * certificates too.
 */
@NullMarked
package io.lodestone.ports.tls;

import org.jspecify.annotations.NullMarked;
