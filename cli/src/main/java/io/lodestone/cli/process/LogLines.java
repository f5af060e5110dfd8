package io.lodestone.cli.process;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.pattern.KeyValuePairConverter;
import ch.qos.logback.classic.pattern.MessageConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.lodestone.api.KeyText;

/**
 * Formats the log for people: each message and its values are on one line, even if users' data
 * contain line breaks. Thread-safe.
 */
public final class LogLines extends PatternLayoutEncoder {
  private static final String PATTERN =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z', UTC} %-5level %logger{0}:"
          + " %msg%replace( %kvp){'^ $', ''}%n%ex{short}";

  /** Converts {@code %msg}. */
  private static final class Message extends MessageConverter {
    @Override
    public String convert(ILoggingEvent event) {
      return KeyText.visible(super.convert(event));
    }
  }

  /** Converts {@code %kvp}. */
  private static final class Values extends KeyValuePairConverter {
    @Override
    public String convert(ILoggingEvent event) {
      return KeyText.visible(super.convert(event));
    }
  }

  @Override
  public void start() {
    PatternLayout lines = new PatternLayout();
    lines.getInstanceConverterMap().put("msg", Message::new);
    lines.getInstanceConverterMap().put("kvp", Values::new);
    lines.setContext(context);
    lines.setPattern(PATTERN);
    lines.start();
    layout = lines;
    started = true;
  }
}
