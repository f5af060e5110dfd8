package io.lodestone.cli.process;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.repository.FencedException;
import io.lodestone.repository.RepositoryHeldException;
import io.lodestone.repository.objects.MissingObjectException;
import io.lodestone.settings.InvalidConfigException;
import picocli.CommandLine;

/**
 * The exit codes of the program. Scripts depend on them. For wrong usage, picocli itself ends with
 * 2.
 */
public final class ExitCodes {
  public static final int DONE = 0;
  public static final int FAILED = 1;
  public static final int DAMAGE = 3;
  public static final int HELD_BY_ANOTHER = 4;

  /** The exit code of a program that SIGPIPE has ended. */
  public static final int NOBODY_READS = 141;

  private ExitCodes() {}

  /** Returns 0 only for a command that has left nothing undone, and has found no problem. */
  public static int of(Ending ending) {
    return switch (ending.printed()) {
      case FAILURE -> FAILED;
      case PROBLEM -> DAMAGE;
      case NONE -> ending.shortfalls().isEmpty() ? DONE : DAMAGE;
    };
  }

  public static int of(LodestoneException failure) {
    if (failure instanceof InvalidConfigException) {
      return CommandLine.ExitCode.USAGE;
    }
    if (failure instanceof FencedException || failure instanceof RepositoryHeldException) {
      return HELD_BY_ANOTHER;
    }
    boolean damage =
        failure instanceof CorruptDataException
            || failure instanceof TruncatedDataException
            || failure instanceof MissingObjectException;
    return damage ? DAMAGE : FAILED;
  }
}
