package io.lodestone.ctl.syntax;

import java.util.Locale;

/**
 * The definition of a flag. Immutable.
 *
 * @param name the long name, without dashes
 * @param letter the short name; empty if there is none
 */
public record CtlFlag(String name, String letter, Kind kind, String byDefault, String help) {
  /** What the value of a flag is. */
  public enum Kind {
    SWITCH,
    TEXT,
    SECRET,
    LIST,
    NUMBER,
    DURATION;

    /** Fails with an {@link IllegalArgumentException} that says what is expected. */
    void check(String value) {
      Object unused =
          switch (this) {
            case SWITCH -> GoValues.parseBoolean(value);
            case NUMBER -> GoValues.parseInteger(value);
            case DURATION -> GoDurations.parse(value);
            case TEXT, SECRET, LIST -> value;
          };
    }
  }

  public static CtlFlag toggle(String name, String help) {
    return new CtlFlag(name, "", Kind.SWITCH, "false", help);
  }

  public static CtlFlag text(String name, String help) {
    return new CtlFlag(name, "", Kind.TEXT, "", help);
  }

  /** A text that must not be printed or kept in the history. */
  public static CtlFlag secret(String name, String help) {
    return new CtlFlag(name, "", Kind.SECRET, "", help);
  }

  /** Values between commas. If the flag is repeated, they add up. */
  public static CtlFlag list(String name, String help) {
    return new CtlFlag(name, "", Kind.LIST, "", help);
  }

  public static CtlFlag number(String name, String help) {
    return new CtlFlag(name, "", Kind.NUMBER, "0", help);
  }

  public static CtlFlag duration(String name, String help) {
    return new CtlFlag(name, "", Kind.DURATION, "0", help);
  }

  public CtlFlag withLetter(String shortName) {
    return new CtlFlag(name, shortName, kind, byDefault, help);
  }

  public CtlFlag withDefault(String value) {
    return new CtlFlag(name, letter, kind, value, help);
  }

  /** The environment variable that stands for this flag. */
  public String variable() {
    return "ETCDCTL_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
  }

  /**
   * A command has one flag of each name. The methods of a record would also take the JVM 30 ms to
   * link.
   */
  @Override
  public boolean equals(Object other) {
    return other instanceof CtlFlag flag && name.equals(flag.name);
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  @Override
  public String toString() {
    return "--" + name;
  }
}
