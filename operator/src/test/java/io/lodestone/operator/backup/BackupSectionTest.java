package io.lodestone.operator.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.CaseFormat;
import io.lodestone.backup.config.ClusterSetting;
import io.lodestone.operator.access.AccessSettings;
import io.lodestone.operator.access.SecretEntry;
import io.lodestone.operator.crd.EtcdBackupSpec;
import io.lodestone.operator.crd.ResourceJson;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BackupSectionTest {
  private static final Set<String> REFERENCES =
      Set.of("cluster", "repository", "copyTo", "notifications", "request");

  @Test
  void passesEveryFieldToTheSettingOfItsName() {
    List<String> fields =
        Stream.of(EtcdBackupSpec.class.getRecordComponents())
            .map(RecordComponent::getName)
            .filter(name -> !REFERENCES.contains(name) && !name.equals("schedules"))
            .toList();
    for (String field : fields) {
      Object value =
          switch (field) {
            case "compareSnapshots", "expirePredecessors" -> true;
            case "accept" -> List.of("lost-encryption");
            default -> 1;
          };
      EtcdBackupSpec spec =
          ResourceJson.mapper()
              .convertValue(Map.of(field, value, "schedules", Map.of()), EtcdBackupSpec.class);

      assertThat(BackupSection.valuesOf(spec))
          .containsOnlyKeys(
              ClusterSetting.valueOf(CaseFormat.LOWER_CAMEL.to(CaseFormat.UPPER_UNDERSCORE, field)),
              ClusterSetting.SCHEDULES);
    }
  }

  @Test
  void namesSecretOfLogin() {
    AccessSettings access =
        new AccessSettings(
            Map.of("endpoints", "a:2379", "user", "root"),
            Map.of(AccessSettings.PASSWORD, new SecretEntry("etcd-login", "password")));

    assertThat(access.cluster(SecretEntry.MOUNTED).login().origin())
        .contains(
            "the user root came from the EtcdCluster, and the password from password in the Secret etcd-login");
  }
}
