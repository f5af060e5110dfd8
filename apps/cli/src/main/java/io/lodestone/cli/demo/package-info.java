/** {@code lodestone demo}: the main jobs, shown on real servers. Start with {@code Demo}. */
package io.lodestone.cli.demo;
