/**
 * A careless operator with two clusters. Start with {@link
 * io.lodestone.cli.careless.CarelessOperatorTest}; {@code Step} lists what the operator does.
 *
 * <p>The model knows the clusters only through etcd's API, and the repositories through their files
 * and the command line. Everything here is confined to the test's thread.
 */
@NullMarked
package io.lodestone.cli.careless;

import org.jspecify.annotations.NullMarked;
