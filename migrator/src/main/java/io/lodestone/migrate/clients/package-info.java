/** Acts on a cluster's clients: runs the user's commands, and holds and switches proxies. */
@NullMarked
package io.lodestone.migrate.clients;

import org.jspecify.annotations.NullMarked;
