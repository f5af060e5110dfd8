package io.lodestone.cli.option;

import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The option {@code --accept}: agrees beforehand to harms that a command would refuse. */
@NullMarked
public final class AcceptOption {
  @Option(
      names = "--accept",
      paramLabel = "HARM",
      split = ",",
      preprocessor = CommaList.class,
      converter = Label.class,
      description = "go on despite a harm that the command has refused, such as lost-writes")
  private List<Harm.Kind> kinds = new ArrayList<>();

  /** Returns what the command line accepts. */
  public Consent consent() {
    return new Consent(Set.copyOf(kinds));
  }

  static final class Label implements ITypeConverter<Harm.Kind> {
    @Override
    public Harm.Kind convert(String label) {
      return Harm.Kind.labeled(label)
          .orElseThrow(
              () ->
                  new TypeConversionException(
                      "expected one of "
                          + Arrays.stream(Harm.Kind.values())
                              .map(Harm.Kind::label)
                              .collect(Collectors.joining(", "))));
    }
  }
}
