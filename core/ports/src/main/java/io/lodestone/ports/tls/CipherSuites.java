package io.lodestone.ports.tls;

import io.lodestone.api.LodestoneException;
import io.lodestone.settings.InvalidConfigException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Translates the names in etcd's {@code --cipher-suites} to the JDK's names. A few suites have
 * other names in Go. Some of Go's suites are so weak that the JDK does not have them. They are left
 * out with a warning. Stateless.
 */
final class CipherSuites {
  private static final Logger LOG = LoggerFactory.getLogger(CipherSuites.class);
  private static final Pattern WEAK =
      Pattern.compile("TLS_(RSA|ECDHE_RSA|ECDHE_ECDSA)_WITH_(RC4_128|3DES_EDE_CBC)_SHA");

  private CipherSuites() {}

  /**
   * Translates names of suites. Fails with etcd's message for a name that etcd does not know, and
   * if no suite is left.
   */
  static List<String> ofPlatform(List<String> asked) {
    List<String> supported = supported();
    List<String> suites = new ArrayList<>();
    for (String name : asked) {
      Optional<String> suite =
          Stream.of(name, name + "_SHA256", name.replaceFirst("^TLS_", "SSL_"))
              .filter(supported::contains)
              .findFirst();
      if (suite.isPresent()) {
        suites.add(suite.get());
      } else if (WEAK.matcher(name).matches()) {
        LOG.atWarn().addKeyValue("suite", name).log("this Java platform has no such cipher suite");
      } else {
        throw unknown(name);
      }
    }
    if (suites.isEmpty()) {
      throw unknown(String.join(",", asked));
    }
    return suites;
  }

  private static LodestoneException unknown(String name) {
    return new InvalidConfigException(
        "unexpected TLS cipher suite \"" + name + "\"",
        "--cipher-suites takes names such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");
  }

  private static List<String> supported() {
    try {
      return List.of(SSLContext.getDefault().getSupportedSSLParameters().getCipherSuites());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has TLS", e);
    }
  }
}
