package io.lodestone.cli.store;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.EncoderBase;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.cli.output.TerminalSafeJson;
import io.lodestone.cli.process.LogLines;
import io.lodestone.cli.process.ProgramLogging;
import io.lodestone.server.config.LogConfig;
import io.lodestone.settings.FilePaths;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.slf4j.LoggerFactory;
import org.slf4j.event.KeyValuePair;

/** Sends the log of a store to the outputs that its flags name. Confined to one thread. */
final class StoreLogging {
  private final LoggerContext context;
  private final LogConfig config;

  private StoreLogging(LoggerContext context, LogConfig config) {
    this.context = context;
    this.config = config;
  }

  /** Applies the settings from now on. Fails, and changes nothing, if a file cannot be written. */
  static void use(LogConfig config) throws IOException {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      new StoreLogging(context, config).use();
    }
  }

  private void use() throws IOException {
    List<OutputStreamAppender<ILoggingEvent>> outputs = new ArrayList<>();
    for (String output : config.outputs()) {
      outputs.add(appender(output));
    }
    Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    root.detachAndStopAllAppenders();
    for (OutputStreamAppender<ILoggingEvent> output : outputs) {
      output.setEncoder(encoder());
      start(output);
      root.addAppender(output);
    }
    Level level = level();
    root.setLevel(level.isGreaterOrEqual(Level.WARN) ? level : Level.WARN);
    context.getLogger(ProgramLogging.OURS).setLevel(level);
  }

  /**
   * The level of the log. The store logs nothing graver than an error, so panic and fatal turn the
   * log off.
   */
  private Level level() {
    return switch (config.level()) {
      case DEBUG -> Level.DEBUG;
      case INFO -> Level.INFO;
      case WARN -> Level.WARN;
      case ERROR -> Level.ERROR;
      case PANIC, FATAL -> Level.OFF;
    };
  }

  private static OutputStreamAppender<ILoggingEvent> appender(String output) throws IOException {
    return switch (output) {
      case "default", "stderr" -> console("System.err");
      case "stdout" -> console("System.out");
      default -> file(FilePaths.parse(output));
    };
  }

  private static ConsoleAppender<ILoggingEvent> console(String target) {
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setTarget(target);
    return console;
  }

  /** Opens a log file, and keeps the lines that it already has. */
  private static FileAppender<ILoggingEvent> file(Path path) throws IOException {
    Files.newOutputStream(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND).close();
    FileAppender<ILoggingEvent> file = new FileAppender<>();
    file.setFile(path.toString());
    return file;
  }

  private Encoder<ILoggingEvent> encoder() {
    EncoderBase<ILoggingEvent> encoder =
        switch (config.format()) {
          case JSON -> new JsonLines();
          case CONSOLE -> new LogLines();
        };
    encoder.setContext(context);
    encoder.start();
    return encoder;
  }

  private void start(OutputStreamAppender<ILoggingEvent> output) {
    output.setContext(context);
    output.start();
  }

  /**
   * Writes each log message as one line with a JSON object. The first fields have etcd's names:
   * {@code level}, {@code ts}, {@code caller} and {@code msg}. Then come the message's own values.
   * Thread-safe.
   */
  private static final class JsonLines extends EncoderBase<ILoggingEvent> {
    private static final DateTimeFormatter TIME =
        DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    @Override
    public byte[] encode(ILoggingEvent event) {
      ObjectNode line = JsonNodeFactory.instance.objectNode();
      line.put("level", event.getLevel().toString().toLowerCase(Locale.ROOT));
      line.put("ts", TIME.format(event.getInstant()));
      line.put("caller", event.getLoggerName().replaceFirst(".*\\.", ""));
      line.put("msg", event.getFormattedMessage());
      List<KeyValuePair> pairs = event.getKeyValuePairs();
      if (pairs != null) {
        pairs.forEach(pair -> line.set(pair.key, TerminalSafeJson.scalar(pair.value)));
      }
      if (event.getThrowableProxy() != null) {
        line.put("error", event.getThrowableProxy().getMessage());
        line.put("stacktrace", ThrowableProxyUtil.asString(event.getThrowableProxy()));
      }
      return (TerminalSafeJson.line(line) + "\n").getBytes(StandardCharsets.UTF_8);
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
}
