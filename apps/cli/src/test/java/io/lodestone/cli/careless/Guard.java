package io.lodestone.cli.careless;

import io.lodestone.sandbox.EtcdCluster.ClientTls;
import io.lodestone.testkit.SecuredEtcd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** What keeps strangers out of a server: a client certificate, or root's password. */
record Guard(boolean usesTls, Optional<Path> passwordFile) {
  static final Guard NONE = new Guard(false, Optional.empty());
  static final Guard CERTIFICATE = new Guard(true, Optional.empty());

  /** Every password contains this, so that it can be found in any output. */
  static final String PASSWORD_MARK = "tulip-pw";

  static Guard password(Path folder, String name) throws IOException {
    Path file = Files.writeString(folder.resolve(name + ".password"), PASSWORD_MARK + name);
    return new Guard(false, Optional.of(file));
  }

  List<String> etcdFlags() {
    return usesTls ? List.of(SecuredEtcd.flags()) : List.of("--bcrypt-cost=4");
  }

  String url(int port) {
    return (usesTls ? "https" : "http") + "://127.0.0.1:" + port;
  }

  /** The options with which a command gets in; {@code dashes} is {@code --} or {@code --to-}. */
  String options(String dashes) {
    List<String> options = new ArrayList<>();
    passwordFile.ifPresent(file -> options.addAll(List.of("user root", "password-file " + file)));
    if (usesTls) {
      ClientTls tls = SecuredEtcd.client();
      options.addAll(
          List.of("cacert " + tls.caFile(), "cert " + tls.certificate(), "key " + tls.key()));
    }
    return options.stream().map(option -> dashes + option).collect(Collectors.joining(" "));
  }
}
