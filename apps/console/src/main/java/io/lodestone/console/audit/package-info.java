/** The audit log: who has changed what through the console, and from which revision. */
package io.lodestone.console.audit;
