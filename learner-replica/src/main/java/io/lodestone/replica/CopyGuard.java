package io.lodestone.replica;

import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClusterGuard;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.mvcc.Engine;
import io.lodestone.replica.remedy.ReplicaRemedy;
import io.lodestone.server.config.StoreConfig;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a copy from serving strangers whom its source turns away. Users and roles are part of the
 * copy, so only a source that relies on client certificates alone needs this. Thread-safe.
 */
@NullMarked
final class CopyGuard {
  private static final CopyGuard NOT_NEEDED = new CopyGuard(copy -> false, "");

  private final Predicate<Engine> sourceDemandsCertificate;
  private final String ofSource;

  private CopyGuard(Predicate<Engine> sourceDemandsCertificate, String ofSource) {
    this.sourceDemandsCertificate = sourceDemandsCertificate;
    this.ofSource = ofSource;
  }

  /** Asks the source. Refuses at once if that shows that the copy could never be served. */
  static CopyGuard ofReplica(EtcdConnection source, StoreConfig serving, Consent consent) {
    if (isCovered(serving, consent) || !ClusterGuard.demandsCertificate(source.options())) {
      return NOT_NEEDED;
    }
    CopyGuard guard =
        new CopyGuard(copy -> true, "the source admits only clients with a certificate");
    if (isKnownToNeedNoLogin(source)) {
      guard.refuse();
    }
    return guard;
  }

  /** A backup does not say whether its cluster demanded certificates. One with TLS may have. */
  static CopyGuard ofStandby(StoreConfig serving, Consent consent) {
    return isCovered(serving, consent)
        ? NOT_NEEDED
        : new CopyGuard(
            copy -> ClusterGuard.mayHaveDemandedCertificates(copy.members().all()),
            "the cluster of this backup served only TLS, and may have demanded client certificates");
  }

  private static boolean isCovered(StoreConfig serving, Consent consent) {
    return consent.covers(Harm.Kind.LOST_AUTHENTICATION)
        || serving.listeners().demandsCertificates();
  }

  private static boolean isKnownToNeedNoLogin(EtcdConnection source) {
    try {
      return source.authState().filter(state -> !state.enabled()).isPresent();
    } catch (LodestoneException e) {
      if (UnavailableException.isAbsence(e)) {
        return false;
      }
      throw e;
    }
  }

  /** Fails if this copy, with the users that it has now, must not be served. */
  void require(Engine copy) {
    if (!copy.auth().view().enabled() && sourceDemandsCertificate.test(copy)) {
      refuse();
    }
  }

  private void refuse() {
    Consent.NONE.require(
        List.of(
            new Harm(
                Harm.Kind.LOST_AUTHENTICATION,
                ofSource + ", but this copy would serve anybody who reaches its port",
                "serve it only with TLS, and demand client certificates",
                ReplicaRemedy.CLIENT_CERTIFICATES)));
  }
}
