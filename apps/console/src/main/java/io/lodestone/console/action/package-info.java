/**
 * Everything that the console changes. An {@link io.lodestone.console.action.Action} first tells
 * what it will cost. {@link io.lodestone.console.action.Jobs} then records it in the audit log, and
 * runs it on a thread of its own. {@link io.lodestone.console.action.Actions} lists all of them.
 *
 * <p>Each action is safe to break off, and to repeat.
 */
package io.lodestone.console.action;
