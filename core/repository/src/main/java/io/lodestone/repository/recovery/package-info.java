/** Lets the machines of a cluster agree on one recovery through their repository. */
@NullMarked
package io.lodestone.repository.recovery;

import org.jspecify.annotations.NullMarked;
