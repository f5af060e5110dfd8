/**
 * Lists keys as a tree, in which a slash ends the name of a folder. Start at {@link
 * io.lodestone.client.tree.KeyTree}. Runs on the caller's thread.
 */
package io.lodestone.client.tree;
