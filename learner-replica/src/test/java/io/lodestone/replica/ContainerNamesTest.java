package io.lodestone.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.MemberUpdateRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.JavaProgram;
import io.lodestone.testkit.CertificateAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A learner of members whose hosts are called as docker compose calls them. */
@Tag("slow")
final class ContainerNamesTest {
  private static final String HOST = "project_etcd_1.test";

  @TempDir Path folder;

  /** Learns from the cluster at {@code arguments[0]}, until it has its revision. */
  static final class Learning {
    private Learning() {}

    public static void main(String[] arguments) throws Exception {
      ClientOptions source = ClientOptions.of(arguments[0]);
      String[] flags = List.of(arguments).subList(3, arguments.length).toArray(String[]::new);
      try (EtcdConnection connection = EtcdConnection.open(source);
          RunningReplica replica =
              RunningReplica.learn(
                  source, Path.of(arguments[1]), FreePorts.take(), arguments[2], flags)) {
        long revision = connection.revision();
        replica.awaitRevision(revision);
        System.out.println("learned up to " + revision);
      }
      System.exit(0);
    }
  }

  /** Has the only member say that others reach it at {@link #HOST}. */
  private static void rename(EtcdCluster cluster) {
    ClusterGrpc.ClusterBlockingStub members = ClusterGrpc.newBlockingStub(cluster.channel(0));
    try (EtcdConnection connection =
        EtcdConnection.open(ClientOptions.of(cluster.endpoints().get(0)))) {
      Member member = connection.memberList().get(0);
      members.memberUpdate(
          MemberUpdateRequest.newBuilder()
              .setID(member.getID())
              .addPeerURLs(member.getPeerURLs(0).replace("127.0.0.1", HOST))
              .build());
    }
  }

  /** What a process prints that knows the host's name, and learns from {@code cluster}. */
  private String learn(EtcdCluster cluster, String scheme, String... flags) throws Exception {
    rename(cluster);
    cluster.etcdctl("put", "k", "v");
    Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost " + HOST + "\n");
    List<String> command =
        JavaProgram.command(
            Learning.class,
            List.of("-Djdk.net.hosts.file=" + hosts),
            cluster.endpoints().get(0),
            folder.resolve("replica").toString(),
            scheme);
    command.addAll(List.of(flags));
    try (ChildProcess learning = ChildProcess.start(command, Map.of(), folder.resolve("log"))) {
      learning.waitFor(90);
      return learning.output();
    }
  }

  @Test
  void aMemberIsReachedByAHostWithAnUnderscore() throws Exception {
    try (EtcdCluster cluster =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("source")).start()) {
      assertThat(learn(cluster, "http")).contains("learned up to 2");
    }
  }

  /** By the name, and not by the address, for which both certificates are valid. */
  @ParameterizedTest
  @CsvSource({
    "project_etcd_1, learned up to 2",
    "project_etcd_2, the TLS certificate is not valid for project_etcd_1.test"
  })
  void itsCertificateIsVerifiedByThatName(String name, String outcome) throws Exception {
    CertificateAuthority authority = CertificateAuthority.named("peers", folder);
    CertificateAuthority.Identity member = authority.issueEc(name);
    CertificateAuthority.Identity ours = authority.issueEc("replica");
    try (EtcdCluster cluster =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("source"))
            .flags(
                "--peer-cert-file=" + member.certificate(),
                "--peer-key-file=" + member.key(),
                "--peer-trusted-ca-file=" + authority.caFile())
            .start()) {
      String printed =
          learn(
              cluster,
              "https",
              "--peer-cert-file=" + ours.certificate(),
              "--peer-key-file=" + ours.key(),
              "--peer-trusted-ca-file=" + authority.caFile());
      assertThat(printed).contains(outcome);
    }
  }
}
