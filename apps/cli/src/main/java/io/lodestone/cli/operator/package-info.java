/** {@code lodestone operator} and its workers. */
package io.lodestone.cli.operator;
