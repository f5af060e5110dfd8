package io.lodestone.backup.daemon;

import com.google.common.base.Throwables;
import io.grpc.Status;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import java.security.cert.CertificateException;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.NullMarked;

/**
 * The result of one attempt to use the cluster that the settings name as {@code moves-to}.
 * Immutable.
 *
 * @param failure empty if the cluster has answered
 */
@NullMarked
public record DestinationProbe(Optional<LodestoneException> failure) {
  /** Connects, logs in and reads the revision. */
  public static DestinationProbe of(ClientOptions destination) {
    try (EtcdConnection cluster = EtcdConnection.open(destination)) {
      long unused = cluster.revision();
      return new DestinationProbe(Optional.empty());
    } catch (LodestoneException e) {
      return new DestinationProbe(Optional.of(e));
    }
  }

  /**
   * The failure, unless it only shows that the cluster does not serve yet, which is normal before a
   * cutover.
   */
  public Optional<LodestoneException> problem() {
    return failure.filter(e -> !UnavailableException.isAbsence(e) || isRejectedConnection(e));
  }

  /** A member with TLS accepts a connection without it, and closes it without a word. */
  private static boolean isRejectedConnection(LodestoneException failure) {
    boolean closed =
        failure instanceof UnavailableException unavailable
            && !unavailable.neverSent()
            && Status.fromThrowable(failure).getCode() == Status.Code.UNAVAILABLE;
    return closed
        || Throwables.getCausalChain(failure).stream()
            .anyMatch(
                cause -> cause instanceof SSLException || cause instanceof CertificateException);
  }
}
