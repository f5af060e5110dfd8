/** What every command needs of its process: signals, exit codes and logging. */
package io.lodestone.cli.process;
