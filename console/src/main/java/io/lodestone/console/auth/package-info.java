/**
 * Finds out who uses the console: by a one-time link, a password, or OpenID Connect. Each way ends
 * with an {@link io.lodestone.console.auth.Identity}, for which {@link
 * io.lodestone.console.auth.Sessions} opens a session. Everything is in memory, and thread-safe.
 */
package io.lodestone.console.auth;
