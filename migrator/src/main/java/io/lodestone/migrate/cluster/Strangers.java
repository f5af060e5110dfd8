package io.lodestone.migrate.cluster;

import com.google.protobuf.ByteString;
import io.lodestone.api.Harm;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.TlsOptions;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/** Finds out whether a cluster serves clients that have neither a login nor a certificate. */
@NullMarked
public final class Strangers {
  private static final RangeRequest READ =
      RangeRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("/"))
          .setSerializable(true)
          .setCountOnly(true)
          .build();

  private Strangers() {}

  /**
   * Whether a member answers such a client. A refused certificate can look like an outage, so the
   * caller must know that the cluster runs.
   */
  public static boolean areServedBy(ClientOptions cluster) {
    ClientOptions stranger =
        new ClientOptions(
            cluster.endpoints(),
            withoutCertificate(cluster.tls()),
            Optional.empty(),
            cluster.connectTimeout(),
            cluster.callTimeout());
    try (EtcdConnection connection = EtcdConnection.open(stranger)) {
      return cluster.endpoints().stream().anyMatch(member -> answers(connection, member));
    }
  }

  /** Whether a cluster that answers a client with these options refuses strangers. */
  public static boolean areRefusedBy(ClientOptions cluster) {
    return (cluster.credentials().isPresent() || showsCertificate(cluster))
        && !areServedBy(cluster);
  }

  /**
   * Whether a copy of one running cluster in another would serve strangers, unlike the original.
   */
  public static boolean gainAccess(ClientOptions original, ClientOptions copy) {
    return areRefusedBy(original) && areServedBy(copy);
  }

  /** Whether a client with these options presents a certificate to every member. */
  public static boolean showsCertificate(ClientOptions cluster) {
    return cluster.tls().certificateFile().isPresent()
        && cluster.endpoints().stream().allMatch(Endpoint::tls);
  }

  public static TlsOptions withoutCertificate(TlsOptions tls) {
    return new TlsOptions(
        tls.caFile(),
        Optional.empty(),
        Optional.empty(),
        tls.serverName(),
        tls.insecureSkipVerify());
  }

  /** Returns the harm of copying a guarded source into an open destination. */
  public static Harm harm() {
    return new Harm(
        Harm.Kind.LOST_AUTHENTICATION,
        "the source demands a login or a client certificate, but the destination serves anybody",
        "turn on authentication or client certificates at the destination, and give its login");
  }

  private static boolean answers(EtcdConnection stranger, Endpoint member) {
    try {
      return stranger.ask(member, KVGrpc.getRangeMethod(), READ).hasHeader();
    } catch (LodestoneException refusal) {
      LoggerFactory.getLogger(Strangers.class)
          .atDebug()
          .setCause(refusal)
          .log("a stranger is not served");
      return false;
    }
  }
}
