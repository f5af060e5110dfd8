package io.lodestone.client;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.RangeRequest;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out what keeps strangers out of a cluster, by calling it as one. A copy of the cluster must
 * keep them out too. Stateless.
 */
@NullMarked
public final class ClusterGuard {
  private static final Set<ErrorCode> NEEDS_LOGIN =
      Set.of(ErrorCode.USER_EMPTY, ErrorCode.PERMISSION_DENIED);

  private ClusterGuard() {}

  /**
   * Whether we show the cluster a certificate, and no endpoint answers without one. A cluster that
   * cannot be reached counts as demanding it.
   */
  public static boolean demandsCertificate(ClientOptions cluster) {
    TlsOptions tls = cluster.tls();
    if (tls.certificateFile().isEmpty() || !cluster.usesTls()) {
      return false;
    }
    TlsOptions without =
        new TlsOptions(
            tls.caFile(),
            Optional.empty(),
            Optional.empty(),
            tls.serverName(),
            tls.insecureSkipVerify());
    return askWithoutLogin(cluster.withTls(without)) == Answer.NONE;
  }

  /**
   * Whether the cluster is known to refuse a client without a login. The certificate must name no
   * user.
   */
  public static boolean demandsLogin(ClientOptions cluster) {
    return askWithoutLogin(cluster) == Answer.LOG_IN;
  }

  /**
   * Whether a stopped cluster with these members may have demanded certificates. Its data do not
   * say so, but it cannot have if a member served plain HTTP.
   */
  public static boolean mayHaveDemandedCertificates(List<Member> members) {
    List<String> urls = members.stream().flatMap(one -> one.getClientURLsList().stream()).toList();
    return !urls.isEmpty() && urls.stream().allMatch(url -> url.startsWith("https:"));
  }

  private enum Answer {
    DATA,
    LOG_IN,
    NONE
  }

  private static Answer askWithoutLogin(ClientOptions cluster) {
    RangeRequest read =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("health"))
            .setSerializable(true)
            .build();
    for (Endpoint endpoint : cluster.endpoints()) {
      ClientOptions anonymous =
          new ClientOptions(
              List.of(endpoint),
              cluster.tls(),
              Optional.empty(),
              cluster.connectTimeout(),
              cluster.callTimeout());
      try (EtcdConnection connection = EtcdConnection.open(anonymous)) {
        var unused =
            KVGrpc.newBlockingStub(connection.channel(endpoint))
                .withDeadlineAfter(cluster.callTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .range(read);
        return Answer.DATA;
      } catch (StatusRuntimeException e) {
        if (ErrorCode.of(e.getStatus()).filter(NEEDS_LOGIN::contains).isPresent()) {
          return Answer.LOG_IN;
        }
        // It is down, or has ended the handshake. The next member may tell.
      }
    }
    return Answer.NONE;
  }
}
