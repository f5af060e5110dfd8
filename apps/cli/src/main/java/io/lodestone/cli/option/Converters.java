package io.lodestone.cli.option;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.Endpoint;
import io.lodestone.kubernetes.resource.LabelSelector;
import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.HashTiming;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.restore.keys.KeySelection.Rename;
import io.lodestone.settings.Booleans;
import io.lodestone.settings.Durations;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.ListenAddress;
import io.lodestone.settings.Numbers;
import io.lodestone.settings.Sizes;
import io.lodestone.settings.Times;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses the values of options by their type, in the same way as values of settings files. If a
 * value can be misunderstood, standard error says how it was read. Some options need another rule
 * than their type has: for example, a number without a unit may mean MiB. Such an option names one
 * of the nested classes as its converter.
 */
public final class Converters {

  private Converters() {}

  /** Registers the converters for {@code line} and all commands below it. */
  public static void register(CommandLine line, PrintWriter err) {
    ITypeConverter<Long> whole = by(text -> Numbers.between(Long.MIN_VALUE, Long.MAX_VALUE, text));
    ITypeConverter<Integer> small =
        by(text -> (int) Numbers.between(Integer.MIN_VALUE, Integer.MAX_VALUE, text));
    line.registerConverter(Long.class, whole).registerConverter(long.class, whole);
    line.registerConverter(Integer.class, small).registerConverter(int.class, small);
    ITypeConverter<Boolean> yes = by(Booleans::required);
    line.registerConverter(Boolean.class, yes).registerConverter(boolean.class, yes);
    line.registerConverter(Path.class, by(FilePaths::parse));
    line.registerConverter(Duration.class, by(Durations::positive));
    line.registerConverter(InetSocketAddress.class, by(ListenAddress::parse));
    line.registerConverter(URI.class, by(text -> URI.create(Endpoint.parse(text).toString())));
    line.registerConverter(ByteString.class, by(KeyText::parse));
    line.registerConverter(LabelSelector.class, by(LabelSelector::parse));
    line.registerConverter(Rename.class, by(Converters::rename));
    line.registerConverter(RetentionPolicy.class, by(RetentionPolicy::parse));
    line.registerConverter(FenceKind.class, by(text -> constant(FenceKind.class, text)));
    line.registerConverter(HashTiming.class, by(text -> constant(HashTiming.class, text)));
    line.registerConverter(Instant.class, by(text -> time(text, err)));
    line.registerConverter(
        PointInTime.class, by(text -> PointInTime.parse(text, time -> time(time, err))));
  }

  /** Lets picocli convert one value of an option, without setting it. Fails with a hint. */
  static Object convert(OptionSpec option, String text) {
    OptionSpec copy =
        OptionSpec.builder(option.longestName())
            .type(option.auxiliaryTypes()[0])
            .converters(option.converters())
            .arity("1")
            .build();
    CommandLine line = new CommandLine(CommandSpec.create().addOption(copy));
    register(line.setCaseInsensitiveEnumValuesAllowed(true), new PrintWriter(Writer.nullWriter()));
    try {
      line.parseArgs(copy.longestName() + "=" + text);
      return copy.getValue();
    } catch (ParameterException e) {
      throw Throwables.getCausalChain(e).stream()
          .filter(LodestoneException.class::isInstance)
          .map(LodestoneException.class::cast)
          .findFirst()
          .orElseGet(
              () ->
                  new InvalidConfigException(
                      Throwables.getRootCause(e).getMessage(), "correct it"));
    }
  }

  /** Returns a constant as people write it, such as {@code in-fence}. */
  public static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static <E extends Enum<E>> E constant(Class<E> type, String text) {
    List<E> all = List.of(type.getEnumConstants());
    List<String> words = all.stream().map(Converters::word).toList();
    int index = words.indexOf(text.strip().toLowerCase(Locale.ROOT).replace('_', '-'));
    if (index < 0) {
      throw new InvalidConfigException(
          "'" + text + "' must be one of " + String.join(", ", words), "write one of these words");
    }
    return all.get(index);
  }

  private static Instant time(String text, PrintWriter err) {
    Times times = Times.here();
    Instant time = times.parse(text);
    times.remark(text).ifPresent(remark -> err.println("note:  " + remark));
    return time;
  }

  /**
   * Reads {@code FROM=TO}. Only one equals sign is allowed, since a wrong split would write other
   * keys.
   */
  private static Rename rename(String text) {
    String[] names = text.split("=", -1);
    if (names.length != 2 || names[0].isEmpty()) {
      throw new InvalidConfigException(
          "'"
              + text
              + "' is not FROM=TO"
              + (names.length > 2 ? ": it is unclear where TO begins" : ""),
          "write = as \\x3d where it is part of a key: /env\\x3dprod/=/env\\x3dold/");
    }
    return new Rename(KeyText.parse(names[0]), KeyText.parse(names[1]));
  }

  /**
   * Makes a converter of {@code reader}. A refusal becomes an exception that picocli reports with
   * the option's name.
   */
  public static <T> ITypeConverter<T> by(Function<String, T> reader) {
    return text -> {
      try {
        return reader.apply(text);
      } catch (LodestoneException e) {
        TypeConversionException refused = new TypeConversionException(e.getMessage());
        refused.initCause(e);
        throw refused;
      }
    };
  }

  /** A number from 1 on. */
  public static final class Positive implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) throws Exception {
      return by(typed -> Numbers.between(1, Long.MAX_VALUE, typed)).convert(text);
    }
  }

  /** A duration; a number alone means seconds. */
  public static final class Seconds implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) throws Exception {
      return by(typed -> Durations.positive(typed, "s")).convert(text);
    }
  }

  /** A duration, or {@code never}, which is zero. */
  public static final class OrNever implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) throws Exception {
      return text.strip().equalsIgnoreCase("never")
          ? Duration.ZERO
          : by(Durations::positive).convert(text);
    }
  }

  /** A duration that may be 0, as Go's flags take it. */
  public static final class OrZero implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) throws Exception {
      return Durations.parse(text, "s").filter(Duration::isZero).isPresent()
          ? Duration.ZERO
          : by(Durations::positive).convert(text);
    }
  }

  private static void explain(String size) {
    Sizes.remark(size).ifPresent(remark -> log().atInfo().log(remark));
  }

  /** A number of bytes; a number alone means MiB. */
  public static final class Mebibytes implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) throws Exception {
      explain(text);
      return by(typed -> Sizes.positive(typed, "MiB")).convert(text);
    }
  }

  /** Like {@link Mebibytes}, for a limit, which may be 0. */
  public static final class MebibytesAtMost implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) throws Exception {
      explain(text);
      return by(typed -> Sizes.limit(typed, "MiB")).convert(text);
    }
  }

  /** A number of bytes. */
  public static final class Bytes implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) throws Exception {
      explain(text);
      return by(Sizes::positive).convert(text);
    }
  }

  /** The address of a repository. */
  public static final class Repository implements ITypeConverter<String> {
    @Override
    public String convert(String text) throws Exception {
      return by(Repository::checked).convert(text);
    }

    private static String checked(String address) {
      ObjectStores.check(address);
      return address;
    }
  }

  /** Not a field, since {@code --help} loads this class and should not start the logging. */
  private static Logger log() {
    return LoggerFactory.getLogger(Converters.class);
  }
}
