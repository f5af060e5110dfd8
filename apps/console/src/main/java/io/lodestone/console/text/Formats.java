package io.lodestone.console.text;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** Formats values for people. Times are in UTC. Stateless. */
public final class Formats {
  /** Stands for a value that is not known. */
  public static final String UNKNOWN = "–";

  private static final List<String> BYTE_UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);
  private static final Pattern SENTENCE_START = Pattern.compile("(?!etcd|lodestone)[a-z]+,? ");
  private static final int LONGEST_KEY = 160;
  private static final long MINUTE = 60;
  private static final long HOUR = 60 * MINUTE;
  private static final long DAY = 24 * HOUR;

  private Formats() {}

  public static String number(long value) {
    return String.format(Locale.ROOT, "%,d", value);
  }

  /** A number with its noun, such as {@code 1 key} or {@code 2,000 keys}. */
  public static String count(long value, String noun) {
    return number(value) + " " + noun + (value == 1 ? "" : "s");
  }

  /** A measured value, with one decimal below ten. */
  public static String decimal(double value) {
    return value < 10 && value != Math.rint(value)
        ? String.format(Locale.ROOT, "%.1f", value)
        : number(Math.round(value));
  }

  public static String bytes(double bytes) {
    double scaled = bytes;
    int unit = 0;
    while (scaled >= 1024 && unit < BYTE_UNITS.size() - 1) {
      scaled /= 1024;
      unit++;
    }
    return decimal(scaled) + " " + BYTE_UNITS.get(unit);
  }

  /** A length of time in the largest unit that leaves about two digits. */
  public static String seconds(double seconds) {
    if (seconds > 0 && seconds < 0.1) {
      return decimal(seconds * 1000) + " ms";
    }
    long unit = unitOfSeconds(seconds);
    if (unit == 1) {
      return decimal(seconds) + " s";
    }
    long amount = Math.round(seconds / unit);
    return unit == DAY ? count(amount, "day") : amount + (unit == HOUR ? " h" : " min");
  }

  /** The seconds in the unit in which {@link #seconds} shows this length of time. */
  public static long unitOfSeconds(double seconds) {
    return LongStream.of(DAY, HOUR, MINUTE)
        .filter(unit -> seconds >= 2 * unit)
        .findFirst()
        .orElse(1);
  }

  /** The seconds of writes that would be lost. */
  public static String loss(double seconds) {
    return seconds == 0 ? "none" : seconds(Math.max(0.1, seconds));
  }

  /** A message as a sentence. A first word that is a name or a key keeps its case. */
  public static String sentence(String message) {
    boolean word = SENTENCE_START.matcher(message).lookingAt();
    String text = word ? Character.toUpperCase(message.charAt(0)) + message.substring(1) : message;
    return text.endsWith(".") || text.endsWith("?") ? text : text + ".";
  }

  /** The time in a form that is also accepted as input. */
  public static String time(Instant time) {
    return TIME.format(time);
  }

  /** Such as {@code 14:41:11}. */
  public static String timeOfDay(Instant time) {
    return time(time).substring("yyyy-mm-dd ".length(), "yyyy-mm-dd hh:mm:ss".length());
  }

  /** A time without its date, if that is today's. */
  public static String shortTime(Instant time, Instant now) {
    boolean today = time.truncatedTo(ChronoUnit.DAYS).equals(now.truncatedTo(ChronoUnit.DAYS));
    return today ? timeOfDay(time) + " UTC" : time(time);
  }

  public static String ago(Instant time, Instant now) {
    long seconds = Duration.between(time, now).toSeconds();
    return seconds < 5 ? "just now" : seconds((double) seconds) + " ago";
  }

  /** A key as commands print it, without its middle if it is very long. */
  public static String key(ByteString key) {
    return shortened(KeyText.of(key), LONGEST_KEY);
  }

  /** Leaves out the middle of a text that has more than {@code most} characters. */
  public static String shortened(String text, int most) {
    if (text.codePointCount(0, text.length()) <= most) {
      return text;
    }
    return text.substring(0, text.offsetByCodePoints(0, most * 3 / 4))
        + "…"
        + text.substring(text.offsetByCodePoints(text.length(), -most / 4));
  }

  /** The name of a constant as words, such as {@code catch up}. */
  public static String words(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /** The name of a constant in JSON and in style sheets, such as {@code catch-up}. */
  public static String token(Enum<?> constant) {
    return words(constant).replace(' ', '-');
  }
}
