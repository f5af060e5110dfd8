/**
 * Prints objects byte for byte as kubectl does, so that {@code diff} can compare the two. The one
 * exception is characters that a terminal would obey or hide: these are always escaped.
 */
package io.lodestone.kubernetes.print;
