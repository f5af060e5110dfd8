package io.lodestone.cli.process;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.pattern.KeyValuePairConverter;
import ch.qos.logback.classic.pattern.MessageConverter;
import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.encoder.EncoderBase;
import com.google.common.base.Suppliers;
import io.grpc.StatusRuntimeException;
import io.lodestone.api.FailureText;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.util.function.Supplier;

/**
 * Formats the log for people: each message and its values are on one line, even if users' data
 * contain line breaks. Thread-safe.
 */
public final class LogLines extends EncoderBase<ILoggingEvent> {
  private static final String PATTERN =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z', UTC} %-5level %logger{0}:"
          + " %msg%replace( %kvp){'^ $', ''}%n%ex{short}";

  /** Made for the first message, since most commands log none. */
  private final Supplier<PatternLayout> layout = Suppliers.memoize(this::newLayout);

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

  /**
   * Converts {@code %ex}. A failure of the network, a disk or a setting is told in plain words.
   * Anything else is a bug, and keeps its class and its place in the code.
   */
  private static final class Failure extends ThrowableProxyConverter {
    @Override
    public String convert(ILoggingEvent event) {
      if (event.getThrowableProxy() instanceof ThrowableProxy proxy
          && isExpected(proxy.getThrowable())) {
        return "  cause: " + KeyText.visible(FailureText.of(proxy.getThrowable())) + "\n";
      }
      return super.convert(event);
    }

    private static boolean isExpected(Throwable failure) {
      return failure instanceof LodestoneException
          || failure instanceof IOException
          || failure instanceof UncheckedIOException
          || failure instanceof StatusRuntimeException;
    }
  }

  @Override
  public byte[] encode(ILoggingEvent event) {
    return layout.get().doLayout(event).getBytes(Charset.defaultCharset());
  }

  @Override
  public byte[] headerBytes() {
    return new byte[0];
  }

  @Override
  public byte[] footerBytes() {
    return new byte[0];
  }

  private PatternLayout newLayout() {
    PatternLayout lines = new PatternLayout();
    lines.getInstanceConverterMap().put("msg", Message::new);
    lines.getInstanceConverterMap().put("kvp", Values::new);
    lines.getInstanceConverterMap().put("ex", Failure::new);
    lines.setContext(context);
    lines.setPattern(PATTERN);
    lines.start();
    return lines;
  }
}
