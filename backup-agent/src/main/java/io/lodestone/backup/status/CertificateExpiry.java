package io.lodestone.backup.status;

import io.lodestone.api.LodestoneException;
import io.lodestone.tls.PemFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Finds the certificates in a cluster's settings that expire within two weeks. Stateless. */
@NullMarked
public final class CertificateExpiry {
  public static final String HINT = "renew it, or the backup stops";
  private static final Duration WARNING = Duration.ofDays(14);

  private CertificateExpiry() {}

  /**
   * A sentence for each such file. A chain ends with its first certificate to expire, a set of
   * authorities with its last.
   */
  public static List<String> warnings(
      Optional<Path> chain, Optional<Path> authorities, Instant now) {
    return Stream.of(
            chain.flatMap(
                file -> warning(file, ends(file).stream().min(Comparator.naturalOrder()), now)),
            authorities.flatMap(
                file -> warning(file, ends(file).stream().max(Comparator.naturalOrder()), now)))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<String> warning(Path file, Optional<Instant> end, Instant now) {
    return end.filter(now.plus(WARNING)::isAfter)
        .map(
            at ->
                "the certificate in "
                    + file
                    + (at.isAfter(now) ? " expires at " : " expired at ")
                    + at);
  }

  private static List<Instant> ends(Path file) {
    try {
      return PemFiles.certificates(file).stream()
          .map(one -> one.getNotAfter().toInstant())
          .toList();
    } catch (LodestoneException e) {
      return List.of(); // The connection reports a file that it cannot use.
    }
  }
}
