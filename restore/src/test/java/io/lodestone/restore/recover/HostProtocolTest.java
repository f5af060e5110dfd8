package io.lodestone.restore.recover;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.json.JsonMappers;
import io.lodestone.kubernetes.codec.ValueSampler;
import io.lodestone.restore.machine.HostMap;
import io.lodestone.restore.member.SurveyRequest;
import io.lodestone.restore.peers.MemberLogin;
import java.io.BufferedReader;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HostProtocolTest {
  @TempDir Path root;

  @Test
  void carriesSampledValuesToTheCheckOfAnotherMachine() throws Exception {
    ScriptedMachine host = new ScriptedMachine(root, "host", "m1");
    host.install(List.of(host));
    host.write(
        "/etc/systemd/system/kube-apiserver.service",
        "[Service]\nExecStart=/usr/bin/kube-apiserver --etcd-servers=" + host.client + "\n");
    ValueSampler sampler = new ValueSampler();
    sampler.put(
        ByteString.copyFromUtf8("/registry/pods/shop/web"),
        ByteString.copyFromUtf8("k8s:enc:aescbc:v1:gone:" + "x".repeat(32)));
    SurveyRequest.Keys keys =
        new SurveyRequest.Keys(false, List.of(), List.of(), Optional.of(sampler.samples()));
    SurveyRequest setup =
        new SurveyRequest(
            Optional.empty(),
            List.of(),
            MemberLogin.NONE,
            false,
            HostMap.NONE,
            Optional.of(keys),
            Optional.empty(),
            Optional.empty(),
            List.of());
    String call =
        "lodestone-remote {\"build\": {\"version\": \"1\", \"commit\": \"unknown\"}, \"method\": \"survey\", \"arguments\": [%s]}"
            .formatted(JsonMappers.withOptionalsAndTimes().build().writeValueAsString(setup));
    StringWriter reply = new StringWriter();

    try (LocalHost local = LocalHost.open(host.machine, new SystemEnvironment(Optional.empty()))) {
      RecoveryHost.PROTOCOL.serve(local, new BufferedReader(new StringReader(call)), reply);
    }

    assertThat(reply.toString()).contains("could not decrypt the pods", "the aescbc key gone");
  }
}
