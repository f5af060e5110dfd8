/** Changes the members of one running cluster, one safe step at a time. */
@NullMarked
package io.lodestone.migrate.members;

import org.jspecify.annotations.NullMarked;
