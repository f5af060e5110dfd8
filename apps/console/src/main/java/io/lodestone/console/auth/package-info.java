/**
 * Finds out who uses the console: by a one-time link, a password, or OpenID Connect. Each way ends
 * with an {@link io.lodestone.console.auth.ConsoleUser}, for which {@link
 * io.lodestone.console.auth.LoginSessions} opens a session. Everything is in memory, and
 * thread-safe.
 */
package io.lodestone.console.auth;
