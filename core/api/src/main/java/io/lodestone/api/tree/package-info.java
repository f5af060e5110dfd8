/** Keys as a tree of folders, as both a running cluster and a backup list them. */
@NullMarked
package io.lodestone.api.tree;

import org.jspecify.annotations.NullMarked;
