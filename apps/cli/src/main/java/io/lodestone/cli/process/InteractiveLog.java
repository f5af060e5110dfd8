package io.lodestone.cli.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.encoder.EncoderBase;
import io.lodestone.api.FailureText;
import io.lodestone.api.KeyText;
import io.lodestone.cli.output.TerminalText;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Formats the log of a command that a person waits for: as sentences, without times and class
 * names. Thread-safe.
 */
@NullMarked
final class InteractiveLog extends EncoderBase<ILoggingEvent> {
  private final boolean besideSteps;
  private final AtomicReference<String> lastLine = new AtomicReference<>("");
  private final AtomicReference<String> lastStep = new AtomicReference<>("");

  /** Beside a migration's steps, this omits repeats, and shortens steps and checks. */
  InteractiveLog(boolean besideSteps) {
    this.besideSteps = besideSteps;
  }

  @Override
  public byte[] encode(ILoggingEvent event) {
    return (besideSteps ? shortLines(event) : List.of(sentence(event)))
        .stream()
            .map(line -> TerminalText.wrap(KeyText.visible(line), TerminalText.errorWidth()) + "\n")
            .collect(Collectors.joining())
            .getBytes(Charset.defaultCharset());
  }

  private List<String> shortLines(ILoggingEvent event) {
    Optional<String> step = value(event, "step");
    if (step.isPresent()) {
      return unlessRepeated(
          value(event, "machine").map(one -> onEachMachine(step.get(), one)).orElse(step.get()),
          lastStep);
    }
    Optional<String> found = value(event, "found");
    Optional<String> hint = value(event, "hint");
    if (found.isPresent() && hint.isPresent()) {
      String warning = prefix(event.getLevel()) + found.get();
      return hint.get().isEmpty() ? List.of(warning) : List.of(warning, "hint:    " + hint.get());
    }
    return unlessRepeated(sentence(event), lastLine);
  }

  /** If a machine takes long, a line of its own names it. */
  private static String onEachMachine(String step, String machine) {
    return step.replaceFirst(" (on|for) " + Pattern.quote(machine) + "(?= |$)", " $1 each machine");
  }

  private static List<String> unlessRepeated(String line, AtomicReference<String> last) {
    return line.equals(last.getAndSet(line)) ? List.of() : List.of(line);
  }

  private static Optional<String> value(ILoggingEvent event, String key) {
    return Stream.ofNullable(event.getKeyValuePairs())
        .flatMap(List::stream)
        .filter(pair -> pair.key.equals(key))
        .map(pair -> String.valueOf(pair.value))
        .findFirst();
  }

  private static String sentence(ILoggingEvent event) {
    String line = prefix(event.getLevel()) + event.getFormattedMessage() + details(event);
    return event.getThrowableProxy() instanceof ThrowableProxy failure
        ? line + ": " + FailureText.of(failure.getThrowable())
        : line;
  }

  private static String prefix(Level level) {
    return switch (level.toInt()) {
      case Level.ERROR_INT -> "error: ";
      case Level.WARN_INT -> "warning: ";
      default -> "";
    };
  }

  private static String details(ILoggingEvent event) {
    if (event.getKeyValuePairs() == null || event.getKeyValuePairs().isEmpty()) {
      return "";
    }
    if (event.getKeyValuePairs().size() == 1 && event.getKeyValuePairs().get(0).key.equals("for")) {
      return " for " + event.getKeyValuePairs().get(0).value;
    }
    return event.getKeyValuePairs().stream()
        .map(
            pair ->
                pair.key.replaceAll("(?=[A-Z])", " ").toLowerCase(Locale.ROOT) + ": " + pair.value)
        .collect(Collectors.joining("; ", " (", ")"));
  }

  @Override
  public byte[] headerBytes() {
    return new byte[0];
  }

  @Override
  public byte[] footerBytes() {
    return new byte[0];
  }
}
