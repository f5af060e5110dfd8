/**
 * Reads keys for pages: from the running cluster, or from its backup at a {@link
 * io.lodestone.console.keys.Moment}. Start at {@link io.lodestone.console.keys.KeyReader}. Runs on
 * the threads of requests, except for passes over a backup and the preparation of trees. A value
 * reaches a page only through {@link io.lodestone.console.keys.ValueFormatter}, which masks
 * Secrets.
 */
package io.lodestone.console.keys;
