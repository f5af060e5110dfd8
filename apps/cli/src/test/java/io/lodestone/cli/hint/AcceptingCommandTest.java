package io.lodestone.cli.hint;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.Harm;
import java.util.List;
import org.junit.jupiter.api.Test;

class AcceptingCommandTest {
  private static final List<Harm> HARMS =
      List.of(
          new Harm(Harm.Kind.LOST_WRITES, "m1 is ahead", "start from it"),
          new Harm(Harm.Kind.LOST_WRITES, "m2 is ahead", "start from it"),
          new Harm(Harm.Kind.OLD_MEMBERS, "the token is the old one", "choose another"));

  @Test
  void quotesArgumentsAndNamesEachKindOnce() {
    assertThat(AcceptingCommand.of(List.of("recover", "--at", "5 minutes ago"), HARMS))
        .isEqualTo("lodestone recover --at '5 minutes ago' --accept lost-writes,old-members");
  }

  @Test
  void putsOptionBeforeEndOfOptions() {
    assertThat(AcceptingCommand.of(List.of("restore", "--", "-key"), HARMS.subList(0, 1)))
        .isEqualTo("lodestone restore --accept lost-writes -- -key");
  }

  @Test
  void showsNoPassword() {
    String command =
        AcceptingCommand.of(
            List.of(
                "--user",
                "root:hunter2",
                "--to-user=root:hunter2",
                "--password",
                "hunter2",
                "--password=hunter2",
                "--repository=minio://key:hunter2@host/bucket"),
            HARMS);

    assertThat(command).doesNotContain("hunter2").contains("--user 'root:***'");
  }
}
