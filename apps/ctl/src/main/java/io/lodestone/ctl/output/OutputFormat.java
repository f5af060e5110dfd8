package io.lodestone.ctl.output;

import io.lodestone.ctl.exit.CtlFailure;
import java.util.Locale;
import java.util.stream.Stream;

/** The values of {@code --write-out}. */
public enum OutputFormat {
  SIMPLE,
  FIELDS,
  JSON,
  PROTOBUF,
  TABLE;

  public static OutputFormat parse(String name) {
    return Stream.of(values())
        .filter(format -> format.toString().equals(name))
        .findFirst()
        .orElseThrow(() -> new CtlFailure(CtlFailure.UNSUPPORTED, "unsupported output format"));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
