/**
 * Certificates, keys and lists of revoked certificates, always as in their files: {@link
 * io.lodestone.tls.ReloadingKeyManager} and {@link io.lodestone.tls.ReloadingTrustManager} work in
 * any TLS context, and read a file again once it has changed. {@link
 * io.lodestone.tls.ReloadingSecret} does the same for a password or a token.
 */
package io.lodestone.tls;
