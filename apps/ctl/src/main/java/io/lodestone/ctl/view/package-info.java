/**
 * The keys that {@code get}, {@code ls} and completion look at: those of the running cluster, or
 * those of a past moment in a repository. Start at {@link io.lodestone.ctl.view.KeyspaceView}.
 */
package io.lodestone.ctl.view;
