/**
 * The controller of {@code EtcdMigration}, and the worker that its Job runs. The worker reads the
 * steps from the resource and moves the clients itself, so writers never wait for the operator.
 */
package io.lodestone.operator.migration;
