package io.lodestone.repository.source;

import io.lodestone.api.LodestoneException;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.Numbers;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The point that a person asks for: a revision, a time, the point before an incident, or with none
 * of these the newest state. Immutable.
 *
 * @param before the kind of incident, of which the last one is meant
 * @param undo for a restore of keys or objects, the set to bring back; {@code revision} is then the
 *     one before it
 */
public record RecoveryTarget(
    OptionalLong revision, Optional<Instant> time, Optional<Incident> before, Optional<Undo> undo) {
  /** What a repository can find in its history. */
  public enum Incident {
    MASS_DELETION,
    /** The cluster came back with less data. */
    LOSS,
    /** Of selected keys, the last deletion of any size. Of a whole cluster, a mass deletion. */
    DELETION;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  private static final Pattern BEFORE =
      Pattern.compile(
          "(?i)before[\\s_-]+(?:the[\\s_-]+)?(?:last[\\s_-]+)?(?:(mass[\\s_-]*)?(deletion)|(?:data[\\s_-]+)?loss)");

  public static final RecoveryTarget NEWEST =
      new RecoveryTarget(OptionalLong.empty(), Optional.empty());

  public RecoveryTarget {
    if (revision.isPresent() && time.isPresent()) {
      throw new IllegalArgumentException("both revision " + revision + " and time " + time);
    }
    if (before.isPresent() && (revision.isPresent() || time.isPresent())) {
      throw new IllegalArgumentException("both a point and " + before);
    }
    if (undo.isPresent() && revision.orElse(0) != undo.get().first() - 1) {
      throw new IllegalArgumentException("both revision " + revision + " and " + undo);
    }
  }

  public RecoveryTarget(OptionalLong revision, Optional<Instant> time, Optional<Incident> before) {
    this(revision, time, before, Optional.empty());
  }

  public RecoveryTarget(OptionalLong revision, Optional<Instant> time) {
    this(revision, time, Optional.empty());
  }

  /**
   * Reads a number as a revision, "before the last deletion", "... mass deletion" or "... loss" as
   * that, the text of an {@link Undo} as that, and anything else as a time.
   *
   * @param times reads a time
   */
  public static RecoveryTarget parse(String text, Function<String, Instant> times) {
    Optional<Undo> undo = Undo.parse(text);
    if (undo.isPresent()) {
      return of(undo.get());
    }
    Matcher before = BEFORE.matcher(text.strip());
    if (before.matches()) {
      Incident deletion = before.group(1) == null ? Incident.DELETION : Incident.MASS_DELETION;
      return beforeLast(before.group(2) == null ? Incident.LOSS : deletion);
    }
    if (text.strip().toLowerCase(Locale.ROOT).startsWith("before")) {
      throw new InvalidConfigException(
          "'" + text + "' is not a point that the backup can find",
          "write 'before the last deletion', 'before the last mass deletion', 'before the last loss', 'before deletion 120-134' or 'before change 120'");
    }
    Optional<Long> revision = Numbers.parse(text);
    if (revision.filter(number -> number < 0).isPresent()) {
      throw new InvalidConfigException(
          "'" + text + "' is not a revision",
          "revisions start at 1; write a time like '10 minutes ago'");
    }
    return revision.isPresent() ? of(revision.get()) : of(times.apply(text));
  }

  /** Returns the words from which {@link #parse} reads an undo or an incident; else empty. */
  public Optional<String> phrase() {
    return undo.map(Undo::toString).or(() -> before.map(incident -> "before the last " + incident));
  }

  /** The point before the last incident of this kind. Only a repository knows it. */
  public static RecoveryTarget beforeLast(Incident incident) {
    return new RecoveryTarget(OptionalLong.empty(), Optional.empty(), Optional.of(incident));
  }

  public static RecoveryTarget of(Undo undo) {
    return new RecoveryTarget(
        OptionalLong.of(undo.first() - 1), Optional.empty(), Optional.empty(), Optional.of(undo));
  }

  public static RecoveryTarget of(long revision) {
    return new RecoveryTarget(OptionalLong.of(revision), Optional.empty());
  }

  public static RecoveryTarget of(Instant time) {
    return new RecoveryTarget(OptionalLong.empty(), Optional.of(time));
  }

  /**
   * Fails if {@code time} is in the future, by more than clocks differ. Such a time is usually in
   * the wrong time zone, and the newest state is then the one after the accident.
   */
  public static void requirePast(Instant time, Instant now) {
    if (Duration.between(now, time).compareTo(RepositorySource.CLOCKS_APART) > 0) {
      throw new LodestoneException(
          "the time "
              + time
              + " is in the future: it is "
              + now.truncatedTo(ChronoUnit.SECONDS)
              + " now",
          "check the time zone, and include it, as in 2026-11-01T14:00:00+02:00. For the"
              + " newest state, omit the time");
    }
  }
}
