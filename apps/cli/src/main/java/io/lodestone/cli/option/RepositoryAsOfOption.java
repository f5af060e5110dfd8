package io.lodestone.cli.option;

import io.lodestone.repository.objects.ObjectStores;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;

/** The option {@code --repository-as-of}, for commands that only read a repository. */
@NullMarked
public final class RepositoryAsOfOption {
  @Option(
      names = "--repository-as-of",
      paramLabel = "TIME",
      description =
          "read a versioned S3 bucket as it was at this time, before objects were deleted or overwritten")
  private Optional<Instant> time = Optional.empty();

  /** The address of the repository at that time. */
  public String applyTo(String address) {
    return time.map(then -> ObjectStores.asOf(address, then)).orElse(address);
  }

  /** What is wrong if the option is given without a repository. */
  public Optional<String> misuse(Optional<String> repository) {
    return time.isPresent() && repository.isEmpty()
        ? Optional.of("--repository-as-of requires --repository")
        : Optional.empty();
  }
}
