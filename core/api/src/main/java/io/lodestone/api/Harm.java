package io.lodestone.api;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What an operation would destroy or put at risk, and cannot avoid. A plan lists its harms, and the
 * operation changes nothing unless its caller's {@link Consent} covers them all.
 *
 * @param description what would happen, with names and numbers
 * @param alternative how the caller can avoid it; like a hint, it names no flag and no command
 * @param remedies what the alternative advises
 */
@NullMarked
public record Harm(Kind kind, String description, String alternative, List<Remedy> remedies) {
  public Harm {
    remedies = List.copyOf(remedies);
  }

  public Harm(Kind kind, String description, String alternative, Remedy... remedies) {
    this(kind, description, alternative, List.of(remedies));
  }

  /** The harms that a caller can accept. Their labels are part of commands, files and resources. */
  public enum Kind {
    /** Writes that the cluster acknowledged, and that still exist somewhere, are dropped. */
    LOST_WRITES,

    /** A cluster that still runs loses its backup to another one. */
    BACKUP_TAKEOVER,

    /** Members of the old cluster can join the new one. */
    OLD_MEMBERS,

    /** Keys that the caller did not name are deleted or overwritten. */
    LOST_KEYS,

    /** Changes that the backup has not received yet can never be backed up. */
    BACKUP_GAP,

    /** A copy serves strangers, although its source demands a login or a certificate. */
    LOST_AUTHENTICATION,

    /** A backup is stored unencrypted. */
    LOST_ENCRYPTION,

    /** Backups are encrypted with a key that the saved copies of the keyset may lack. */
    UNSAVED_KEY,

    /** A lock can get a second holder while the first believes that it still has it. */
    TWO_LOCK_HOLDERS,

    /** Clients stay at a cluster that no longer receives changes. */
    CLIENTS_LEFT_BEHIND,

    /** Keys of the v2 API stay at the old cluster. */
    V2_KEYS_LEFT_BEHIND;

    /** Returns the name that people type, such as {@code lost-writes}. */
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the kind that has this label. */
    public static Optional<Kind> labeled(String label) {
      return Arrays.stream(values()).filter(kind -> kind.label().equals(label)).findFirst();
    }
  }
}
