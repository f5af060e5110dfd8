/**
 * The commands that read and write keys: {@code get}, {@code put}, {@code del}, {@code txn}, {@code
 * watch} and {@code make-mirror}.
 */
package io.lodestone.ctl.keys;
