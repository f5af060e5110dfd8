package io.lodestone.cli.careless;

import io.lodestone.sandbox.EtcdCluster.ClientTls;
import io.lodestone.testkit.SecuredEtcd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What keeps strangers out of a server: root's password, or else a client certificate. */
record Guard(Optional<Path> passwordFile) {
  /** Every password contains this, so that it can be found in any output. */
  static final String PASSWORD_MARK = "tulip-pw";

  static Guard certificate() {
    return new Guard(Optional.empty());
  }

  static Guard password(Path folder, String name) throws IOException {
    return new Guard(
        Optional.of(Files.writeString(folder.resolve(name + ".password"), PASSWORD_MARK + name)));
  }

  boolean usesTls() {
    return passwordFile.isEmpty();
  }

  List<String> etcdFlags() {
    return usesTls() ? List.of(SecuredEtcd.flags()) : List.of("--bcrypt-cost=4");
  }

  /** The options with which a command gets in; {@code dashes} is {@code --} or {@code --to-}. */
  String options(String dashes) {
    ClientTls tls = SecuredEtcd.client();
    return passwordFile
        .map(file -> Stream.of("user root", "password-file " + file))
        .orElseGet(
            () ->
                Stream.of(
                    "cacert " + tls.caFile(), "cert " + tls.certificate(), "key " + tls.key()))
        .map(option -> dashes + option)
        .collect(Collectors.joining(" "));
  }
}
