package io.lodestone.restore.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.settings.InvalidConfigException;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HostMapTest {
  private static final HostMap MAP =
      HostMap.parse(
          List.of(
              "etcd=db-2",
              " 10.0.0.1 = 10.9.9.9",
              "fd00:0::1=fd00::9",
              "A.example.com=b.example.com"));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      - --name=etcd | - --name=db-2
      ExecStart=/usr/bin/etcd --name etcd | ExecStart=/usr/bin/etcd --name db-2
      ETCD_NAME="etcd" | ETCD_NAME="db-2"
      name: etcd | name: db-2
      --hostname-override=etcd | --hostname-override=db-2
      --initial-cluster=etcd=https://10.0.0.1:2380,etcd2=https://10.0.0.11:2380 | --initial-cluster=db-2=https://10.9.9.9:2380,etcd2=https://10.0.0.11:2380
      endpoints: [etcd:2379, "https://a.example.com:2379"] | endpoints: [db-2:2379, "https://b.example.com:2379"]
      endpoint: 10.0.0.1:6443 | endpoint: 10.9.9.9:6443
      --node-ip=10.0.0.1,fd00::1 | --node-ip=10.9.9.9,fd00::9
      https://[fd00::1]:2380,https://[fd00::11]:2380 | https://[fd00::9]:2380,https://[fd00::11]:2380
      """)
  void rewritesHostsAndMemberNames(String before, String after) {
    assertThat(MAP.rewrite(before + "\r\n")).isEqualTo(after + "\r\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "    name: etcd",
        "User=etcd",
        "image: etcd:3.5.16-0",
        "--cert-file=/etc/etcd/10.0.0.1.crt",
        "/var/lib/10.0.0.1",
        "https://etcd.other:2379",
        "110.0.0.1",
        "--cluster-name=etcd"
      })
  void keepsOtherUsesOfName(String text) {
    assertThat(MAP.rewrite(text)).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a",
        "a=",
        "a=b=c",
        "a=root@b",
        "a=10.0.0.1",
        "10.0.0.1=::1",
        "10.0.0.256=10.0.0.257",
        "a=b,A=c",
        "a=c,b=c",
        "a=b,b=c"
      })
  void rejectsMalformedOrAmbiguousMap(String entries) {
    assertThatThrownBy(() -> HostMap.parse(List.of(entries.split(",", -1))))
        .isInstanceOf(InvalidConfigException.class);
  }

  @Test
  void rewritesRandomTextOnceAndReversibly() {
    List<String> parts =
        List.of(
            "etcd",
            "10.0.0.1",
            "https://",
            ":2379",
            "--name",
            "=",
            " ",
            ",",
            "\n",
            "\"",
            "/",
            "$1",
            "\\",
            "[",
            "x");
    HostMap back = HostMap.parse(List.of("db-2=etcd", "10.9.9.9=10.0.0.1"));
    for (int seed = 0; seed < 3000; seed++) {
      String text =
          new Random(seed)
              .ints(12, 0, parts.size())
              .mapToObj(parts::get)
              .collect(Collectors.joining());
      String mapped = MAP.rewrite(text);
      assertThat(MAP.rewrite(mapped)).as("seed %s", seed).isEqualTo(mapped);
      assertThat(back.rewrite(mapped)).as("seed %s", seed).isEqualTo(text);
    }
  }
}
