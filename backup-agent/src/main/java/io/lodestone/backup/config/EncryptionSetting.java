package io.lodestone.backup.config;

import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.storage.EncryptionRule;
import io.lodestone.repository.storage.Repository;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.SettingsGroup;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Whether a cluster's new repository and its copy may be plain. Immutable.
 *
 * @param consent what the setting {@code accept} lists
 */
@NullMarked
public record EncryptionSetting(EncryptionRule rule, Consent consent) {
  private static final Harm.Kind PLAIN = Harm.Kind.LOST_ENCRYPTION;

  /** The setting that allows a plain repository. */
  static final String ACCEPTING = ClusterSetting.ACCEPT.key() + ": [" + PLAIN.label() + "]";

  /** Returns the harms that a cluster's section accepts. */
  public static Consent consentOf(SettingsGroup cluster) {
    return new Consent(
        Set.copyOf(cluster.list(ClusterSetting.ACCEPT.key(), EncryptionSetting::parse)));
  }

  private static Harm.Kind parse(String label) {
    if (!label.equals(PLAIN.label())) {
      throw new InvalidConfigException(
          "'" + label + "' is no harm that a backup can do", "write " + ACCEPTING + ", or omit it");
    }
    return PLAIN;
  }

  /** Fails unless backups may be written into the store with these keys. Changes nothing. */
  public void require(ObjectStore store, ContentCipher cipher) throws IOException {
    if (!consent.covers(PLAIN)) {
      refuse(rule.harms(store, cipher));
    }
  }

  /** Fails unless the original may be copied into the store. Changes nothing. */
  public void requireForCopy(Repository original, ObjectStore store) throws IOException {
    if (!consent.covers(PLAIN)) {
      refuse(rule.harmsOfCopy(original, store));
    }
  }

  private static void refuse(List<Harm> harms) {
    if (!harms.isEmpty()) {
      Harm harm = harms.get(0);
      throw new LodestoneException(
          harm.description(),
          harm.alternative() + ", or add " + ACCEPTING + " to the backup's settings");
    }
  }
}
