/**
 * The operations that change what a repository keeps or reports. The command line, the agent's
 * tasks and the operator all run these. Each is immutable, and its caller closes the repository.
 */
@NullMarked
package io.lodestone.repository.maintenance;

import org.jspecify.annotations.NullMarked;
