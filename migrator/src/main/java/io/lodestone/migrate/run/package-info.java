/**
 * What all steps of a run share: its connections, its journal and its status. {@link
 * TransferMethod} is the interface between the state machine and the methods.
 */
@NullMarked
package io.lodestone.migrate.run;

import org.jspecify.annotations.NullMarked;
