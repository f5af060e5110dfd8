/**
 * Runs restores and migrations as Jobs, which go on while the operator is away. The two sides talk
 * through annotations of the Job: the operator writes the task, and the worker in the pod its
 * report. Neither holds a secret. Only the operator writes the status of a resource.
 */
package io.lodestone.operator.job;
