package io.lodestone.e2e.debian;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.e2e.lab.KubeadmLab;
import io.lodestone.e2e.lab.LabMachine;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.parallel.Isolated;

/** The installed package under a real sudo and sshd, on one machine of the {@link KubeadmLab}. */
@NullMarked
@Tag("slow")
@Tag("lab")
@Isolated
@EnabledIf("io.lodestone.e2e.lab.KubeadmLab#isPossible")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SudoPackageTest {
  private static final String WITH_VARIABLE = "LODESTONE_JAVA_OPTS=-showversion ";
  private static final String ITS_EFFECT = "Runtime Environment";
  private static final String UNDO = "sudo lodestone recover --undo --hosts ";

  private KubeadmLab lab;
  private LabMachine machine;

  @BeforeAll
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void boot() throws Exception {
    lab = new KubeadmLab(EtcdRelease.of("3.5"), "sudo");
    machine = lab.replace("cp1").withAdmin();
    lab.installLodestone(machine);
    machine.run(
        """
        useradd --create-home --skel /home/admin guest
        useradd limited
        useradd careful
        echo 'careful ALL=(ALL) ALL, NOPASSWD:SETENV: /usr/bin/lodestone' >>/etc/sudoers
        echo 'Defaults env_delete += LODESTONE_JAVA_OPTS' >>/etc/sudoers
        echo 'limited ALL=(root) NOPASSWD:SETENV: /usr/bin/lodestone' >>/etc/sudoers""");
  }

  @AfterAll
  void closeLab() throws IOException {
    lab.close();
  }

  @Test
  void takesVariablesOnlyIfAskedToPreserveThem() throws Exception {
    assertThat(machine.asAdmin(WITH_VARIABLE + "sudo -E printenv LODESTONE_JAVA_OPTS || :"))
        .isEmpty();

    assertThat(machine.asAdmin(WITH_VARIABLE + "sudo -E lodestone --version")).contains(ITS_EFFECT);
    assertThat(machine.asAdmin(WITH_VARIABLE + "sudo lodestone --version"))
        .doesNotContain(ITS_EFFECT);
  }

  @Test
  void takesNoVariablesFromUserWithRestrictedSudo() throws Exception {
    assertThat(machine.run(WITH_VARIABLE + "runuser -u limited -- sudo -E lodestone --version"))
        .startsWith("lodestone ")
        .doesNotContain(ITS_EFFECT);
  }

  @Test
  void takesNoVariablesFromUserWhoseRootShellNeedsPassword() throws Exception {
    assertThat(machine.run(WITH_VARIABLE + "runuser -u careful -- sudo -E lodestone --version"))
        .startsWith("lodestone ")
        .doesNotContain(ITS_EFFECT);
  }

  @Test
  void namesMissingAgent() throws Exception {
    assertThat(
            machine.asAdmin(
                "unset SSH_AUTH_SOCK; ! " + UNDO + "admin@cp1 --ssh 'ssh -oBatchMode=yes'"))
        .containsIgnoringWhitespaces("Neither root nor admin could log in", "no ssh agent");
  }

  @Test
  void namesLoginWithoutSudo() throws Exception {
    assertThat(machine.asAdmin("! " + UNDO + "guest@cp1"))
        .containsIgnoringWhitespaces(
            "guest@cp1 is not root, and cannot use sudo without a password");
  }
}
