package io.lodestone.cli.recover;

import io.lodestone.cli.option.CommandAccess;
import io.lodestone.restore.access.AccessResolver;
import io.lodestone.restore.peers.MemberLogin;
import picocli.CommandLine.Model.CommandSpec;

/** Shows tests of other packages the login that {@code recover} hands to its job. */
public final class RecoverLogin {
  private RecoverLogin() {}

  public static MemberLogin of(CommandSpec command, AccessResolver access) {
    return CommandAccess.partsOf(command, MachineOptions.class)
        .get(0)
        .login(
            access,
            warning -> {
              throw new AssertionError(warning);
            });
  }
}
