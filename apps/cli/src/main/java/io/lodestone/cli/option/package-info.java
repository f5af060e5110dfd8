/** Options that several commands share, and the parsers of their values. */
package io.lodestone.cli.option;
