package io.lodestone.api;

/**
 * Identifies what a caller can change or run to get past a failure. Each module has an enum of its
 * remedies. A front end turns them into its own terms: a flag, a command, a field of a resource.
 */
public interface Remedy {}
